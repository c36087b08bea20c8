package io.flotilla.client.request;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.client.Range;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class StrayBoundsTest {
  private static final Range DIR = Range.prefix("dir/");

  @Test
  void aBoundThatIsTakenOutsideThePrefixIsWarnedOfOnce() {
    assertThat(warnings(DIR.to("m"), DIR.to("n")))
        .singleElement()
        .asString()
        .contains("'to'", "'m'", "'dir/'");
    assertThat(warnings(DIR.after(ByteString.copyFromUtf8("b"))))
        .singleElement()
        .asString()
        .contains("'after'");
  }

  @Test
  void boundsWithinThePrefixAndItsExactEndGetNoWarning() {
    assertThat(
            warnings(
                DIR.from("dir/a").to("dir/m").after(ByteString.copyFromUtf8("dir/b")),
                DIR.to("dir0"),
                Range.prefix(ByteString.fromHex("01ff")).to(ByteString.fromHex("02")),
                Range.all().from("a").to("b")))
        .isEmpty();
  }

  private static List<String> warnings(Range... ranges) {
    List<String> warnings = new ArrayList<>();
    StrayBounds bounds = new StrayBounds(warnings::add);
    List.of(ranges).forEach(range -> bounds.check(range.request()));
    return warnings;
  }
}
