package io.flotilla.deploy.data.imports.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.base.tls.TlsFiles;
import io.flotilla.deploy.certs.CertificateDirectory;
import io.flotilla.deploy.cli.CommandResult;
import io.flotilla.deploy.command.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Imports from a Redis Cluster of two masters. */
@Tag("process")
final class ClusterImportTest extends ImportFixture {
  /** The slot of the tag {u}. */
  private static final int SLOT = 11_826;

  private RealRedis old;
  private RealRedis other;

  @Test
  void allMastersAreRead() throws IOException {
    startCluster("0 8000 16000 16383", "8001 15999");
    old.call("SET b 1");
    other.call("SET a 2");

    assertThat(node.run("import", "--from", old.url()).succeeded().err())
        .contains("2 keys on 2 masters")
        .doesNotContain("warning");
    assertThat(ours("MGET b a")).isEqualTo(List.of("1", "2"));
  }

  @Test
  void aSlotThatIsMigratingToANewMasterIsNamed() throws IOException {
    startWithAnEmptyMaster();
    beginMigration();

    for (String url : List.of(old.url(), other.url(), urlOfAReader())) {
      CommandResult result = node.run("import", "--from", url);
      assertThat(result.err()).contains("slot " + SLOT + " is migrating", "nothing was imported");
      assertThat(result.exit()).isEqualTo(3);
    }
    assertThat(ours("DBSIZE")).isEqualTo(0L);
  }

  @Test
  void theKeysOfAnAbandonedMigrationAreFoundOrSaidToBeUnchecked() throws IOException {
    startWithAnEmptyMaster();
    beginMigration();
    old.call("CLUSTER SETSLOT " + SLOT + " STABLE");

    CommandResult result = node.run("import", "--from", old.url());

    assertThat(result.err()).contains("has no slots, but 1 key");
    assertThat(result.exit()).isEqualTo(3);
    assertThat(node.run("import", "--from", urlOfAReader()).succeeded().err())
        .contains("not checked: whether an abandoned migration", "+cluster|nodes");
  }

  /** Redis 7 lists such a key and refuses to read it. From 8.4 on, only INFO shows it. */
  @Test
  void aKeyThatIsStrandedOnAMasterWithOtherSlotsFailsTheImport() throws IOException {
    startCluster("0 16000", "16001 16383");
    old.call("MSET {u}1 1 {u}2 2");
    beginMigration();
    Stream.of(old, other).forEach(each -> each.call("CLUSTER SETSLOT " + SLOT + " STABLE"));
    other.call("ACL SETUSER ada on >secret ~* +@read +info +time +select +cluster|slots");

    for (String url : List.of(old.url(), urlOfAReader())) {
      for (String mode : List.of("--dry-run", "--overwrite-conflicts")) {
        CommandResult result = node.run("import", "--from", url, mode);
        assertThat(result.out() + result.err())
            .containsAnyOf("left\t{u}1", "1 key that it does not list");
        assertThat(result.exit()).isOne();
      }
    }
  }

  @Test
  void aKeyThatExpiresWhileWritesArePausedIsNotStranded() throws IOException {
    startCluster("0 16000", "16001 16383");
    old.call("SET {u}1 1");
    old.call("SET {u}2 2 PX 300");
    old.call("CLIENT PAUSE 600000 WRITE");
    Await.pause(400);

    assertThat(node.run("import", "--from", old.url()).succeeded().err()).contains("same 1");
  }

  @ParameterizedTest
  @CsvSource({"false, is migrating", "true, got another master"})
  void aMigrationDuringTheImportIsNamed(boolean ends, String verdict) throws IOException {
    startWithAnEmptyMaster();
    Runnable reshard =
        () -> {
          beginMigration();
          if (ends) {
            migrate("{u}2");
            Stream.of(other, old)
                .forEach(each -> each.call("CLUSTER SETSLOT " + SLOT + " NODE " + idOf(other)));
          }
        };

    // The second question for the slots is the last request, so no count of commands shows this.
    CommandResult result =
        node.run("import", "--from", own(new RequestHook(old.port, "SLOTS", 2, reshard)).url());

    assertThat(result.err()).contains("during the import, slot " + SLOT + " " + verdict);
    assertThat(result.exit()).isEqualTo(1);
  }

  @Test
  void aNodeThatHasNotJoinedIsNoEmptyCluster() throws IOException {
    CommandResult result =
        node.run("import", "--from", start("lone", RealRedis.freePort(), "").url());

    assertThat(result.err()).contains("has no slots");
    assertThat(result.exit()).isEqualTo(3);
  }

  @Test
  void aCertificateMayHaveTheGivenNameOrTheAnnouncedAddress() throws IOException {
    Path dir = temp.resolve("certs");
    CertificateDirectory certificates = new CertificateDirectory(dir, Duration.ofDays(2));
    certificates.createAuthority();
    List<String> names = List.of("localhost", "127.0.0.1", "elsewhere.invalid");
    int[] ports = {RealRedis.freePort(), RealRedis.freePort()};
    List<String> tls = new ArrayList<>();
    for (int i = 0; i < names.size(); i++) {
      certificates.issueNode(i + 1, List.of(names.get(i)));
      TlsFiles files = CertificateDirectory.files(dir, CertificateDirectory.nameOf(i + 1));
      tls.add("tls-cert-file " + files.cert() + " tls-key-file " + files.key());
    }
    Path ca = CertificateDirectory.files(dir, CertificateDirectory.nameOf(1)).ca();
    String common =
        " --tls-cluster yes --cluster-announce-ip 127.0.0.1 --tls-auth-clients no --tls-ca-cert-file "
            + ca;
    int bus = RealRedis.freePort();
    old =
        start(
            "old",
            bus,
            common + " --tls-port " + ports[0] + (" " + tls.get(0)).replace(" tls-", " --tls-"));
    other =
        start(
            "other",
            RealRedis.freePort(),
            common + " --tls-port " + ports[1] + (" " + tls.get(1)).replace(" tls-", " --tls-"));
    join(bus, "0 8000", "8001 16383");
    old.call("SET b 1");
    other.call("SET a 2");
    String[] line = {"import", "--from=rediss://localhost:" + ports[0], "--from-ca=" + ca};

    assertThat(node.run(line).succeeded().err()).contains("same 2");
    other.call("CONFIG SET " + tls.get(2));
    assertThat(node.run(line).exit()).isEqualTo(3);
  }

  private void startWithAnEmptyMaster() throws IOException {
    startCluster("0 16383", "");
    old.call("MSET {u}1 1 {u}2 2");
  }

  private void startCluster(String slots, String otherSlots) throws IOException {
    int bus = RealRedis.freePort();
    old = start("old", bus, "");
    other = start("other", RealRedis.freePort(), "");
    join(bus, slots, otherSlots);
  }

  private void join(int bus, String slots, String otherSlots) {
    old.call("CLUSTER ADDSLOTSRANGE " + slots);
    if (!otherSlots.isEmpty()) {
      other.call("CLUSTER ADDSLOTSRANGE " + otherSlots);
    }
    other.call("CLUSTER MEET 127.0.0.1 " + old.port + " " + bus);
    awaitReady(old);
    awaitReady(other);
    while (!old.call("CLUSTER NODES")
        .toString()
        .matches("(?s).*" + idOf(other) + "[^\n]* connected.*")) {
      Await.pause(50);
    }
  }

  private RealRedis start(String name, int bus, String options) throws IOException {
    return own(
        new RealRedis(temp.resolve(name), "--cluster-enabled yes --cluster-port " + bus + options));
  }

  private static void awaitReady(RealRedis server) {
    while (!server.call("CLUSTER INFO").toString().contains("state:ok")) {
      Await.pause(50);
    }
  }

  private void beginMigration() {
    other.call("CLUSTER SETSLOT " + SLOT + " IMPORTING " + idOf(old));
    old.call("CLUSTER SETSLOT " + SLOT + " MIGRATING " + idOf(other));
    migrate("{u}1");
  }

  private void migrate(String key) {
    old.call("MIGRATE 127.0.0.1 " + other.port + " " + key + " 0 30000");
  }

  private static Object idOf(RealRedis server) {
    return server.call("CLUSTER MYID");
  }

  /** This user has the fewest permissions with which an import works. */
  private String urlOfAReader() {
    old.call("ACL SETUSER ada on >secret ~* +@read +info +time +select +cluster|slots");
    return old.url().replace("//", "//ada:secret@");
  }
}
