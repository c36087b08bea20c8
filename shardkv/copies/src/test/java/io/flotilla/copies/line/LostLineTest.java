package io.flotilla.copies.line;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.copies.line.LostLine.Header;
import java.io.ByteArrayOutputStream;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LostLineTest {
  private static final Instant NOON = Instant.parse("2026-01-31T12:00:00Z");

  @Test
  void theHeaderIsReadAsItWasWritten() throws Exception {
    Header header = new Header("a1", "b2", NOON);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    LostLine.write(out, header);

    assertThat(out.toString(UTF_8))
        .isEqualTo(
            json("{'lost_writes':{'cluster':'a1','successor':'b2','since':'" + NOON + "'}}"));
    assertThat(LostLine.readHeader(out.toString(UTF_8))).contains(header);
    assertThat(LostLine.readHeader(json("{'key':'lost_writes','value':'1'}"))).isEmpty();
    assertThatThrownBy(() -> LostLine.readHeader(json("{'lost_writes':{'cluster':'a1'}}")))
        .isInstanceOf(BadRecord.class);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'key':'k','value':null}",
        "{'key':'k','value':'1','expect':null}",
        "{'key':'k','value':null,'may_be_older':true}",
        "{'key':'k','value':null,'expect':{'value_b64':'/w=='},'conflict':true}",
        "{'key':'k','value':'1','expires_at_ms':1900000000000,'time':'2026-01-31T12:00:00Z','expect':{'value':''}}"
      })
  void aWriteKeepsAllItsFields(String line) throws Exception {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    LostLine.write(out, LostLine.readWrite(json(line)));

    assertThat(out.toString(UTF_8)).isEqualTo(json(line));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'expect':'1'",
        "'expect':{}",
        "'expect':{'value':'1','value_b64':'MQ=='}",
        "'time':5",
        "'conflict':'yes'",
        "'expected':null",
        "'value_b64':'MQ=='"
      })
  void aBadFieldIsRefused(String field) {
    assertThatThrownBy(() -> LostLine.readWrite(json("{'key':'k','value':null," + field + "}")))
        .isInstanceOf(BadRecord.class);
  }

  @Test
  void aDeleteIsNoRecordAndIsNotAdvisedToBeQuoted() {
    assertThatThrownBy(() -> JsonLine.readRecord(json("{'key':'k','value':null}")))
        .hasMessageContaining("a delete")
        .hasMessageNotContaining("quotes");
  }

  private static String json(String text) {
    return text.replace('\'', '"');
  }
}
