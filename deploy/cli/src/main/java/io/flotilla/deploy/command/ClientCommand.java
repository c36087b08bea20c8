package io.flotilla.deploy.command;

import io.flotilla.client.FlotillaClient;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A command that talks to a cluster as any client does. */
public abstract class ClientCommand extends EndpointsCommand {
  /** The client ends its calls itself; waiting longer than that would hide a defect. */
  private static final long GRACE_SECONDS = 5;

  private Optional<FlotillaClient> shared = Optional.empty();

  protected ClientCommand(Shell shell) {
    super(shell);
  }

  /** Makes this command use {@code client}, and leave it open. */
  public final void share(FlotillaClient client) {
    shared = Optional.of(client);
  }

  /** Whether this command runs inside another one, which then handles the signals. */
  protected final boolean isShared() {
    return shared.isPresent();
  }

  /** Opens a client that stays at its cluster. */
  protected FlotillaClient connect() {
    return FlotillaClient.connect(config());
  }

  /** Does the work; the exit code is one of {@link Exit}. */
  protected abstract int run(FlotillaClient client) throws IOException;

  @Override
  public final Integer call() throws IOException {
    if (shared.isPresent()) {
      return run(shared.get());
    }
    try (FlotillaClient client = connect()) {
      return run(client);
    }
  }

  /** The result of a call of the client, or its failure, thrown. */
  protected final <T> T await(CompletableFuture<T> call) {
    return Await.answer(call, timeout().toSeconds() + GRACE_SECONDS);
  }
}
