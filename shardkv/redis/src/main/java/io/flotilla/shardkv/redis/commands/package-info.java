/**
 * The commands that use keys. Each is a pure function from {@code Rows} to a reply.
 *
 * <p>{@code CommandTable} lists these functions, which are in {@code Strings}, {@code SetCommand},
 * {@code Counters}, {@code Bits}, {@code BitFields}, {@code CommonSubsequence}, {@code Expiries},
 * {@code Dumps}, {@code Keys} and {@code Publish}. Those of collections are in the package {@code
 * types}. A script is one more such function, {@code Eval}, which calls the others and the {@code
 * ListingRules}.
 *
 * <p>A new command needs its function and one line in the table. It then also works in MULTI, in
 * scripts and at the leader of a hot key. Tests run it on a {@code MemoryPort}.
 */
package io.flotilla.shardkv.redis.commands;
