package io.flotilla.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.flotilla.deploy.playground.SingleNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The client in the JVM of an application that does not behave well. */
@Tag("process")
final class GuestJvmTest {
  private static final String CLASS_PATH = System.getProperty("java.class.path");

  @TempDir Path temp;

  @Test
  void aLedgerAndALockOutliveTwentyExhaustedHeaps() throws Exception {
    try (SingleNode node = new SingleNode(temp, false)) {
      String printed = run("-Xmx48m", ExhaustedApplication.class, node.endpoint());

      assertThat(printed).as(this::log).isEqualTo("survived");
      assertThat(log()).contains("the client restarts after an error");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void nothingStaysOfAnApplicationThatHasClosedItsClient(boolean isSecure) throws Exception {
    try (SingleNode node = new SingleNode(temp, isSecure)) {
      List<String> arguments = new ArrayList<>(List.of(CLASS_PATH, node.endpoint()));
      if (isSecure) {
        arguments.add(temp.resolve("certs").toString());
      }

      String printed = run("-Xmx128m", ServletContainer.class, arguments.toArray(String[]::new));

      assertThat(printed).as(this::log).isEqualTo("0 class loaders stay, with the threads []");
    }
  }

  @Test
  void aClientThatIsClosedWhileItConnectsLogsNothing() throws Exception {
    try (SingleNode node = new SingleNode(temp, false)) {
      String byName = node.endpoint().replace("127.0.0.1", "localhost");
      run("-Xmx128m", FailingDeployment.class, node.endpoint(), byName);
      assertThat(log()).doesNotContain("Exception");
    }
  }

  private String run(String heap, Class<?> main, String... arguments) throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    List<String> command =
        new ArrayList<>(
            List.of(java, heap, "-XX:TieredStopAtLevel=1", "-cp", CLASS_PATH, main.getName()));
    command.addAll(List.of(arguments));
    Process process =
        new ProcessBuilder(command)
            .directory(temp.toFile())
            .redirectOutput(temp.resolve("out").toFile())
            .redirectError(temp.resolve("log").toFile())
            .start();
    try {
      assertThat(process.waitFor(5, TimeUnit.MINUTES)).as(this::log).isTrue();
      assertThat(process.exitValue()).as(this::log).isZero();
    } finally {
      process.destroyForcibly();
    }
    return Files.readString(temp.resolve("out")).strip();
  }

  private String log() {
    return contentOf(temp.resolve("log").toFile());
  }
}
