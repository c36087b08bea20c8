package io.flotilla.deploy.view;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.internal.v1.Heat;
import io.flotilla.shardkv.top.Measure;
import io.flotilla.shardkv.top.TopReport;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TopTablesTest {
  @Test
  void theTagOfATupleIsExplainedBesideItsStoredForm() throws IOException {
    Heat heat =
        Heat.newBuilder().setName(ByteString.copyFromUtf8("{0141434d450000}")).setReads(1).build();
    TopReport report = new TopReport(List.of(), List.of(heat), heat, false, List.of());
    TopTables tables = new TopTables(report, Duration.ofSeconds(1), Measure.READS, 1);
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);

    tables.print(out);
    JsonText.print(out, tables);

    assertThat(bytes.toString(StandardCharsets.UTF_8))
        .contains("{0141434d450000}  Tuple.tag(\"ACME\")")
        .containsIgnoringWhitespaces("\"tag\":\"{0141434d450000}\",\"tuple_tag\":\"Tuple.tag(");
  }
}
