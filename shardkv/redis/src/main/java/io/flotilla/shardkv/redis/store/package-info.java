/**
 * How commands reach the store. {@code Store} is the node's client with a deadline, and {@code
 * WatchedKeys} asks it whether keys have changed.
 *
 * <p>{@code HeldValues} counts what a command has read against its connection's budget. {@code
 * DiskRoom} lets the commands that only move elements pass a full disk.
 */
package io.flotilla.shardkv.redis.store;
