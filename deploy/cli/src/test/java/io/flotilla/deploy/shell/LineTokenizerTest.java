package io.flotilla.deploy.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** JSON that is typed in the shell. */
final class LineTokenizerTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"name\":\"Ada\"}",
        "{ \"name\": \"Ada L.\", \"tags\": [\"it's\", \"}\"] }",
        "{\"path\":\"C:\\\\temp\\n\\\"x\\\" \\u00e9 \ud83c\udf61\"}",
        "[\"a\", 1]",
        "{}"
      })
  void jsonIsOneWordAsTyped(String json) {
    assertThat(LineTokenizer.of("put u " + json)).containsExactly("put", "u", json);
    assertThat(LineTokenizer.of("put u " + json + " --ttl 5s"))
        .containsExactly("put", "u", json, "--ttl", "5s");
  }

  @Test
  void longJsonIsKeptToo() {
    String json = "[" + "\"abc\", ".repeat(20_000) + "1]";
    assertThat(LineTokenizer.of("put u " + json + " x")).containsExactly("put", "u", json, "x");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'name':'Ada'}",
        "{name:\"Ada\"}",
        "{\"a\":1",
        "{\"a\":1};",
        "\"{\"a\":1}\"",
        "{ \"a\":1,}"
      })
  void aWordThatWouldLoseItsQuotesIsRefused(String word) {
    assertThatThrownBy(() -> LineTokenizer.of("put u " + word))
        .hasMessageContaining("single quotes");
  }

  @Test
  void tagsAndQuotedJsonKeepTheirMeaning() {
    assertThat(
            LineTokenizer.of(
                "{1}:a {t}\"a b\" '{\"a\":\"it'\\''s\"}' {\\\"a\\\":1} \"{\\\"a\\\":1}\""))
        .containsExactly("{1}:a", "{t}a b", "{\"a\":\"it's\"}", "{\"a\":1}", "{\"a\":1}");
  }
}
