package io.flotilla.deploy.drill;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.deploy.cli.CommandResult;
import io.flotilla.deploy.playground.Ports;
import io.flotilla.deploy.playground.SingleNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The drills that need more than a plain cluster: an old distribution, the operator's steps, or
 * zones.
 */
final class DrillCommandTest {
  @TempDir Path temp;

  /** The old distribution is this release. */
  @Test
  @Tag("process")
  void upgradeWithOneDowngradeLosesNothing() throws IOException {
    Path launcher = Files.createDirectories(temp.resolve("old/bin")).resolve("flotilla");
    Files.writeString(
        launcher,
        String.format(
            Locale.ROOT,
            """
            #!/bin/sh
            echo started >>"$0.log"
            exec '%s/bin/java' -XX:TieredStopAtLevel=1 -cp '%s' io.flotilla.deploy.cli.Flotilla "$@"
            """,
            System.getProperty("java.home"),
            System.getProperty("java.class.path")));
    Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwx------"));

    CommandResult result =
        CommandResult.run(
            "drill",
            "upgrade",
            "--from",
            temp + "/old",
            "--report",
            temp.toString(),
            "--base-port=" + Ports.base(4));

    assertThat(result.succeeded().out()).contains("upgrade: linearizable", "lost 0, duplicated 0");
    assertThat(Files.readAllLines(Path.of(launcher + ".log"))).hasSize(6);
  }

  @Test
  @Tag("process")
  void manualStepsAppearInTheReportAsText() throws IOException {
    byte[] steps = "\ufeffpull <cable> 100%\r\n\r\nplug it in".getBytes(StandardCharsets.UTF_8);
    try (SingleNode node = new SingleNode(temp.resolve("cluster"))) {
      CommandResult result =
          node.run(
              steps,
              "drill",
              "manual",
              "--no-strict", // The input comes before the clients run.
              "--endpoints",
              node.endpoint(),
              "--report",
              temp.toString());
      assertThat(result.succeeded().out()).contains("manual: linearizable", "faults 2");
    }
    assertThat(temp.resolve("manual/report.html"))
        .content(StandardCharsets.UTF_8)
        .contains("pull &lt;cable&gt; 100%");
  }

  @Test
  @Tag("process")
  void leadersLeaveALostZoneAndReturn() {
    CommandResult result =
        CommandResult.run(
            "drill",
            "lose-zone",
            "--seconds=1",
            "--report=" + temp,
            "--base-port=" + Ports.base(4));

    assertThat(result.succeeded().out())
        .contains("lose-zone: linearizable", "lost 0, duplicated 0")
        .contains(
            "the nodes [2] in zone b led all groups", "the nodes [1, 4] in zone a led all groups");
  }

  @Test
  void missingOrMisplacedOptionsAreRefused() {
    String empty = temp.toString();
    CommandResult.run("drill", "upgrade").refused("--from");
    CommandResult.run("drill", "pause", "--gigabytes", "1").refused("only drill large");
    CommandResult.run("drill", "large", "--gigabytes", "0").refused("--gigabytes must be");
    CommandResult.run("drill", "large", "--gigabytes", "3TB").refused("--gigabytes must be");
    CommandResult.run("drill", "large", "--endpoints", "127.0.0.1:1").refused("its own cluster");
    CommandResult.run("drill", "pause", "--from", empty).refused("--from");
    CommandResult.run("drill", "upgrade", "--from", empty).refused("bin/flotilla");
    CommandResult.run("drill", "manual").refused("--endpoints");
  }
}
