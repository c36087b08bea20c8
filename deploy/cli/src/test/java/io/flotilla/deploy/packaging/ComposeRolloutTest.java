package io.flotilla.deploy.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** deploy/compose-rollout with a docker that records its calls and answers for the cluster. */
@Tag("process")
final class ComposeRolloutTest {
  /** While the file "down" names a node, only that node may stop. Replacing it heals it. */
  private static final String DOCKER =
      """
      #!/usr/bin/env bash
      case "$*" in
        *"config --services") printf '%s\\n' node1 node2 node3 ;;
        *may-stop*--wait*) echo "reserve" >>calls ;;
        *may-stop*--cancel*) echo "cancel" >>calls ;;
        *"ctl upgrade --endpoints"*) echo "the upgrade can still be undone" ;;
        *"ps --quiet node2") echo unchanged ;;
        *"ps --quiet"*) wc -l calls ;;
        *may-stop*)
          [[ ! -e refusal ]] || { echo "flotilla: no login"; exit 2; }
          [[ ! -e down || "$*" == *"may-stop $(<down) "* ]] ;;
        *" up "*) echo "${*:2}" >>calls; rm -f down ;;
        *) exit 125 ;;
      esac
      """;

  @TempDir Path dir;

  @Test
  void aNodeThatIsDownIsReplacedFirstAndTheOthersOneByOne() throws Exception {
    Files.writeString(dir.resolve("down"), "3");

    assertThat(rollOut()).isZero();

    assertThat(Files.readAllLines(dir.resolve("calls")))
        .containsExactly(
            "reserve",
            "-f x.yaml up -d --no-deps node3",
            "reserve",
            "-f x.yaml up -d --no-deps node1",
            "reserve",
            "-f x.yaml up -d --no-deps node2",
            "cancel");
    assertThat(dir.resolve("output")).content().contains("can still be undone");
  }

  @Test
  void aRefusedQuestionStopsNoNode() throws Exception {
    Files.createFile(dir.resolve("refusal"));

    assertThat(rollOut()).isEqualTo(2);

    assertThat(dir.resolve("calls")).doesNotExist();
    assertThat(dir.resolve("output")).content().contains("no login");
  }

  private int rollOut() throws IOException, InterruptedException {
    assertThat(Files.writeString(dir.resolve("docker"), DOCKER).toFile().setExecutable(true))
        .isTrue();
    ProcessBuilder script =
        new ProcessBuilder(
                Path.of("../compose-rollout").toAbsolutePath().toString(), "-f", "x.yaml")
            .directory(dir.toFile())
            .redirectErrorStream(true)
            .redirectOutput(dir.resolve("output").toFile());
    script.environment().merge("PATH", dir.toString(), (path, own) -> own + ":" + path);
    Process running = script.start();
    try {
      assertThat(running.waitFor(2, TimeUnit.MINUTES)).isTrue();
      return running.exitValue();
    } finally {
      running.destroyForcibly();
    }
  }
}
