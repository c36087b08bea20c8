/**
 * Coordinates a transaction: it locks the keys of other shards, and has the home shard decide.
 *
 * <pre>
 * TransactionRun       tries until there is an outcome
 * ├ ReadTry            one try to read without locks
 * ├ CommitTry          one try to prepare and decide
 * ├ Portions           divides the part of a shard among several calls
 * ├ Votes              puts the answers of the shards together
 * └ TransactionParts   divides the transaction among its shards
 * ExtendedValues       the limits of what its appends store, which leaders check
 * </pre>
 */
package io.flotilla.client.transaction;
