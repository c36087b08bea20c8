package io.flotilla.copies.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.Epochs;
import io.flotilla.copies.mirror.CommonHistory.Descent;
import io.flotilla.copies.mirror.CommonHistory.Span;
import io.flotilla.v1.KeyValue;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** One shard, whose standby has reached the version 100 of the era 7, after the era 6. */
final class CommonHistoryTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("key");
  private static final long BASE = 3 * Epochs.CHANGES;

  @Test
  void renumberedChangesKeepTheirPlaceBesideTheCut() {
    // The survivor had the versions up to 101, and did not know that the last two were committed.
    CommonHistory past =
        past(
            new Span(9, BASE + 3, BASE + 3),
            new Span(Epochs.RECOVERY_ERA, 102, BASE + 2),
            new Span(7, 1, 101));

    assertThat(past.isWhole(KEY)).isTrue();
    assertThat(origin(past, BASE + 1)).isEqualTo(Descent.SHARED);
    assertThat(origin(past, BASE + 2)).isEqualTo(Descent.OWN);
    assertThat(origin(past, BASE + 3)).isEqualTo(Descent.OWN);
  }

  @Test
  void aSurvivorThatWasBehindHasNoChangeOfItsOwnAfterTwoRecoveries() {
    CommonHistory past =
        past(
            new Span(Epochs.RECOVERY_ERA, BASE + 2, 2 * BASE),
            new Span(Epochs.RECOVERY_ERA, 51, BASE + 1),
            new Span(6, 1, 50));

    assertThat(past.isWhole(KEY)).isFalse();
    assertThat(origin(past, BASE + 1)).isEqualTo(Descent.SHARED);
    assertThat(past.originOf(KEY, Optional.empty())).isEqualTo(Descent.SHARED);
  }

  @Test
  void aDamagedCopyProvesNothingBeforeItsRecovery() {
    CommonHistory past = past(new Span(9, BASE + 2, BASE + 2), new Span(0, 0, BASE + 1));

    assertThat(past.isWhole(KEY)).isFalse();
    assertThat(List.of(origin(past, 50), origin(past, BASE + 1))).containsOnly(Descent.UNKNOWN);
    assertThat(origin(past, BASE + 2)).isEqualTo(Descent.OWN);
  }

  @Test
  void disksFromWithinTheEraOfTheCutLeaveNoDoubt() {
    CommonHistory past = past(new Span(9, 81, 120), new Span(7, 1, 80));

    assertThat(origin(past, 80)).isEqualTo(Descent.SHARED);
    assertThat(origin(past, 81)).isEqualTo(Descent.OWN);
  }

  private static CommonHistory past(Span... newestFirst) {
    return new CommonHistory(
        true,
        List.of(
            CommonHistory.shard(List.of(newestFirst), 100, 7, List.of(7, 6), newestFirst[0].to())));
  }

  private static Descent origin(CommonHistory past, long version) {
    return past.originOf(KEY, Optional.of(KeyValue.newBuilder().setVersion(version).build()));
  }
}
