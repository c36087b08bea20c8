package io.flotilla.deploy.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.deploy.cli.CommandResult;
import io.flotilla.deploy.playground.SingleNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** This build opens what each release stored, and offers what each release offered. */
@ParameterizedClass
@MethodSource("samples")
final class ReleaseSamplesTest {
  private final Path sample;

  @TempDir Path temp;

  ReleaseSamplesTest(Path sample) {
    this.sample = sample;
  }

  static List<Path> samples() throws IOException {
    try (var all = Files.list(Path.of("samples"))) {
      return all.filter(Files::isDirectory).sorted().toList();
    }
  }

  @BeforeEach
  void unpack() throws IOException {
    try (ZipFile zip = new ZipFile(sample.resolve("stored.zip").toFile())) {
      for (var entry : zip.stream().toList()) {
        Path target = temp.resolve(entry.getName());
        if (entry.isDirectory()) {
          Files.createDirectories(target);
        } else {
          Files.copy(zip.getInputStream(entry), target);
        }
      }
    }
  }

  @Test
  void dataDirectoryOpensWholeAndStaysUsable() throws IOException {
    CommandResult.run("log", path("node1"), "--values").succeeded();
    try (SingleNode node = new SingleNode(temp)) {
      assertThat(SampleTool.state(node.endpoint())).isNotEmpty().isEqualTo(lines("state.txt"));
      assertRetriesGetTheirRecordedAnswers(node);
      assertHoldsTheRecords(node);
      assertThat(node.run("ctl", "moves", "--all").out()).hasLineCount(lines("moves.txt").size());
      if (Files.exists(temp.resolve("users.json"))) {
        assertThat(node.run("ctl", "user", "list", "-o", "json").succeeded().out().lines())
            .containsExactlyElementsOf(lines("users.json"));
      }
      node.run("ctl", "verify").succeeded();
      node.run("ctl", "leave", "2", "--wait").succeeded();
      node.run("put", "later", "write").succeeded();
    }
    try (SingleNode node = new SingleNode(temp)) {
      node.run("delete", "later").succeeded();
      assertRetriesGetTheirRecordedAnswers(node);
      assertHoldsTheRecords(node);
    }
  }

  @Test
  void backupIsRestored() throws IOException {
    try (SingleNode node = new SingleNode(temp.resolve("new"))) {
      node.run("ctl", "restore", path("backup")).succeeded();
      assertHoldsTheRecords(node);
    }
  }

  @Test
  void exportIsImported() throws IOException {
    try (SingleNode node = new SingleNode(temp.resolve("new"))) {
      node.run("import", path("export.jsonl")).succeeded();
      assertHoldsTheRecords(node);
    }
  }

  @Test
  void historyGetsTheSameVerdict() throws IOException {
    assertThat(CommandResult.run("check", path("history.jsonl")).succeeded().out().lines())
        .containsExactlyElementsOf(lines("verdict.txt"));
  }

  @Test
  void everyListedInterfaceIsStillOffered() throws Exception {
    List<String> missing = new ArrayList<>();
    try (SingleNode node = new SingleNode(temp)) {
      for (var list : SampleTool.lists(node.endpoint(), node.admin(), Path.of("..")).entrySet()) {
        List<String> promised = Files.readAllLines(sample.resolve(list.getKey()));
        assertThat(promised).as(list.getKey()).isNotEmpty();
        promised.stream()
            .filter(line -> !list.getValue().contains(line))
            .forEach(line -> missing.add(list.getKey() + ": " + line));
      }
    }
    assertThat(missing).as("offered by %s and not by this build", sample).isEmpty();
  }

  private void assertRetriesGetTheirRecordedAnswers(SingleNode node) throws IOException {
    assertThat(lines("sessions.txt")).isNotEmpty();
    for (String recorded : lines("sessions.txt")) {
      String[] parts = recorded.split(" ");
      assertThat(SampleTool.append(node.endpoint(), parts[0], Long.parseLong(parts[1])))
          .isEqualTo(recorded);
    }
  }

  private void assertHoldsTheRecords(SingleNode node) throws IOException {
    assertThat(node.run("export").succeeded().out().lines())
        .isNotEmpty()
        .containsExactlyElementsOf(lines("export.jsonl"));
  }

  private String path(String name) {
    return temp.resolve(name).toString();
  }

  private List<String> lines(String name) throws IOException {
    return Files.readAllLines(temp.resolve(name));
  }
}
