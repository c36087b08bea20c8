package io.flotilla.deploy.setup;

import static io.flotilla.deploy.certs.CertificateDirectory.CA;
import static io.flotilla.deploy.certs.CertificateDirectory.nameOf;
import static io.flotilla.deploy.command.TextFiles.mode;

import io.flotilla.deploy.certs.CertificateDirectory;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.command.TextFiles;
import io.flotilla.deploy.setup.ClusterSpec.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Renews the certificates of the inventory's hosts, of the admin and of the backups.
 *
 * <p>Each keeps its key. A new key would be a second file to replace, and a node or backup that
 * starts between the two would fail on a pair that does not match. With one file, every state is
 * valid, so a renewal may stop anywhere and run again. The key is also how the installer knows that
 * it is on the right host.
 */
record Renewal(ClusterFolder folder, Shell shell) {
  /** Returns the folders whose hosts are to be installed again. */
  List<Path> run(List<Member> members) throws IOException {
    if (!folder.canSign()) {
      throw CommandFailure.usage(
          "%s has no ca.crt and ca.key to renew with; give the --dir of the first setup",
          folder.certs());
    }
    renewCertificates(members);
    List<Path> hosts = new ArrayList<>();
    for (Member member : members) {
      Path host = folder.of(member.host());
      if (Files.isDirectory(host)) {
        refresh(host, member);
        hosts.add(host);
      } else {
        shell.warn(host + " is missing; run setup without --renew to write it, and install it");
      }
    }
    return hosts;
  }

  private void renewCertificates(List<Member> members) throws IOException {
    CertificateDirectory issuer = folder.issuer();
    List<String> own = new ArrayList<>(List.of(ClusterFolder.ADMIN, ClusterFolder.BACKUP));
    for (Member member : members) {
      folder.certified(member).forEach(id -> own.add(nameOf(id)));
    }
    // All are signed before any is written, so that a refusal changes nothing.
    SortedMap<String, String> renewed = new TreeMap<>();
    List<String> others = new ArrayList<>();
    for (String name : issuer.names()) {
      if (own.contains(name)) {
        renewed.put(name, issuer.renewed(name));
      } else if (!name.equals(CA)) {
        others.add(name);
      }
    }
    if (renewed.isEmpty()) {
      throw CommandFailure.usage("%s has nothing to renew; run setup first", folder.certs());
    }
    for (Map.Entry<String, String> each : renewed.entrySet()) {
      Path file = CertificateDirectory.files(folder.certs(), each.getKey()).cert();
      replace(file, each.getValue(), "rw-r--r--");
    }
    Instant end = issuer.endOf(renewed.firstKey());
    shell.say(
        "renewed %d certificates in %s, valid until %s; the old ones stay as NAME.crt.~N~",
        renewed.size(), folder.certs(), end);
    if (end.equals(issuer.endOf(CA))) {
      shell.warn(
          "the CA expires then, and no certificate can outlast it; replace the CA before that date");
    }
    if (!others.isEmpty()) {
      shell.say(
          "not renewed, because the inventory does not cover them: %s; see 'flotilla certs'",
          String.join(", ", others));
    }
  }

  private void refresh(Path host, Member member) throws IOException {
    boolean keepsBackups = Files.exists(host.resolve(ClusterFolder.BACKUP + ".crt"));
    for (Map.Entry<String, String> file : folder.certificates(member, keepsBackups).entrySet()) {
      replace(host.resolve(file.getKey()), file.getValue(), "rw-------");
    }
    // The script of an older release would leave the host's certificates as they are.
    replace(host.resolve(HostFiles.SCRIPT), HostFiles.script(), "rwx------");
  }

  /** A file that has the text already stays, such as a ca.crt with a second CA. */
  private static void replace(Path file, String text, String permissions) throws IOException {
    if (Files.exists(file)) {
      if (Files.readString(file).contains(text)) {
        return;
      }
      Files.copy(file, nextBackup(file), StandardCopyOption.COPY_ATTRIBUTES);
    }
    TextFiles.replace(file, text, mode(permissions));
  }

  private static Path nextBackup(Path file) {
    for (int number = 1; ; number++) {
      Path backup = file.resolveSibling(file.getFileName() + ".~" + number + "~");
      if (!Files.exists(backup)) {
        return backup;
      }
    }
  }
}
