package io.flotilla.deploy.docs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** One bash that types the transcripts of a page, and compares what they print. */
final class Terminal implements AutoCloseable {
  private static final String PRINTED_VERSION = "\"version\":(\\d+)";
  private static final Pattern TYPED_VERSION = Pattern.compile("(?<=version( |\":))[1-9]\\d*");

  private final Path directory;
  private final Process bash;
  private final Writer keyboard;
  private final BufferedReader exitCodes;
  private final Map<Step, Path> stillRunning = new LinkedHashMap<>();

  /** A reader who types a version takes the one that was really printed. */
  private final Map<String, String> realVersions = new HashMap<>();

  Terminal(Path directory, Programs programs, int redisPort) throws IOException {
    this.directory = directory;
    ProcessBuilder builder = new ProcessBuilder("bash").directory(directory.toFile());
    builder.environment().merge("PATH", programs.bin().toString(), (path, bin) -> bin + ":" + path);
    bash = builder.redirectErrorStream(true).start();
    keyboard = bash.outputWriter(UTF_8);
    exitCodes = bash.inputReader(UTF_8);
    // The process id on a page must never reach the real kill.
    keyboard.write("set -o pipefail; kill() { '" + programs.bin().resolve("kill") + "'; }\n");
    // Nor must a page's port be used. Each call begins with -p and a port of the playground.
    keyboard.write(
        "redis-cli() { command redis-cli --no-raw -p $(($2 - 7401 + "
            + redisPort
            + ")) \"${@:3}\"; }\n");
  }

  boolean hasRedisCli() throws IOException {
    keyboard.write("type -P redis-cli >/dev/null; echo $?\n");
    keyboard.flush();
    return "0".equals(exitCodes.readLine());
  }

  void type(Step step) throws IOException, InterruptedException {
    Path output = Files.createTempFile(directory.getParent(), "output", "");
    String command =
        TYPED_VERSION
            .matcher(step.command())
            .replaceAll(shown -> realVersions.getOrDefault(shown.group(), shown.group()));
    String end = step.block().keepsRunning() ? "&" : ";";
    keyboard.write("{ " + command + "\n} </dev/null >'" + output + "' 2>&1 " + end + " echo $?\n");
    keyboard.flush();
    String exit = exitCodes.readLine();
    assertThat(exit).as("exit code of %s%n%s", step, read(output)).isEqualTo("0");
    if (step.block().keepsRunning()) {
      stillRunning.put(step, output);
      await(step.started(), output);
    } else {
      compare(step, read(output));
    }
  }

  /** Waits until the commands that keep running have printed what the page shows. */
  void finish() throws IOException, InterruptedException {
    for (Map.Entry<Step, Path> running : stillRunning.entrySet()) {
      await(running.getKey(), running.getValue());
    }
  }

  @Override
  public void close() {
    bash.descendants().forEach(ProcessHandle::destroy);
    bash.destroy();
  }

  private void await(Step step, Path output) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + ExampleRun.PATIENCE.toNanos();
    while (!step.isShownBy(read(output)) && System.nanoTime() - deadline < 0) {
      Thread.sleep(20);
    }
    compare(step, read(output));
  }

  private void compare(Step step, String output) {
    assertThat(step.isShownBy(output))
        .withFailMessage("%s%nThe page shows:%n%sIt printed:%n%s", step, step.shown(), output)
        .isTrue();
    List<String> shown = Page.matches(PRINTED_VERSION, step.shown());
    List<String> real = Page.matches(PRINTED_VERSION, output);
    for (int at = 0; at < shown.size(); at++) {
      realVersions.put(shown.get(at), real.get(at));
    }
  }

  private static String read(Path output) throws IOException {
    String text = new String(Files.readAllBytes(output), UTF_8);
    return text.isEmpty() || text.endsWith("\n") ? text : text + "\n";
  }
}
