package io.flotilla.shardkv.recovery;

import io.flotilla.client.FlotillaClient;
import io.flotilla.client.host.ClientSeams;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The external dependencies of a recovery.
 *
 * @param client calls the controller
 * @param network reaches single nodes
 * @param waiter returns when a future is done; a process blocks, a simulation runs until then
 */
public record RecoverySeams(
    FlotillaClient client, ClientSeams network, Consumer<CompletableFuture<?>> waiter) {}
