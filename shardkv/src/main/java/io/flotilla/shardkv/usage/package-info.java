/**
 * Counts keys and bytes by prefix, for {@code ctl usage}. It writes nothing, so it works on a full
 * disk. The store takes the samples.
 *
 * <pre>
 * UsageService  counts some shards of a local replica
 * UsageSurvey   asks one replica of each group
 * └ UsageReport the greatest prefixes, fitted to the exact totals of the shards
 * PrefixTally   adds up rows or responses, in bounded memory
 * </pre>
 */
package io.flotilla.shardkv.usage;
