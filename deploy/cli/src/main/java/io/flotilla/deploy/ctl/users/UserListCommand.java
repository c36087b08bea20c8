package io.flotilla.deploy.ctl.users;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.ListingCommand;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.view.Table;
import io.flotilla.v1.Grant;
import io.flotilla.v1.UserList;
import io.flotilla.v1.UserRecord;
import io.flotilla.v1.UserToken;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/** The users, without secrets. */
@Command(name = "list", description = "List users with their grants and tokens.")
final class UserListCommand extends ListingCommand {
  UserListCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient client) throws IOException {
    List<UserRecord> users = await(client.admin().users()).getUsersList();
    print(table(users));
    users.stream()
        .filter(UserRecord::getBarsCertificates)
        .forEach(user ->
            shell()
                .say(
                    "user %s cannot log in with a certificate, because a removed user"
                        + " had this name",
                    user.getName()));
    if (users.isEmpty()) {
      shell().warn("there are no users, so every caller that a node accepts has full access");
    }
    return Exit.DONE;
  }

  @Command(name = "whoami", description = "Show your own user, grants, tokens and quota.")
  static final class WhoAmI extends ListingCommand {
    WhoAmI(Shell shell) {
      super(shell);
    }

    @Override
    protected int run(FlotillaClient client) throws IOException {
      UserList list = await(client.admin().selfWithUse());
      List<UserRecord> own = list.getUsersList();
      boolean hasQuota = own.stream().anyMatch(UserRecord::hasQuota);
      print(hasQuota ? QuotaCommand.addColumns(table(own), list) : table(own));
      if (own.isEmpty()) {
        shell().say("you have full access without a user");
      }
      return Exit.DONE;
    }
  }

  private static Table.ByColumn<UserRecord> table(List<UserRecord> users) {
    return Table.of(users)
        .column("name", UserRecord::getName)
        .column("grants", UserListCommand::grants)
        .column("password", UserRecord::hasPassword)
        .column(
            "tokens", user -> user.getTokensList().stream().map(UserListCommand::text).toList());
  }

  private static List<String> grants(UserRecord user) {
    Stream<String> backup = user.getMayBackUp() ? Stream.of("backup") : Stream.empty();
    return Stream.concat(user.getGrantsList().stream().map(UserListCommand::text), backup).toList();
  }

  static String text(UserToken token) {
    return token.getId() + " until " + Instant.ofEpochMilli(token.getExpiresMillis());
  }

  private static String text(Grant grant) {
    ByteString prefix = grant.getPrefix();
    boolean isPlain = prefix.isValidUtf8() && prefix.toStringUtf8().matches("[^\\p{C}'\\\\]*");
    return grant.getRole().name().toLowerCase(Locale.ROOT)
        + " '"
        + (isPlain ? prefix.toStringUtf8() : TextFormat.escapeBytes(prefix))
        + "'";
  }
}
