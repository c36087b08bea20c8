package io.flotilla.shardkv.recovery;

import io.flotilla.client.ClientSeams;
import io.flotilla.client.FlotillaClient;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * What a recovery needs of the world.
 *
 * @param client asks the controller
 * @param network reaches single nodes
 * @param waiter returns when a future is done; a process blocks, a simulation runs until then
 */
public record RecoverySeams(
    FlotillaClient client, ClientSeams network, Consumer<CompletableFuture<?>> waiter) {}
