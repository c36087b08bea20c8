package io.flotilla.deploy.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.base.runtime.HeapBudget;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** An operator who searches the manual for an alert or a message finds it. */
final class OperatorPagesTest {
  /** The place where a long string literal continues on the next line. */
  private static final Pattern CONTINUATION = Pattern.compile("\"\\s*\\+ \"");

  @Test
  void runbookHasASectionForEveryAlert() {
    String alerts = Checkout.FILES.get("deploy/monitoring/alerts.yaml");
    String runbook = Page.of("docs/run/runbook.md").section("Alerts").text();
    assertThat(Page.matches("(?m)^### (.*)", runbook))
        .isNotEmpty()
        .isEqualTo(Page.matches("- alert: (\\w+)", alerts));
  }

  @Test
  void everyBudgetOfTheHeapIsListedWithItsSizes() {
    String page = Page.of("docs/formats/space.md").text();
    assertThat(Page.matches("\\| ([\\d,]+ \\| [\\d,]+ \\| [\\d,]+) \\|", page))
        .map(sizes -> sizes.replace(",", ""))
        .isEqualTo(
            Stream.of(HeapBudget.values())
                .map(budget ->
                    Stream.of(256L, 1_024L, 4_096L)
                        .map(mib -> Long.toString(budget.of(mib << 20) >> 20))
                        .collect(Collectors.joining(" | ")))
                .toList());
  }

  @Test
  void troubleshootingQuotesMessagesOfTheProduct() {
    List<String> sources =
        Checkout.FILES.entrySet().stream()
            .filter(file -> file.getKey().matches("(?!bench/).*/src/main/.*\\.java"))
            .map(Map.Entry::getValue)
            .map(source -> CONTINUATION.matcher(source).replaceAll(""))
            .toList();
    String page = Page.of("docs/run/troubleshooting.md").text();
    List<String> quoted =
        Page.matches("(?s)\\| Message \\|(.*?)\n\n", page).stream()
            .flatMap(table -> Page.matches("(?m)^\\| (.*?) \\|", table).stream())
            .flatMap(cell -> Page.matches("`(.*?)`", cell).stream())
            .flatMap(message -> Stream.of(message.split(" \u2026 ")))
            .toList();
    assertThat(quoted)
        .isNotEmpty()
        .filteredOn(words -> sources.stream().noneMatch(source -> source.contains(words)))
        .as("words that no message has any more")
        .isEmpty();
  }
}
