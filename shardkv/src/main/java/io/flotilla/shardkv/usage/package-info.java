/**
 * Counts keys and bytes by prefix, for {@code ctl usage} and for quotas. It writes nothing, so it
 * works on a full disk. The store takes the samples.
 *
 * <pre>
 * UsageService  counts some shards of a local replica
 * UsageSurvey   asks one replica of each group
 * └ UsageReport the greatest prefixes, fitted to the exact totals of the shards
 * PrefixTally   adds up rows or responses, in bounded memory
 * StoredBytes   the bytes below the prefixes of users with quotas, in the groups led here
 * └ GroupBytes  counts one replica once, and then follows its changes
 *   └ PrefixBytes  holds the counts of one prefix, and says when to repeat one
 * </pre>
 */
package io.flotilla.shardkv.usage;
