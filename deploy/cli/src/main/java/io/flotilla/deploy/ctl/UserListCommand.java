package io.flotilla.deploy.ctl;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.view.Table;
import io.flotilla.v1.Grant;
import io.flotilla.v1.UserRecord;
import io.flotilla.v1.UserToken;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/** The users, without secrets. */
@Command(name = "list", description = "The users with their grants and tokens.")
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
        .forEach(
            user ->
                shell()
                    .say(
                        "user %s takes no certificate, because a removed user had this name",
                        user.getName()));
    if (users.isEmpty()) {
      shell().warn("there are no users, so every caller that a node accepts has full access");
    }
    return Exit.DONE;
  }

  @Command(name = "whoami", description = "Your own user, with its grants and tokens.")
  static final class WhoAmI extends ListingCommand {
    WhoAmI(Shell shell) {
      super(shell);
    }

    @Override
    protected int run(FlotillaClient client) throws IOException {
      List<UserRecord> own = await(client.admin().self()).stream().toList();
      print(table(own));
      if (own.isEmpty()) {
        shell().say("you have full access without a user");
      }
      return Exit.DONE;
    }
  }

  private static Table table(List<UserRecord> users) {
    Table table = new Table("name", "grants", "password", "tokens");
    for (UserRecord user : users) {
      Stream<String> backup = user.getMayBackUp() ? Stream.of("backup") : Stream.empty();
      table.row(
          user.getName(),
          Stream.concat(user.getGrantsList().stream().map(UserListCommand::text), backup).toList(),
          user.hasPassword(),
          user.getTokensList().stream().map(UserListCommand::text).toList());
    }
    return table;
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
