/**
 * Flotilla in plain code, without futures. Start here.
 *
 * <pre>{@code
 * try (FlotillaClient client = FlotillaClient.connect("127.0.0.1:7101", "127.0.0.1:7102")) {
 *   BlockingStore<String, String> store = client.blocking();
 *   store.put("cart/ada", "2 mugs", PutOptions.ttl(Duration.ofMinutes(30)));
 *   store.scan(Range.prefix("cart/")).forEach(row -> System.out.println(row.value()));
 * }
 * }</pre>
 *
 * <p>A {@link BlockingStore} has every call. A failed call throws a {@link
 * io.flotilla.client.FlotillaException}, which says whether a retry is safe.
 *
 * <h2>Use your own types</h2>
 *
 * <p>{@link BlockingStore#typed} puts a key prefix and a {@link Codec} for keys and for values over
 * the same calls. There are codecs for text, numbers, bytes and {@link Tuple}s, and {@link
 * Codec#of} makes one of your JSON mapper.
 *
 * <pre>{@code
 * BlockingStore<String, Long> stock = store.typed("stock/", Codec.TEXT, Codec.LONG);
 * }</pre>
 *
 * <p>{@link Bounds} makes a range of such keys. A {@link Page} has some of its rows, and a cursor
 * with which any process can read on.
 *
 * <h2>Change several keys at once</h2>
 *
 * <p>A transaction is a lambda that reads, decides and writes through a {@link Tx}. It runs on your
 * thread, and runs again if a key that it read has changed.
 *
 * <pre>{@code
 * boolean sold = store.atomically(tx -> {
 *   long left = tx.on(stock).get("mug").orElse(0L);
 *   if (left > 0) {
 *     tx.on(stock).put("mug", left - 1);
 *     tx.put("order/1", "a mug for Ada");
 *   }
 *   return left > 0;
 * });
 * }</pre>
 *
 * <p>A transaction inside another joins it. A method that takes a {@link Keyspace} accepts both a
 * store and a {@link Tx}.
 *
 * <h2>Find rows by another field</h2>
 *
 * <p>{@link BlockingStore#table} opens a {@link Table}, which keeps each {@link Index} in step with
 * its rows.
 *
 * <h2>Follow changes</h2>
 *
 * <p>Poll a {@link BlockingWatch} for each {@link Change}, or give it a listener. {@link
 * CachedKeys} holds a whole prefix in memory and keeps it fresh.
 *
 * <h2>Take turns</h2>
 *
 * <pre>{@code
 * try (HeldLock lock = store.lock("report")) {
 *   store.runAtomically(tx -> { tx.fence(lock); tx.put("report/today", "done"); });
 * }
 * }</pre>
 *
 * <p>A {@link FencedLock} is the same lock for code that expects the JDK's interface.
 */
package io.flotilla.client.blocking;
