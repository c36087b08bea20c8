package io.flotilla.shardkv.rules.state;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** A checkpoint or a move must not forget who may write to a shard. */
final class StoredReservationTest {
  private static final List<StoredLineage> LINEAGES =
      List.of(
          StoredLineage.NONE,
          new StoredLineage(copyFromUtf8("east"), false),
          new StoredLineage(copyFromUtf8("west"), true));

  @Test
  void everyStateIsDecodedAsItWasStored() {
    for (Reservation.Use use : Reservation.Use.values()) {
      for (Reservation.Content content : Reservation.Content.values()) {
        for (StoredLineage lineage : LINEAGES) {
          Reservation stored = new Reservation(use, 7, content, 9, copyFromUtf8("memo"), lineage);

          assertThat(Reservation.decode(stored.encode())).contains(stored);
        }
      }
    }
  }
}
