package io.flotilla.deploy.setup;

import static java.util.stream.Collectors.joining;

import com.google.common.io.Resources;
import io.flotilla.base.check.Check;
import io.flotilla.deploy.setup.Cluster.Member;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The texts of one host's folder. The build puts the files of deploy/packaging beside this class.
 *
 * @param controllers the oldest members, of which the first keeps the backups
 */
record HostFiles(Cluster cluster, List<Member> controllers, Member member) {
  static final String SCRIPT = "install";

  private static final int PEER_PORT = 7301;
  private static final List<String> BACKUP_UNITS =
      List.of("flotilla-backup.service", "flotilla-backup.timer", "flotilla-archive.service");

  /** Quotes a word for a shell. */
  static String quoted(String word) {
    return "'" + word.replace("'", "'\\''") + "'";
  }

  static String endpoints(List<Member> members) {
    return members.stream().map(Member::endpoint).collect(joining(","));
  }

  boolean keepsBackups() {
    return cluster.backup().isPresent() && member.equals(controllers.get(0));
  }

  /** The files that come from the operator's file, by their paths in the folder. */
  SortedMap<String, String> settings() throws IOException {
    SortedMap<String, String> files = new TreeMap<>();
    files.put("flotilla.yaml", configuration());
    files.put("host.env", "node=" + member.id() + "\nhost=" + quoted(member.host().name()) + "\n");
    if (keepsBackups()) {
      files.put("backup.env", backupEnvironment(cluster.backup().orElseThrow()));
      cluster.backupSecrets().ifPresent(text -> files.put("backup-secrets.env", text));
    }
    return files;
  }

  /** The files that come from this release as they are. */
  SortedMap<String, String> programs() throws IOException {
    SortedMap<String, String> files = new TreeMap<>();
    files.put(SCRIPT, shipped("setup/install"));
    files.put("postinst", shipped("deb/postinst"));
    files.put("flotilla.env", shipped("conf/flotilla.env"));
    files.put("systemd/flotilla@.service", shipped("systemd/flotilla@.service"));
    if (keepsBackups()) {
      for (String unit : BACKUP_UNITS) {
        files.put("systemd/" + unit, shipped("systemd/" + unit));
      }
    }
    return files;
  }

  /** The packaged file with its example filled in, so that both start with the same settings. */
  private String configuration() throws IOException {
    String text = shipped("conf/flotilla.yaml");
    text = replace(text, "^# As shipped.*\n", "");
    text = replace(text, "^# For three hosts.*\n.*\n\n", "");
    text = text.replaceAll("(?m)^#(?=[a-z]|  (?!redis))", "");
    if (member.host().isIpv6()) {
      text = text.replaceAll("0\\.0\\.0\\.0(:[0-9]+)", "'[::]$1'");
    }
    text = replace(text, "(?<=^  id: )1", Integer.toString(member.id()));
    text = replace(text, "(?<=^cluster: )prod", yaml(cluster.name()));
    text = replace(text, "(?<=^  client: )db1:7101", yaml(member.endpoint()));
    text = replace(text, "(?<=^  peer: )db1:7301", yaml(member.host().at(PEER_PORT).toString()));
    text =
        replace(
            text,
            "(^  - .*\n)+",
            controllers.stream()
                .map(each -> "  - " + yaml(each.asController()) + "\n")
                .collect(joining()));
    String zone = member.host().zone();
    return zone.isEmpty() ? text : replace(text, "# zone: a", "zone: " + yaml(zone));
  }

  private String backupEnvironment(String target) throws IOException {
    String text = shipped("conf/backup.env").replaceAll("(?m)^#(?=FLOTILLA_)", "");
    text = replace(text, "(?<=^FLOTILLA_ENDPOINTS=).*", quoted(endpoints(controllers)));
    return replace(text, "(?<=^BACKUP_DIR=).*", quoted(target));
  }

  private static String yaml(String value) {
    return "'" + value.replace("'", "''") + "'";
  }

  private static String replace(String text, String pattern, String replacement) {
    Matcher found = Pattern.compile(pattern, Pattern.MULTILINE).matcher(text);
    Check.that(found.find(), "a packaged file has lost a line that setup fills in");
    return text.substring(0, found.start()) + replacement + text.substring(found.end());
  }

  private static String shipped(String path) throws IOException {
    return Resources.toString(Resources.getResource(HostFiles.class, path), StandardCharsets.UTF_8);
  }
}
