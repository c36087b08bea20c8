package io.flotilla.deploy.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import io.flotilla.bench.load.ValueSizes;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.command.ValueSizesConverter;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Rules for arguments that hold for every command, also for one that is added later. */
final class AllCommandsTest {
  private static final List<String> SECRET_FILES =
      List.of(
          "--encryption-key",
          "--from-password-file",
          "--from-token-file",
          "--password-file",
          "--new-password-file",
          "--token-file");

  /** A client connects before it reads its files. This keeps it from a developer's own cluster. */
  private static ServerSocket silent;

  @BeforeAll
  static void listen() throws IOException {
    silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
  }

  @AfterAll
  static void close() throws IOException {
    silent.close();
  }

  static Stream<String> commands() {
    return below(new CommandTree(Shell.real()).parser()).map(AllCommandsTest::name);
  }

  @ParameterizedTest
  @MethodSource("commands")
  @Tag("slow")
  void onlyAWholeOptionAsksForHelp(String command) {
    for (String word : List.of("-hX9aQ", "-h=true", "--help=false")) {
      CommandResult result = run(command, word);
      result.refused("--help");
      assertThat(result.out()).isEmpty();
    }
    assertThat(run(command, "-h").succeeded().out()).contains("Usage:");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "cas lock --absent -hX9aQ",
        "put k -hello",
        "put k v -hojson",
        "put-many a 1 b -high",
        "-hX put k v",
        "ctl -hX status",
        "put k -V",
        "put k -Very",
        "put k --version",
        "--version=1",
        "generate-completion -Vx",
        "generate-completion -Vh"
      })
  void aWordThatOnlyBeginsLikeAnOptionIsRefused(String line) {
    run(line).refused("--help");
  }

  @Test
  void theRefusalSaysHowToGiveSuchAValue() {
    run("put k -hello").refused("'-hello' was taken for an option: write -- before it");
    assertThat(run("ctl restore backup --force").err())
        .contains("Unknown option")
        .doesNotContain("write --");
  }

  @ParameterizedTest
  @CsvSource({
    "set k v,put",
    "DEL k,delete",
    "GET k,get",
    "keys *,scan",
    "sacn,scan",
    "status,ctl status",
    "ctl stauts,status"
  })
  void anUnknownCommandGetsASuggestion(String line, String meant) {
    run(line).refused("there is no command", "try '" + meant + "'");
    CommandResult shell = CommandResult.run(env(), line.getBytes(StandardCharsets.UTF_8), "shell");
    assertThat(shell.err()).contains("try '" + meant + "'");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ctl backup target --encryption-key SECRET",
        "ctl restore source --encryption-key=SECRET",
        "ctl verify-backup source --encryption-key SECRET",
        "archive target --encryption-key SECRET",
        "ctl backup target --encrypt SECRET",
        "ctl backup --encrypt=SECRET",
        "export --encryption-key SECRET",
        "count --secret=SECRET",
        "count --ca SECRET --cert SECRET --key SECRET",
        "mirror --from-token SECRET"
      })
  void aSecretInPlaceOfAFileIsNotPrinted(String line) {
    String secret = "0123456789abcdef".repeat(4);
    CommandResult result = run(line.replace("SECRET", secret));
    result.refused("flotilla: ");
    assertThat(result.err()).doesNotContain(secret);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "ctl"})
  void everyCommandOfALongListHasAGroup(String parent) {
    assertThat(run(parent, "--help").succeeded().out())
        .as("add the commands under this heading to a group in CommandGroups")
        .doesNotContain("Commands:");
  }

  @Test
  void helpListsEveryCommandInOneShortLine() {
    for (CommandSpec parent : below(new CommandTree(Shell.real()).parser()).toList()) {
      for (String command : parent.subcommands().keySet()) {
        assertThat(parent.commandLine().getUsageMessage(Ansi.OFF).lines())
            .filteredOn(line -> line.startsWith("  " + command + "  "))
            .as("%s %s needs a short header", parent.qualifiedName(), command)
            .singleElement(STRING)
            .endsWith(".")
            .hasSizeLessThanOrEqualTo(80);
      }
    }
  }

  @Test
  void aCommandsOwnHelpKeepsTheDetails() {
    assertThat(run("ctl --help").out()).contains("Move all replicas").doesNotContain("--wait");
    assertThat(run("ctl drain --help").out())
        .containsIgnoringWhitespaces("Draining the first node of a process drains all nodes");
  }

  @Test
  void helpOfTheShellHasOnlyItsOwnGroups() {
    byte[] help = "help".getBytes(StandardCharsets.UTF_8);
    assertThat(CommandResult.run(env(), help, "shell").succeeded().out())
        .contains("Single keys:")
        .doesNotContain("Getting started:", "playground");
  }

  @Test
  void helpNeverRunsItsCommand() {
    assertThat(run("help put k --").succeeded().out()).contains("Usage: flotilla put");
  }

  @Test
  void anAtSignDoesNotNameAFileOfArguments(@TempDir Path temp) throws IOException {
    Path file = Files.writeString(temp.resolve("arguments"), "--help");
    run("@" + file).refused("@");
    run("ctl", "@" + file).refused("@");
  }

  @ParameterizedTest
  @ValueSource(strings = {"s3:bucket/x", "s3:/bucket", "S3://bucket", "s3//bucket", "s3a://bucket"})
  void aMisspelledBucketIsNoLocalFolder(String target) {
    run("ctl backup", target).refused("write s3://BUCKET/PATH");
    run("archive", target).refused("write s3://BUCKET/PATH");
  }

  @Test
  void everyPathRefusesWhatIsNotALocalPath() {
    run("ctl backup gs://bucket/x").refused("not a URL");
    CommandLine parser = new CommandTree(Shell.real()).parser();
    List<String> checked = new ArrayList<>();
    for (CommandSpec command : below(parser).toList()) {
      for (ArgSpec argument : command.args()) {
        if (List.of(argument.auxiliaryTypes()).contains(Path.class)) {
          String flag = argument instanceof OptionSpec option ? option.longestName() : "--";
          // Options that many commands inherit are checked once.
          if (!checked.contains(argument.userObject().toString())) {
            checked.add(argument.userObject().toString());
            refusesOtherPlaces(parser, name(command), flag);
          }
        }
      }
    }
    assertThat(checked).hasSizeGreaterThan(20);
  }

  private static void refusesOtherPlaces(CommandLine parser, String command, String flag) {
    // The line is only parsed: without the rule, a playground or a server would start.
    BiConsumer<String, String> refuses =
        (path, reason) ->
            assertThatThrownBy(() -> parser.parseArgs(words(command, flag, path)))
                .as("%s %s", command, flag)
                .hasMessageContaining(reason);
    refuses.accept("s3://bucket/x", "not a URL");
    refuses.accept("host:/backups", "not a URL");
    refuses.accept("host:backups", "not a URL");
    refuses.accept("~/x", "not expanded");
    refuses.accept("", "empty");
    if (!SECRET_FILES.contains(flag)) {
      refuses.accept("-", "standard input or output");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "import --format tsv",
        "txn",
        "check",
        "get k --file",
        "export --file",
        "put k --file",
        "append k --file"
      })
  void filesThatMayBeADashRefuseUrls(String command) {
    run(command, "s3://bucket/x").refused("not a URL");
  }

  @Test
  void everyDurationAndSizeTakesUnits() throws Exception {
    List<OptionSpec> options =
        below(new CommandTree(Shell.real()).parser())
            .flatMap(each -> each.options().stream())
            .toList();
    for (OptionSpec option : options) {
      String name = option.longestName();
      boolean isTime =
          List.of(option.auxiliaryTypes()).contains(Duration.class)
              || name.matches(".*(seconds|minutes|warmup)");
      if (name.equals("--value-bytes")) {
        // It takes a range, which JMH's parameter shares.
        assertThat(ValueSizesConverter.convert("4KiB")).isEqualTo(ValueSizes.of(4_096));
      } else if (isTime || name.endsWith("bytes")) {
        assertThat(option.converters()).as(name).hasSize(1);
        assertThat(option.converters()[0].convert(isTime ? "1h30m" : "4KiB"))
            .as(name)
            .isIn(Duration.ofMinutes(90), 5_400.0, 4_096, 4_096L);
      }
    }
  }

  private static Stream<CommandSpec> below(CommandLine line) {
    return Stream.concat(
        Stream.of(line.getCommandSpec()),
        line.getSubcommands().values().stream().flatMap(AllCommandsTest::below));
  }

  private static String name(CommandSpec command) {
    return command.qualifiedName().replaceFirst("flotilla ?", "");
  }

  private static CommandResult run(String command, String... more) {
    return CommandResult.run(env(), new byte[0], words(command, more));
  }

  private static Map<String, String> env() {
    return Map.of("FLOTILLA_ENDPOINTS", "127.0.0.1:" + silent.getLocalPort());
  }

  private static String[] words(String command, String... more) {
    Stream<String> words = Stream.of(command.split(" ")).filter(word -> !word.isEmpty());
    return Stream.concat(words, Stream.of(more)).toArray(String[]::new);
  }
}
