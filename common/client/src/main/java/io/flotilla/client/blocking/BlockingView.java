package io.flotilla.client.blocking;

import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.Parking;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.Range;
import io.flotilla.client.ScanPage;
import io.flotilla.client.View;
import io.flotilla.client.cut.Cut;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** A {@link View} of the whole store at one moment, with the prefix and codecs of its store. */
public final class BlockingView<K, V> implements AutoCloseable {
  private final View view;
  private final BlockingStore<K, V> store;
  private final KeyspaceLayout<K, V> layout;
  private final Waits waits;

  BlockingView(View view, BlockingStore<K, V> store) {
    this.view = view;
    this.store = store;
    this.layout = store.layout;
    this.waits = store.waits;
  }

  /**
   * The same view with the prefix and codecs of another store. Closing either closes both.
   *
   * @throws FlotillaException INVALID_ARGUMENT for a store of another client
   */
  public <L, W> BlockingView<L, W> on(BlockingStore<L, W> other) {
    return new BlockingView<>(view, store.withLayoutOf(other));
  }

  /**
   * A table as it was at this view's moment.
   *
   * @throws FlotillaException INVALID_ARGUMENT for a table of another client
   */
  public <L, W> TableReader<L, W> on(Table<L, W> table) {
    store.requireOwn(table.store.store(), "table");
    return new TableReader.InView<>(table, new TableSource.OfView(view, waits));
  }

  /** The moment that this view shows. A watch from its token sees every later change. */
  public Cut cut() {
    return view.cut();
  }

  /** The value that {@code key} had at that moment. */
  public Optional<V> get(K key) {
    return getVersioned(key).map(Row::value);
  }

  /** The value with its version. */
  public Optional<Row<K, V>> getVersioned(K key) {
    ByteString row = layout.key(key);
    return waits.read(() -> view.getVersioned(row)).map(value -> new Row<>(layout, row, value));
  }

  /** The rows of {@code range}, as {@link BlockingStore#scan} streams them. */
  public Stream<Row<K, V>> scan(Range range) {
    return Pages.stream(layout, range, this::read);
  }

  /** The first page of {@code range}, as in {@link BlockingStore#page(Range, int)}. */
  public Page<K, V> page(Range range, int rows) {
    return Pages.page(layout, range, rows, Optional.empty(), this::read);
  }

  /** The page after {@code cursor}. A cursor holds no moment, so the store can continue it too. */
  public Page<K, V> page(Range range, int rows, String cursor) {
    return Pages.page(layout, range, rows, Pages.given(cursor), this::read);
  }

  /** Counts the keys of {@code range}. */
  public long count(Range range) {
    return waits.read(() -> view.count(layout.range(range)));
  }

  /** Releases the view, and waits for that unless the caller is the client's own thread. */
  @Override
  public void close() {
    CompletableFuture<Void> released = view.release();
    if (!waits.isOnLoop().getAsBoolean()) {
      Parking.awaitUninterruptibly(released);
      released.join();
    }
  }

  private ScanPage read(Range page) {
    return waits.read(() -> view.scan(page));
  }
}
