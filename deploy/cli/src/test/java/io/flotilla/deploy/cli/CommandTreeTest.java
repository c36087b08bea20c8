package io.flotilla.deploy.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.deploy.command.Shell;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The output and exit codes of commands that do not reach a cluster. */
final class CommandTreeTest {
  @TempDir Path temp;

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "gett key",
        "help nonsense",
        "get",
        "get a b",
        "get a --timeout soon",
        "get a --timeout 0s",
        "get a --timeout 2h",
        "get a --endpoints nowhere",
        "put a",
        "cas a b",
        "cas a b c --absent",
        "scan --limit 0",
        "scan -o xml",
        "ctl",
        "ctl jump",
        "ctl join 1",
        "ctl move x 1",
        "init",
        "init --controllers 1",
        "init --controllers 1=127.0.0.1:1,1=127.0.0.1:2",
        "init --controllers 1=127.0.0.1:1 --shards 100",
        "import nothing.tsv",
        "import nothing",
        "check nothing.jsonl",
        "sim --seeds x",
        "sim --seeds 5-4",
        "sim --trace",
        "lab figure-9",
        "lab spof --policy all",
        "lab split-brain --policy most",
        "doctor --config nothing.yaml",
        "train",
        "train --seconds 0",
        "bench --workload get --concurrency 1 --seconds 1 --no-preload --history h.jsonl",
        "server --config nothing.yaml",
        "server",
        "playground --replicas 4",
        "playground --nodes 0",
        "playground --nodes 1 --replicas 3",
        "playground --groups 0",
        "playground --shards 3",
        "playground --base-port 65400",
        "playground --in-process --demo",
        "playground --exit",
        "bench --workload x --concurrency 1 --seconds 1",
        "bench --workload put --concurrency 0 --seconds 1",
        "bench --workload put --concurrency 1",
        "bench --workload put --concurrency 8,x --seconds 1",
        "bench --workload put --concurrency 8,1 --seconds 1 --connections 2",
        "bench --workload put --concurrency 1 --seconds 1 --cpu-of 999999999",
        "bench --workload put --concurrency 1 --seconds 1 --report /no/such/place.html"
      })
  void wrongUseIsCode2WithOneLine(String line) {
    assertThat(run(line.isEmpty() ? new String[0] : line.split(" "))).isEqualTo(2);
    assertThat(err()).startsWith("flotilla: ").hasLineCount(1);
    assertThat(out()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "feed.previous=a/, unknown key 'feed.previous'",
    "raft.lease=maybe, must be true or false",
    "raft.lease, write --set key=value",
    "listen.client=127.0.0.1:1, chooses this setting itself"
  })
  void aPlaygroundRefusesAWrongSettingBeforeItStarts(String setting, String reason) {
    assertThat(run("playground", "--set", setting)).isEqualTo(2);
    assertThat(err()).contains(reason).hasLineCount(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"1", "2"})
  void aSmallPlaygroundNeedsNoNumberOfReplicas(String nodes) {
    // The shards are checked after the replicas, and their mistake keeps the cluster from starting.
    assertThat(run("playground", "--nodes", nodes, "--shards", "3")).isEqualTo(2);
    assertThat(err()).contains("--shards must be").doesNotContain("--replicas");
  }

  @Test
  void unknownLabScenarioListsTheKnownOnes() {
    assertThat(run("lab", "figure-9")).isEqualTo(2);
    assertThat(err())
        .hasLineCount(1)
        .contains(
            "spof, split-brain, split-vote, logs-a, logs-b, figure-8, minority-leader, duplicate,"
                + " timeouts");
  }

  @Test
  void labListsItsScenariosOrRunsTheNamedOne() {
    assertThat(run("lab")).isZero();
    assertThat(out()).hasLineCount(17).contains("split-brain  ", "two-phase  ");
    assertThat(run("lab", "split-brain", "--policy=all")).isZero();
    assertThat(out()).contains("policy 'all'").doesNotContain("policy 'any'");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--help", "get --help", "ctl --help", "ctl join --help", "import -h"})
  void everyLevelHasHelp(String line) {
    assertThat(run(line.split(" "))).isZero();
    assertThat(out()).contains("Usage: flotilla");
    assertThat(err()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "get", "ctl", "ctl join"})
  void helpCommandMatchesTheHelpOption(String command) {
    assertThat(run((command + " --help").trim().split(" "))).isZero();
    String help = out();
    assertThat(run(("help " + command).trim().split(" "))).isZero();
    assertThat(out()).isEqualTo(help);
  }

  @Test
  void versionShowsFlotillaAndJava() {
    assertThat(run("--version")).isZero();
    assertThat(out())
        .hasLineCount(2)
        .matches("flotilla \\d+\\.\\d+[^$]*")
        .contains("Java " + Runtime.version());
    assertThat(err()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"get % k", "put % -- -k -v", "put % k -", "ctl status %", "scan %", "export %"})
  void unreachableClusterIsCode3(String line) throws IOException {
    String all = line.replace("%", "--timeout 200ms --endpoints " + nobody());
    assertThat(run(all.split(" "))).isEqualTo(3);
    assertThat(err()).startsWith("flotilla: ").hasLineCount(1);
  }

  @Test
  void limitsAreCheckedBeforeAnythingIsSent() throws IOException {
    assertThat(run("get", "--endpoints", nobody(), "")).isEqualTo(2);
    assertThat(run("put", "--endpoints", nobody(), "k".repeat(4097), "v")).isEqualTo(2);
  }

  @Test
  void valueWithLeadingDashGetsAHint() {
    assertThat(run("put", "k", "--- x")).isEqualTo(2);
    assertThat(err())
        .hasLineCount(1)
        .contains("'--- x' was taken for an option: write -- before it");
  }

  @Test
  void endpointsComeFromTheEnvironment() {
    assertThat(runWith(Map.of("FLOTILLA_ENDPOINTS", "no-address"), "get", "k")).isEqualTo(2);
    assertThat(err()).contains("no-address");
  }

  @Test
  void badLineIsNamedByNumberBeforeItIsSent() throws IOException {
    Path file = Files.writeString(temp.resolve("x.jsonl"), "{\"key\":\"a\"}\n");
    assertThat(run("import", file.toString(), "--endpoints", nobody())).isEqualTo(2);
    assertThat(err()).contains("x.jsonl:1: no value; nothing was imported");
  }

  @Test
  void theEffectOfAFailedCallIsStatedOnce() {
    assertThat(
            CommandTree.withAdvice(FlotillaException.withEffect(Code.UNKNOWN_OUTCOME, "late", "")))
        .isEqualTo("late; it may have taken effect: read before trying again");
    assertThat(CommandTree.withAdvice(new FlotillaException(Code.BUSY, "too many")))
        .isEqualTo("too many; nothing was changed: try again later");
    FlotillaException full = FlotillaException.withEffect(Code.BUSY, "late", ": the disk is full");
    FlotillaException rethrown = new FlotillaException(Code.BUSY, full.getMessage(), full);
    assertThat(CommandTree.withAdvice(rethrown))
        .isEqualTo("late; nothing was changed: the disk is full; try again later");
    assertThat(FlotillaException.reasonOf(new CompletionException(rethrown)))
        .isEqualTo("late: the disk is full");
  }

  @Test
  void stackTraceOnlyOnDemand() throws IOException {
    assertThat(run("get", "k", "--debug", "--timeout", "100ms", "--endpoints", nobody()))
        .isEqualTo(3);
    assertThat(err()).contains("\tat ");
  }

  @Test
  void impossibleDrillIsRefusedInOneLine() {
    assertThat(run("drill", "wipe-node", "--endpoints", "127.0.0.1:1")).isEqualTo(2);
    assertThat(err()).contains("an existing cluster does not offer").hasLineCount(1);
    assertThat(run("drill", "earthquake")).isEqualTo(2);
    assertThat(err()).contains("there is no drill 'earthquake': choose one of join-leave, move-");
    assertThat(run("drill", "pause", "--seconds", "-1")).isEqualTo(2);
    assertThat(err()).contains("--seconds must be above 0").hasLineCount(1);
    assertThat(run("drill", "join-leave", "--endpoints", "nonsense")).isEqualTo(2);
    assertThat(err()).contains("'nonsense' is not host:port").hasLineCount(1);
  }

  @Test
  void completionKnowsTheCommands() {
    assertThat(run("generate-completion")).isZero();
    assertThat(out()).contains("complete").contains("scan");
  }

  private int run(String... arguments) {
    return runWith(Map.of(), arguments);
  }

  private int runWith(Map<String, String> env, String... arguments) {
    out.reset();
    err.reset();
    Shell shell =
        new Shell(
            InputStream.nullInputStream(),
            new PrintStream(out, true, StandardCharsets.UTF_8),
            new PrintStream(err, true, StandardCharsets.UTF_8),
            env,
            false);
    return new CommandTree(shell).run(arguments);
  }

  private String out() {
    return out.toString(StandardCharsets.UTF_8);
  }

  private String err() {
    return err.toString(StandardCharsets.UTF_8);
  }

  /** An address without a listener. */
  private static String nobody() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return "127.0.0.1:" + socket.getLocalPort();
    }
  }
}
