/**
 * Finds broken Redis collections, for everything that checks, copies or imports one.
 *
 * <p>{@code PageWalk} follows the {@code PageLinks} of their rows, {@code LiveCollections} gives it
 * those of a cluster, and {@code BrokenCollections} words the result.
 */
package io.flotilla.copies.collections;
