/**
 * Two implementations of {@link io.flotilla.client.KeyValueStore} for the tests of applications.
 *
 * <p>{@link io.flotilla.testkit.FlotillaCluster} runs the real servers that the embedded node's jar
 * carries. {@code IsolatedServers} calls them.
 *
 * <p>{@link io.flotilla.testkit.FakeFlotilla} keeps its state in {@code FakeRows} and {@code
 * FakeExpiry}, and that of each client in a {@code FakeConnection}. The other {@code Fake} classes
 * each implement one kind of call.
 */
package io.flotilla.testkit;
