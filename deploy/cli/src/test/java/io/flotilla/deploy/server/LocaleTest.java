package io.flotilla.deploy.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.deploy.playground.SingleNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Stored data does not depend on the machine's language. */
@Isolated
@Tag("process")
final class LocaleTest {
  @TempDir Path temp;

  @Test
  void dataWrittenUnderArabicDigitsOpensUnderTurkishLetters() throws IOException {
    Locale before = Locale.getDefault();
    String backup = temp.resolve("backup").toString();
    try {
      Locale.setDefault(Locale.forLanguageTag("ar-EG"));
      assertThat(String.format("%d", 1)).as("this JDK has Arabic digits").isEqualTo("\u0661");
      try (SingleNode node = new SingleNode(temp)) {
        node.run("put", "k", "saved").succeeded();
        node.run("ctl", "backup", backup).succeeded();
        node.run("put", "k", "logged").succeeded();
        assertThat(node.run("ctl", "status").succeeded().out()).isASCII();
      }
      try (var files = Files.walk(temp)) {
        files.forEach(file -> assertThat(temp.relativize(file).toString()).matches("[ -~]*"));
      }
      Locale.setDefault(Locale.forLanguageTag("tr-TR"));
      try (SingleNode node = new SingleNode(temp)) {
        assertThat(node.run("get", "k").out()).isEqualTo("logged");
        node.run("ctl", "restore", "--overwrite", backup).succeeded();
        assertThat(node.run("get", "k").out()).isEqualTo("saved");
      }
    } finally {
      Locale.setDefault(before);
    }
  }
}
