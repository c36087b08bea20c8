/**
 * Detects diverged replicas: continuously by their chains, and on request by a digest of all data.
 * {@code ChainWatch} collects a {@code ChainTable}, raises the alarms, and spreads the {@code
 * SuspectMoves}.
 */
package io.flotilla.shardkv.divergence;
