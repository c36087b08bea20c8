package io.flotilla.deploy.data;

import io.flotilla.client.FlotillaClient;
import io.flotilla.client.Lease;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Converters;
import io.flotilla.deploy.command.DataCommand;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.FlotillaCommand;
import io.flotilla.deploy.command.Shell;
import io.flotilla.v1.LeaseRequest;
import io.flotilla.v1.LeaseResponse;
import io.flotilla.v1.Operation;
import io.flotilla.v1.Outcome;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Grants, keeps and revokes leases. A lease is written as {@code ID@KEY}. */
@Command(
    name = "lease",
    header = "Manage leases, which let keys expire together.",
    description =
        "Grant, renew or revoke a lease. The keys attached to a lease are deleted when it"
            + " expires or is revoked.")
public final class LeaseCommand extends FlotillaCommand {
  static final Pattern NAME = Pattern.compile("([0-9]{1,18})@(.+)", Pattern.DOTALL);

  private LeaseCommand(Shell shell) {
    super(shell);
  }

  /** Builds the command with its subcommands. */
  public static CommandLine line(Shell shell) {
    return new CommandLine(new LeaseCommand(shell))
        .addSubcommand(new Grant(shell))
        .addSubcommand(new KeepAlive(shell))
        .addSubcommand(new Revoke(shell));
  }

  @Override
  public Integer call() {
    throw CommandFailure.usage("lease needs a command: grant, keep-alive or revoke");
  }

  static Lease parse(String name) {
    Matcher parts = NAME.matcher(name);
    if (!parts.matches()) {
      throw CommandFailure.usage("'%s' is not a lease: 'lease grant' prints one as ID@KEY", name);
    }
    return new Lease(Arguments.key(parts.group(2)), Long.parseLong(parts.group(1)));
  }

  private static void requireAlive(boolean isAlive) {
    if (!isAlive) {
      throw CommandFailure.of(Exit.NO, "the lease has expired or was revoked");
    }
  }

  @Command(
      name = "grant",
      header = "Grant a lease.",
      description =
          "Grant and print a new lease, which can be attached to KEY and to keys with the"
              + " same {tag}.")
  private static final class Grant extends DataCommand {
    @Parameters(paramLabel = "KEY")
    private String key = "";

    @Option(
        names = "--ttl",
        required = true,
        paramLabel = "TIME",
        converter = Converters.Span.class,
        description = "Time after which the lease expires unless it is renewed.")
    private Duration ttl = Duration.ZERO;

    Grant(Shell shell) {
      super(shell);
    }

    @Override
    protected int run(FlotillaClient client) throws IOException {
      Lease lease = await(client.grantLease(Arguments.key(key), ttl));
      shell().out().print(lease.id() + "@");
      lease.key().writeTo(shell().out());
      shell().out().print('\n');
      return Exit.DONE;
    }
  }

  @Command(
      name = "keep-alive",
      header = "Renew a lease.",
      description =
          "Reset the TTL of LEASE. The exit code is 1 if the lease has expired or was revoked.")
  private static final class KeepAlive extends DataCommand {
    @Parameters(paramLabel = "LEASE")
    private String name = "";

    @Option(
        names = "--every",
        paramLabel = "TIME",
        converter = Converters.Span.class,
        description =
            "Keep renewing at this interval. Exit with 4 if no renewal succeeds within the"
                + " lease's TTL.")
    private Optional<Duration> every = Optional.empty();

    KeepAlive(Shell shell) {
      super(shell);
    }

    @Override
    protected int run(FlotillaClient client) {
      if (every.filter(pause -> pause.toMillis() < 1).isPresent()) {
        throw CommandFailure.usage("--every must be at least 1ms");
      }
      Lease lease = parse(name);
      requireAlive(
          every.isPresent()
              ? LeaseKeepAlive.repeat(
                  left -> renew(client, lease, left),
                  every.get(),
                  KeepAlive::pause,
                  System::nanoTime,
                  shell())
              : await(client.keepAlive(lease)));
      return Exit.DONE;
    }

    private CompletableFuture<LeaseResponse> renew(
        FlotillaClient client, Lease lease, Optional<Duration> left) {
      LeaseRequest request =
          LeaseRequest.newBuilder().setKey(lease.key()).setKeepAlive(lease.id()).build();
      return client
          .withDeadline(left.filter(time -> time.compareTo(timeout()) < 0).orElse(timeout()))
          .call(lease.key(), () -> Operation.newBuilder().setLease(request), Outcome::getLease);
    }

    private static boolean pause(Duration time) {
      LockSupport.parkNanos(time.toNanos());
      return !Thread.currentThread().isInterrupted();
    }
  }

  @Command(
      name = "revoke",
      header = "Revoke a lease and delete its keys.",
      description =
          "Revoke LEASE and delete its keys. The exit code is 1 if the lease has already"
              + " expired or was revoked.")
  private static final class Revoke extends DataCommand {
    @Parameters(paramLabel = "LEASE")
    private String name = "";

    Revoke(Shell shell) {
      super(shell);
    }

    @Override
    protected int run(FlotillaClient client) {
      requireAlive(await(client.revoke(parse(name))));
      return Exit.DONE;
    }
  }
}
