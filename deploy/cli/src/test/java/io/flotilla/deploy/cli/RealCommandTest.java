package io.flotilla.deploy.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.deploy.playground.SingleNode;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Behaviour that needs a separate process: argument bytes, failing output and the prompt. */
@EnabledOnOs(OS.LINUX)
@Tag("process")
final class RealCommandTest {
  private static final String FLOTILLA =
      "env LC_ALL=xx_XX.UTF-8 \"$0\" --enable-native-access=ALL-UNNAMED -XX:TieredStopAtLevel=1 -cp \"$1\""
          + " io.flotilla.deploy.cli.Flotilla ";

  @TempDir Path temp;

  @Test
  void anArgumentThatIsNotUtf8IsRefused() throws Exception {
    Said said = run(FLOTILLA + "get \"$(printf 'k\\377')\" --endpoints 127.0.0.1:1");
    assertThat(said.exit()).isEqualTo(2);
    assertThat(said.text()).contains("an argument is not UTF-8").hasLineCount(1);
  }

  @Test
  void historyIsReadFromStandardInputAndFromAPipe() throws Exception {
    String history = "printf '{\"meta\":{}}\\n\\374\\n'";
    Said said =
        run(history + " | " + FLOTILLA + "check -; " + FLOTILLA + "check <(" + history + ")");
    assertThat(said.text().lines()).hasSize(2).allMatch(line -> line.contains("line 2: not UTF-8"));
  }

  @Test
  void outputThatIsCutOffIsAFailure() throws Exception {
    Said full =
        run(FLOTILLA + "scan --help >/dev/full; " + FLOTILLA + "sim --seed 1 --trace >/dev/full");
    assertThat(full.exit()).isEqualTo(1);
    assertThat(full.text().lines())
        .hasSize(2)
        .allSatisfy(line ->
            assertThat(line)
                .startsWith("flotilla: cannot write standard output")
                .endsWith("No space left on device"));
  }

  @Test
  void exportClosesThePublicFileThatItIsRedirectedTo() throws Exception {
    try (SingleNode node = new SingleNode(temp.resolve("node"), false)) {
      CommandResult.run("put", "card", "4111", "--endpoints", node.endpoint()).succeeded();

      Said said =
          run(
              "umask 022; "
                  + FLOTILLA
                  + "export --timeout 60s --endpoints "
                  + node.endpoint()
                  + " >all");

      assertThat(said.exit()).as(said.text()).isZero();
      assertThat(said.text()).doesNotContain("every user");
      assertThat(temp.resolve("all")).content().contains("4111");
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(temp.resolve("all"))))
          .isEqualTo("rw-------");
    }
  }

  @Test
  void shellKeepsAPrivateHistoryWithoutLinesThatStartWithASpace() throws Exception {
    Path history = temp.resolve(".flotilla_history");
    assertThat(type("help", "--no-history").exit()).isZero();
    assertThat(history).doesNotExist();

    assertThat(type("help get\\n help put", "").exit()).isZero();
    assertThat(type("help scan", "").exit()).isZero();

    assertThat(history).content().contains("help get", "help scan").doesNotContain("help put");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(history)))
        .isEqualTo("rw-------");
  }

  @Test
  void shellWorksWithoutItsHistoryFile() throws Exception {
    Said said = type("help", "--history-file missing/history");
    assertThat(said.exit()).isZero();
    assertThat(said.text()).contains("the history is not saved");
  }

  /** Types {@code lines} at the prompt of a shell whose endpoint never answers. */
  private Said type(String lines, String options) throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      String shell = "shell --endpoints 127.0.0.1:" + silent.getLocalPort() + " " + options;
      String interactive = FLOTILLA.replace("-cp", "-Dflotilla.interactive=true -cp");
      return run("printf '" + lines + "\\n' | HOME=$PWD " + interactive + shell + " >/dev/null");
    }
  }

  /** The standard error of {@code script}, byte for byte. */
  private Said run(String script) throws Exception {
    Process shell =
        new ProcessBuilder(
                "bash",
                "-c",
                script,
                ProcessHandle.current().info().command().orElse("java"),
                System.getProperty("java.class.path"))
            .directory(temp.toFile())
            .start();
    try {
      String text = new String(shell.getErrorStream().readAllBytes(), StandardCharsets.ISO_8859_1);
      return new Said(shell.waitFor(), text);
    } finally {
      shell.destroyForcibly();
    }
  }

  private record Said(int exit, String text) {}
}
