package io.flotilla.deploy.residents;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.copies.restore.Restore;
import io.flotilla.copies.restore.RestoreRisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** No resident and no way to restore escapes the events, and the manual says what they declare. */
final class DeclarationsTest {
  /** These only allow a restore of less, which then is like any other. */
  private static final List<RestoreRisk> WITHOUT_EVENT =
      List.of(RestoreRisk.INCOMPLETE_BACKUP, RestoreRisk.EMPTY_BACKUP);

  @Test
  void everyResidentMovesInAndHasAFateInEveryEffect() {
    List<Class<?>> written = kindsOf(Resident.class).toList();

    assertThat(Residents.create())
        .<Class<?>>map(Resident::getClass)
        .containsExactlyInAnyOrderElementsOf(written);
    assertThat(Stream.of(Effect.Column.values()).flatMap(column -> column.residents.stream()))
        .containsExactlyInAnyOrderElementsOf(written);
    assertThat(Effect.values())
        .allMatch(effect -> effect.fates.size() == Effect.Column.values().length);
  }

  @Test
  void everyModeAndRiskOfARestoreHasAnEvent() {
    List<Restore.Options> tried =
        RestoreEvents.CASES.stream()
            .filter(restore -> restore.refusal().isEmpty())
            .map(RestoreEvents.Case::options)
            .toList();

    assertThat(tried).map(Restore.Options::mode).containsOnly(Restore.Mode.values());
    assertThat(
            Stream.concat(
                WITHOUT_EVENT.stream(), tried.stream().flatMap(it -> it.risks().stream())))
        .containsOnly(RestoreRisk.values());
  }

  @Test
  void theGuaranteesShowTheDeclaredFates() throws IOException {
    StringBuilder table = new StringBuilder();
    table.append(row("Operation", Stream.of(Effect.Column.values()).map(it -> it.heading)));
    table.append("|---".repeat(Effect.Column.values().length + 1)).append("|\n");
    Stream.of(Effect.values())
        .filter(effect -> !effect.title.isEmpty())
        .forEach(it -> table.append(row(it.title, it.fates.stream().map(fate -> fate.words))));

    assertThat(Files.readString(Path.of("../../docs/guarantees.md")).contains("\n" + table + "\n"))
        .as("docs/guarantees.md has this table:%n%s", table)
        .isTrue();
  }

  private static String row(String title, Stream<String> cells) {
    return cells.collect(Collectors.joining(" | ", "| " + title + " | ", " |\n"));
  }

  private static Stream<Class<?>> kindsOf(Class<?> type) {
    return type.isSealed()
        ? Stream.of(type.getPermittedSubclasses()).flatMap(DeclarationsTest::kindsOf)
        : Stream.of(type);
  }
}
