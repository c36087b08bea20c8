package io.flotilla.testkit;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static io.flotilla.testkit.StoreContract.A;
import static io.flotilla.testkit.StoreContract.HOUR;
import static io.flotilla.testkit.StoreContract.assertFails;
import static io.flotilla.testkit.StoreContract.assertInvalid;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.KeyValueStore;
import io.flotilla.client.Lease;
import io.flotilla.client.PutOptions;
import io.flotilla.client.Range;
import io.flotilla.client.ReadLevel;
import io.flotilla.client.ScanPage;
import io.flotilla.client.View;
import io.flotilla.client.watch.Watch;
import io.flotilla.client.watch.WatchSpec;
import io.flotilla.v1.GetResponse;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The part of {@link StoreContract} about views. */
interface ViewContract {
  KeyValueStore store();

  @Test
  default void aViewShowsOneMomentAndAWatchGoesOnFromThere() {
    List.of("a", "b", "c").forEach(name -> store().put("view/" + name, name).join());
    Range range = Range.prefix("view/").reverse().pageSize(2);
    try (View view = store().view().join()) {
      store().delete("view/a").join();
      store().put("view/d", "d").join();

      ScanPage first = view.scan(range).join();
      ScanPage second = view.scan(range.after(first.next().orElseThrow())).join();
      assertThat(Stream.concat(first.rows().stream(), second.rows().stream()))
          .map(row -> row.value().value().toStringUtf8())
          .containsExactly("c", "b", "a");
      assertThat(second.next()).isEmpty();
      assertThat(view.count(range.from("view/b")).join()).isEqualTo(2);
      assertThat(view.get("view/a").join()).contains("a");
      assertThat(view.get("view/d").join()).isEmpty();
      try (Watch watch = store().watch(WatchSpec.prefix("view/").from(view.cut().token())).join()) {
        assertThat(StoreContract.take(watch, 2))
            .map(change -> change.key().toStringUtf8())
            .containsExactlyInAnyOrder("view/a", "view/d");
      }
    }
  }

  @Test
  default void aViewKeepsALeasedKeyWithTheDeadlineOfItsMoment() {
    ByteString key = copyFromUtf8("leased in a view");
    Lease lease = store().grantLease(key, HOUR).join();
    store().put(key, A, PutOptions.lease(lease)).join();
    long deadline = store().getResponse(key, ReadLevel.LINEARIZABLE).join().getExpiresAtMs();
    try (View view = store().view().join()) {
      GetResponse before = view.getResponse(key).join();
      store().revoke(lease).join();

      assertThat(view.getResponse(key).join()).isEqualTo(before);
      assertThat(before.getTtlMs()).isBetween(1L, 2 * HOUR.toMillis());
      assertThat(before.getExpiresAtMs()).isEqualTo(deadline);
      assertThat(view.scan(Range.prefix(key).request()).join().getRows(0).getExpiresAtMs())
          .isEqualTo(deadline);
    }
  }

  @Test
  default void aViewRefusesInvalidReadsAndAllReadsAfterItsEnd() {
    View view = store().view().join();
    assertInvalid(view.get(""));
    assertInvalid(view.scan(Range.all().pageSize(0)));
    view.close();
    view.release().join();
    assertFails(view.get(A), FlotillaException.Code.TOO_OLD);
    assertFails(view.count(Range.all()), FlotillaException.Code.TOO_OLD);
  }
}
