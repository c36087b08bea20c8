/**
 * The keys as a command sees them. Nothing here calls the store: a run notes what it lacks, and its
 * commit reads that and runs it again.
 *
 * <p>A {@code Rule} is a command's function over {@code Rows}, and may be {@code Blocking}. {@code
 * RowWrites} turns the values and {@code Deadline}s that it leaves in the {@code WrittenKeys} into
 * writes. {@code WorkLimit} bounds each {@code Cost} of a run, and a {@code ScriptAttempt} notes
 * what its scripts have asked for.
 *
 * <p>A command gets an {@code OpenCollection} from its {@code OpenCollections}. {@code
 * LargeStrings} are stored as collections too. {@code PageUse} notes the pages that are not among
 * the {@code KnownPages}, which come from the store or the {@code PageCache}. A {@code PagePlan}
 * has the writes for each {@code HeadChange}.
 */
package io.flotilla.shardkv.redis.rows;
