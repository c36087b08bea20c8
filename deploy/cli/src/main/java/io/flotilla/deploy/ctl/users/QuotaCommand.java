package io.flotilla.deploy.ctl.users;

import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.command.Await;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Converters;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.ListingCommand;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.view.Table;
import io.flotilla.v1.QuotaUse;
import io.flotilla.v1.UserChange;
import io.flotilla.v1.UserList;
import io.flotilla.v1.UserRecord;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Sets the quota of a user, and shows how much of it is used. */
@Command(
    name = "quota",
    header = "Set a user's storage and request quotas.",
    description =
        "Set a user's storage and request quotas. A quota that you omit stays unchanged,"
            + " and 0 removes a quota.")
final class QuotaCommand extends UserCommand.Change {
  private static final long LOOK_MILLIS = 250;
  private static final int LOOKS_MAX = 24;

  @Option(
      names = "--bytes",
      converter = Converters.Bytes.class,
      paramLabel = "SIZE",
      description =
          "Limit on the size of all keys and values under the prefixes that the user can write.")
  private Optional<Long> bytes = Optional.empty();

  @Option(
      names = "--requests",
      paramLabel = "N",
      description = "Limit on requests/s, summed over all nodes.")
  private Optional<Integer> requests = Optional.empty();

  private enum State {
    OK,
    COUNTING,
    ABOVE
  }

  QuotaCommand(Shell shell) {
    super(shell);
  }

  @Override
  String prepare(UserChange.Builder change) {
    if (bytes.isEmpty() && requests.isEmpty()) {
      throw CommandFailure.usage("give --bytes or --requests; 'ctl user quotas' shows the quotas");
    }
    if (requests.orElse(0) < 0) {
      throw CommandFailure.usage("--requests must be 0 or more");
    }
    bytes.ifPresent(change.getQuotaBuilder()::setBytes);
    requests.ifPresent(change.getQuotaBuilder()::setRequestsPerSecond);
    return "changed the quota of " + name;
  }

  /** Waits a few seconds for the count, so that a quota below the stored bytes is no surprise. */
  @Override
  protected int run(FlotillaClient client) {
    int exit = super.run(client);
    for (int look = 0; look < LOOKS_MAX; look++) {
      UserList list = await(client.admin().users());
      for (UserRecord user : list.getUsersList()) {
        if (user.getName().equals(name) && !(user.hasQuota() && useOf(user, list).getCounting())) {
          if (stateOf(user, list) == State.ABOVE) {
            shell()
                .warn(
                    name
                        + " stores about "
                        + useOf(user, list).getBytes()
                        + " bytes, which is above its quota; it can read and delete, but add no data");
          }
          return exit;
        }
      }
      Await.pause(LOOK_MILLIS);
    }
    shell().say("its bytes are still being counted; see 'ctl user quotas'");
    return exit;
  }

  @Command(name = "quotas", description = "List quotas and their usage; 0 means no limit.")
  static final class Listing extends ListingCommand {
    Listing(Shell shell) {
      super(shell);
    }

    @Override
    protected int run(FlotillaClient client) throws IOException {
      UserList list = await(client.admin().users());
      List<UserRecord> users = list.getUsersList().stream().filter(UserRecord::hasQuota).toList();
      print(addColumns(Table.of(users).column("name", UserRecord::getName), list));
      return Exit.DONE;
    }
  }

  /** Adds each user's limits, and what it uses of them. */
  static Table addColumns(Table.ByColumn<UserRecord> table, UserList list) {
    return table
        .column("bytes", user -> useOf(user, list).getBytes())
        .column("bytes_max", user -> user.getQuota().getBytes())
        .column("requests", user -> useOf(user, list).getRequestsPerSecond())
        .column("requests_max", user -> user.getQuota().getRequestsPerSecond())
        .column("state", user -> stateOf(user, list).name().toLowerCase(Locale.ROOT));
  }

  private static State stateOf(UserRecord user, UserList list) {
    QuotaUse use = useOf(user, list);
    if (user.getQuota().hasBytes() && use.getBytes() > user.getQuota().getBytes()) {
      return State.ABOVE;
    }
    return use.getCounting() ? State.COUNTING : State.OK;
  }

  private static QuotaUse useOf(UserRecord user, UserList list) {
    return list.getUsesOrDefault(user.getNumber(), QuotaUse.newBuilder().setCounting(true).build());
  }
}
