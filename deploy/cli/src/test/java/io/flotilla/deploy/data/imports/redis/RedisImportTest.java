package io.flotilla.deploy.data.imports.redis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.flotilla.base.tls.TlsFiles;
import io.flotilla.deploy.certs.CertificateDirectory;
import io.flotilla.deploy.cli.CommandResult;
import io.flotilla.deploy.playground.SingleNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Imports from a real Redis, and reads the result through the Redis port of a real node. */
@Tag("process")
final class RedisImportTest extends ImportFixture {
  private static final String SECRET = "s3cr@t+/x";

  @ParameterizedTest
  @ValueSource(ints = {3, 2_500})
  void everyTypeComesWithItsDeadlineAndItsDatabase(int size) {
    source.repeat(size, "'SET', 'k' .. i, i");
    source.call("SELECT 15");
    source.call("MSET \u00ff\0 \u00fe empty", "");
    source.repeat(size, "'HSET', 'hash', 'f' .. i, i");
    source.repeat(size, "'SADD', 'set', i");
    source.repeat(size, "'RPUSH', 'list', string.rep(i, 100)");
    source.repeat(size, "'ZADD', 'zset', i / 4, 'm' .. i, '-inf', 'low'");
    source.repeat(size, "'XADD', 'stream', i .. '-1', 'f', i, 'f', ''");
    source.call("SETRANGE text " + 1_000 * size + " end");
    source.call("XDEL stream " + size + "-1");
    source.call("XGROUP CREATE unused g $ MKSTREAM");
    source.call("XGROUP DESTROY unused g");
    source.call("EXPIRE hash 5000");
    source.call("EXPIRE empty 6000");
    source.call("PEXPIREAT set " + Long.MAX_VALUE);
    source.call("CONFIG RESETSTAT");

    CommandResult result = run().succeeded();

    assertThat(result.out()).isEmpty();
    assertThat(result.err())
        .contains("writers must be stopped", "same " + (size + 9))
        .doesNotContain("warning");
    assertThat(ours("GET k" + size)).isEqualTo("" + size);
    ours("SELECT 15");
    for (String read :
        List.of(
            "MGET \u00ff\0 empty",
            "GET text",
            "HLEN hash",
            "HMGET hash f1 f3 f2500",
            "SCARD set",
            "SMISMEMBER set 1 2500 2501",
            "LRANGE list 0 -1",
            "ZRANGE zset 0 -1 WITHSCORES",
            "ZRANK zset m3",
            "XRANGE stream - +",
            "TYPE unused",
            "PEXPIRETIME hash",
            "PEXPIRETIME empty",
            "PEXPIRETIME list",
            "XADD stream " + size + "-* a b",
            "LINSERT list BEFORE " + "2".repeat(100) + " new",
            "HDEL hash f2")) {
      assertThat(ours(read)).as(read).isEqualTo(source.call(read));
    }
    assertThat(run("--overwrite-conflicts").succeeded().err()).contains("imported 0 keys");
  }

  @Test
  void aLateRepeatNamesTheKeysThatDifferAndKeepsThem() {
    source.call("MSET same 1 timed 1 \u001b[2J\n\u00ff 1");
    source.call("SADD small a");
    source.repeat(2_000, "'HSET', 'large', i, 'old'");
    run().succeeded();
    ours("SET \u001b[2J\n\u00ff 2");
    ours("EXPIRE timed 5000");
    ours("SET small text");
    ours("HSET large 777 new");

    CommandResult repeat = run();

    assertThat(repeat.exit()).isEqualTo(1);
    assertThat(repeat.out().lines())
        .containsExactlyInAnyOrder(
            "conflict\t\\x1b[2J\\x0a\\xff\tits value differs",
                "conflict\ttimed\tits expiry time differs",
            "conflict\tsmall\tits value differs", "conflict\tlarge\tits value differs");
    assertThat(run("--dry-run", "--overwrite-conflicts").succeeded().err())
        .contains("same 1, replace 4");
    assertThat(ours("HGET large 777")).isEqualTo("new");
    assertThat(run("--overwrite-conflicts").succeeded().err()).contains("imported 4 keys");
    assertThat(ours("HGET large 777")).isEqualTo("old");
    assertThat(ours("TTL timed")).isEqualTo(-1L);
  }

  @Test
  void whatCannotComeIsSaidFirstAndListedLast() {
    source.call("MSET good 1 redis-db1/k 1", "", "1");
    source.call("SETRANGE huge 17000000 x");
    source.call("RPUSH wide small", "x".repeat(1 << 20));
    source.call("XADD jobs * a b");
    source.call("XGROUP CREATE jobs workers 0");
    source.call("PFADD visitors a");
    source.call("GEOADD places 1 1 here");
    source.call("CONFIG SET notify-keyspace-events Ex maxmemory 1gb maxmemory-policy allkeys-lru");
    source.call("FUNCTION LOAD", "#!lua name=a\nredis.register_function('f', function() end)");
    source.call("SELECT 16");
    source.call("SET far 1");

    CommandResult dry = run("--dry-run");
    assertThat(dry.exit()).isEqualTo(1);
    assertThat(dry.out()).contains("create\tgood", "left\thuge");
    assertThat(ours("DBSIZE")).isEqualTo(0L);
    CommandResult result = run();

    assertThat(result.exit()).isEqualTo(1);
    assertThat(result.err().substring(0, result.err().indexOf("checked")))
        .contains(
            "'jobs': Flotilla has no consumer groups",
            "'visitors': a HyperLogLog",
            "geoadd, pfadd",
            "functions",
            "evicts",
            "notifications",
            "'wide': cannot be copied: an element",
            "'huge': cannot be copied: string exceeds")
        .doesNotContain("'k'");
    assertThat(result.out().lines().map(line -> line.substring(0, line.lastIndexOf('\t'))))
        .containsExactlyInAnyOrder(
            "left\t",
            "left\tredis-db1/k",
            "left\thuge",
            "left\twide",
            "left\tredis-db16/far",
            "partial\tjobs");
    assertThat(ours("EXISTS good jobs visitors places")).isEqualTo(ours("DBSIZE")).isEqualTo(4L);
  }

  @Test
  void aHashWhoseFieldsHaveDeadlinesIsLeft() {
    assumeTrue(
        source.call("COMMAND INFO hexpire").toString().contains("hexpire"), "needs Redis 7.4");
    source.repeat(2, "'HSET', 'h' .. i, 'a', 1, 'b', 2");
    source.call("HEXPIRE h2 5000 FIELDS 1 b");

    assertThat(run().out()).hasLineCount(1).startsWith("left\th2\tits fields or members have TTLs");
  }

  @Test
  void keysThatExpireMeanwhileAreNoDifference() {
    source.repeat(2_000, "'SET', i, i, 'PX', 3 * i");

    assertThat(run().succeeded().out()).isEmpty();
  }

  @Test
  void aListThatEndsBetweenTwoPartsDoesNotComeInHalf() throws IOException {
    CommandResult result = runWithinTheCopyOfAList(() -> source.call("DEL list"));

    assertThat(ours("EXISTS list")).isEqualTo(0L);
    assertThat(result.err()).contains("stop its writers");
    assertThat(result.exit()).isEqualTo(1);
  }

  @Test
  void aClosedConnectionIsOpenedAgain() throws IOException {
    runWithinTheCopyOfAList(() -> source.call("CLIENT KILL TYPE normal")).succeeded();

    assertThat(ours("LLEN list")).isEqualTo(1_500L);
  }

  @Test
  void aKeyThatAClientWritesDuringItsCopyStays() throws IOException {
    assertThat(runWithinTheCopyOfAList(() -> ours("SET list mine")).out())
        .startsWith("conflict\tlist");

    assertThat(ours("GET list")).isEqualTo("mine");
  }

  /** Each pass reads two parts, so the fourth request is in the middle of the copy. */
  private CommandResult runWithinTheCopyOfAList(Runnable action) throws IOException {
    source.repeat(1_500, "'RPUSH', 'list', i");
    return node.run(
        "import", "--from", own(new RequestHook(source.port, "LRANGE", 4, action)).url());
  }

  @Test
  void aUserOfOneDatabaseImportsLargeValuesOverTls() throws IOException {
    source.call("SELECT 1");
    source.call("SETRANGE page 3000000 x");
    source.repeat(2_000, "'SADD', 'set', i");
    SingleNode secure = own(new SingleNode(temp.resolve("secure"), true));
    TlsFiles admin = CertificateDirectory.files(temp.resolve("secure/certs"), "admin");
    String asAdmin = " --ca " + admin.ca() + " --cert " + admin.cert() + " --key " + admin.key();
    String token = "";
    for (String step : List.of("add ada", "grant ada write redis-db1/", "token ada")) {
      token = secure.run(("ctl user " + step + asAdmin).split(" ")).succeeded().out();
    }
    String[] line = {"import", "--from", source.url(), "--ca=" + admin.ca(), "--token-file=-"};

    assertThat(secure.run(token.getBytes(UTF_8), line).succeeded().err()).contains("same 2");
    source.call("COPY set other DB 2");
    CommandResult denied = secure.run(token.getBytes(UTF_8), line);
    assertThat(denied.exit()).isEqualTo(2);
    assertThat(denied.err()).contains("redis-db2/other", "import again");
  }

  @Test
  void excludedKeysAreNeitherCopiedNorListed() {
    source.call("MSET good 1 cache:a 1 report 1");
    source.call("SETRANGE huge 17000000 x");
    source.call("SELECT 1");
    source.call("MSET cache:b 1 good 1 other 1");

    CommandResult result =
        run(
            "--exclude=hug?",
            "--exclude=cache:*",
            "--exclude=r*",
            "--exclude=redis-db1/oth*",
            "--exclude=typo");

    assertThat(result.succeeded().out()).isEmpty();
    assertThat(result.err())
        .contains("same 2, excluded 5", "'typo' matches no key")
        .containsOnlyOnce("warning");
    assertThat(ours("EXISTS good redis-db1/good")).isEqualTo(ours("DBSIZE")).isEqualTo(2L);
    node.run("import", "a.tsv", "--exclude=a").refused("--exclude are for Redis");
    run("--exclude=*" + "a".repeat(300)).refused("too long");
  }

  @Test
  void theDryRunNamesTheCommandsThatWouldFail() {
    source.call("XADD events 1-1 a 1");
    for (String used :
        List.of(
            "XSETID events 5-5",
            "CLIENT TRACKING OFF",
            "OBJECT IDLETIME events",
            "XGROUP DESTROY events g",
            "OBJECT ENCODING events",
            "SLOWLOG LEN")) {
      source.call(used);
    }

    assertThat(run("--dry-run").succeeded().err())
        .contains(
            "support: client tracking, object idletime, xgroup destroy, xsetid\n",
            "support: slowlog len\n");
  }

  @Test
  void aCommandIsCalledUnsupportedOnlyIfTheNodeLacksIt() {
    List<?> served = (List<?>) ours("COMMAND LIST");
    for (Object name : (List<?>) source.call("COMMAND LIST")) {
      CommandCounts counts = CommandCounts.of("cmdstat_" + name + ":calls=1");
      if (!name.toString().contains("|")) {
        assertThat(counts.unsupported(true).count() + counts.unsupported(false).count())
            .as("%s", name)
            .isEqualTo(served.contains(name) ? 0 : 1);
      }
    }
  }

  @Test
  void aUrlCanNameOneDatabase() {
    source.call("SET a 1");
    source.call("COPY a b DB 2");

    assertThat(node.run("import", "--from", source.url() + "/2").succeeded().err())
        .contains("others have keys too");
    assertThat(ours("KEYS *")).isEqualTo(List.of("redis-db2/b"));
  }

  @Test
  void aReaderLogsInAndItsPasswordIsNeverPrinted() throws IOException {
    source.call("SET k v EX 5000");
    source.call("SADD s a");
    // Older and hosted servers lack the last two commands.
    source.call(
        "ACL SETUSER ada on >"
            + SECRET
            + " ~* +@read +info +time +select +cluster|slots -pexpiretime -memory");
    source.call("CONFIG SET requirepass " + SECRET);
    Path file = Files.writeString(Files.createTempFile(temp, "password", ""), SECRET + "\n");
    String url = source.url().replace("//", "//ada:s3cr%40t+/x@");
    Map<String, String> env =
        Map.of("FLOTILLA_ENDPOINTS", node.endpoint(), "FLOTILLA_FROM_PASSWORD", SECRET);

    run().refused("NOAUTH", "--from-password-file");
    assertThat(
            List.of(
                CommandResult.run(env, new byte[0], "import", "--from", source.url()),
                run("--from-user=ada", "--from-password-file=" + file),
                node.run("import", "--from", url)))
        .allSatisfy(result ->
            assertThat(result.succeeded().err()).contains("same 2").doesNotContain("s3cr"));
    for (String wrong :
        List.of(
            "--from " + url.replace("ada", "bob"),
            "--from " + url.replace("%40", "%"),
            "--from " + url + "?db=1",
            url,
            "from " + url,
            "--from-password " + SECRET)) {
      CommandResult result = node.run(("import --debug " + wrong).split(" "));
      assertThat(result.exit()).as(wrong).isEqualTo(2);
      assertThat(result.err()).doesNotContain("s3cr");
    }
    run("--skip-conflicts").refused("no option for files");
    node.run("import").refused("FILE, or --from");
  }

  @Test
  void tlsChecksTheAuthorityAndTheHost() throws IOException {
    Path dir = temp.resolve("certs");
    CertificateDirectory certificates = new CertificateDirectory(dir, Duration.ofDays(2));
    certificates.createAuthority();
    certificates.issueNode(1, List.of("127.0.0.1"));
    certificates.issueUser("ada");
    TlsFiles server = CertificateDirectory.files(dir, CertificateDirectory.nameOf(1));
    TlsFiles ada = CertificateDirectory.files(dir, "ada");
    int tlsPort = RealRedis.freePort();
    source.call(
        "CONFIG SET tls-port " + tlsPort,
        "tls-cert-file",
        "" + server.cert(),
        "tls-key-file",
        "" + server.key(),
        "tls-ca-cert-file",
        "" + server.ca());
    source.call("SET k v");
    String line =
        "import --from rediss://127.0.0.1:"
            + tlsPort
            + " --from-cert "
            + ada.cert()
            + " --from-key "
            + ada.key();
    String trusting = line + " --from-ca " + ada.ca();

    assertThat(node.run(line.split(" ")).exit()).isEqualTo(3);
    assertThat(node.run(trusting.replace("127.0.0.1", "localhost").split(" ")).err())
        .contains("matching localhost");
    node.run(trusting.replace("rediss:", "redis:").split(" ")).refused("rediss://");
    assertThat(node.run("import", "--from", "redis://127.0.0.1:" + tlsPort).err())
        .contains("rediss://");
    node.run(trusting.split(" ")).succeeded();
    assertThat(ours("GET k")).isEqualTo("v");
  }

  @ParameterizedTest
  @ValueSource(strings = {"VALKEY080", "REDIS0011"})
  void theRecipeForAFileOfValkeyNamesValkey(String format) throws IOException {
    Path file =
        Files.writeString(temp.resolve("dump.rdb"), format + "\u00fa\nvalkey-ver\u00059.1.0");

    node.run("import", file.toString()).refused("of Valkey 9.1", "'valkey-server ");
  }

  @Test
  void theRecipeForAnRdbFileWorks() throws IOException {
    source.call("HSET h f v");
    source.call("SAVE");
    String file = temp.resolve("dump.rdb").toString();
    node.run("import", "--format", "jsonl", file).refused("RDB file");
    CommandResult advice = node.run("import", file);
    advice.refused("RDB file");
    String[] quoted = advice.err().split("'");

    RealRedis served =
        own(
            new RealRedis(
                temp.resolve("served"),
                RealRedis.freePort(),
                quoted[1].replace("NAME", "dump.rdb").replace("FOLDER", temp.toString())));
    node.run(quoted[3].replace("flotilla ", "").replace("6390", "" + served.port).split(" "))
        .succeeded();

    assertThat(ours("HGET h f")).isEqualTo("v");
  }
}
