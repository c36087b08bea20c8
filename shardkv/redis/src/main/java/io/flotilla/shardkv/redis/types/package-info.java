/**
 * The commands of hashes, sets, lists, sorted sets and streams. Each is a pure function over {@code
 * Rows}, and {@code TypeCommands} lists them.
 *
 * <p>{@code Names}, {@code Scores} and {@code Ranking} say how the elements lie in the paged maps.
 * {@code Contents} reads and writes a whole collection.
 *
 * <p>{@code Hashes}, {@code Sets}, {@code Lists}, {@code ListSearches} and {@code SortedSets} have
 * the simple commands. {@code ZaddCommand} is ZADD, and {@code ZrangeCommand} is ZRANGE, whose
 * {@code Bounds} become a {@code Span} of ranks. {@code Pops}, {@code Samples} and {@code Scans}
 * each serve several types, and a {@code BlockingPop} waits for one of these pops. {@code
 * SetCombinations} and {@code CombineCommand} make a {@code Combination} of several keys.
 *
 * <p>{@code StreamWrites}, {@code StreamReads} and {@code XreadCommand}, which is XREAD, work on an
 * {@code OpenStream}, whose entries lie in the order of their {@code EntryId}.
 */
package io.flotilla.shardkv.redis.types;
