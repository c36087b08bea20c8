package io.flotilla.deploy.ctl.users;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.Access;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.Secrets;
import io.flotilla.deploy.command.ClientCommand;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Converters;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.FlotillaCommand;
import io.flotilla.deploy.command.SecretInput;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.data.Arguments;
import io.flotilla.v1.Grant;
import io.flotilla.v1.PasswordHash;
import io.flotilla.v1.UserChange;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that change users. */
@Command(name = "user", description = "Manage users and their permissions (RBAC).")
public final class UserCommand extends FlotillaCommand {
  private static final String NEW_PASSWORD = "--new-password-file";

  UserCommand(Shell shell) {
    super(shell);
  }

  public static CommandLine line(Shell shell) {
    return new CommandLine(new UserCommand(shell))
        .addSubcommand(new Add(shell))
        .addSubcommand(new UserListCommand(shell))
        .addSubcommand(new UserListCommand.WhoAmI(shell))
        .addSubcommand(new Remove(shell))
        .addSubcommand(new GrantRole(shell))
        .addSubcommand(new Revoke(shell))
        .addSubcommand(new QuotaCommand(shell))
        .addSubcommand(new QuotaCommand.Listing(shell))
        .addSubcommand(new BackupRight(shell))
        .addSubcommand(new Password(shell))
        .addSubcommand(new Token(shell));
  }

  @Override
  public Integer call() {
    throw CommandFailure.usage("ctl user needs a command: see flotilla ctl user --help");
  }

  /** One change of one user. */
  abstract static class Change extends ClientCommand {
    @Parameters(index = "0", paramLabel = "NAME")
    String name = "";

    Change(Shell shell) {
      super(shell);
    }

    /** Fills in the change, and returns the line to print once it is made. */
    abstract String prepare(UserChange.Builder change);

    @Override
    protected int run(FlotillaClient client) {
      if (!Secrets.isName(name)) {
        throw CommandFailure.usage("%s", Secrets.NAME_RULE);
      }
      UserChange.Builder change = UserChange.newBuilder().setName(name);
      String result = prepare(change);
      await(client.admin().changeUser(change.build())).getWarningsList().forEach(shell()::warn);
      shell().out().println(result);
      return Exit.DONE;
    }
  }

  /** A change that may set a password. */
  abstract static class Hashing extends Change {
    @Option(
        names = "--rounds",
        paramLabel = "N",
        description = "Iterations of the password hash, from 210000 (default) to 2100000.")
    private int rounds = Secrets.ROUNDS_MIN;

    Hashing(Shell shell) {
      super(shell);
    }

    final PasswordHash hash(ByteString password) {
      return Secrets.hashPassword(password, rounds, new SecureRandom());
    }
  }

  @Command(
      name = "add",
      header = "Add a user.",
      description =
          "Add a user. A client certificate for user:NAME authenticates as this user."
              + " Adding the first user turns access control on.")
  static final class Add extends Hashing {
    @Option(
        names = "--admin",
        description = "Grant the admin role on all keys, which includes cluster administration.")
    private boolean isAdmin;

    @Option(
        names = "--allow-certificates",
        description =
            "If a removed user had this name: accept certificates, including that user's old ones.")
    private boolean allowsCertificates;

    @Option(
        names = NEW_PASSWORD,
        converter = SecretInput.Source.class,
        paramLabel = "FILE",
        description = "File with the user's password, or - for standard input.")
    private Optional<Path> file = Optional.empty();

    Add(Shell shell) {
      super(shell);
    }

    @Override
    String prepare(UserChange.Builder change) {
      UserChange.Add.Builder add = change.getAddBuilder().setAllowCertificates(allowsCertificates);
      if (isAdmin) {
        add.addGrantsBuilder().setRole(Grant.Role.ADMIN);
      }
      file.map(path -> SecretInput.readNew(shell(), NEW_PASSWORD, path))
          .ifPresent(password -> add.setPassword(hash(password)));
      return "added user " + name;
    }
  }

  @Command(
      name = "remove",
      header = "Remove a user.",
      description = "Remove a user. The user's open connections lose their permissions.")
  static final class Remove extends Change {
    Remove(Shell shell) {
      super(shell);
    }

    @Override
    String prepare(UserChange.Builder change) {
      change.setRemove(true);
      return "removed user " + name;
    }
  }

  @Command(
      name = "grant",
      header = "Grant a user a role on a key prefix.",
      description = "Set a user's role on the keys that start with PREFIX.")
  static final class GrantRole extends Change {
    @Parameters(
        index = "1",
        paramLabel = "read|write|admin",
        description = "Role; each includes the ones before it.")
    private Access.Role role = Access.Role.READ;

    @Parameters(index = "2", paramLabel = "PREFIX", description = "Key prefix, or '' for all keys.")
    private String prefix = "";

    GrantRole(Shell shell) {
      super(shell);
    }

    @Override
    String prepare(UserChange.Builder change) {
      if (prefix.endsWith("*")) {
        shell().warn("a prefix is not a pattern: this one matches only keys that contain the *");
      }
      change
          .getGrantBuilder()
          .setRole(Grant.Role.valueOf(role.name()))
          .setPrefix(Arguments.bytes(prefix));
      return "granted " + role.name().toLowerCase(Locale.ROOT) + " to " + name;
    }
  }

  @Command(name = "revoke", description = "Revoke a user's grant on exactly PREFIX.")
  static final class Revoke extends Change {
    @Parameters(index = "1", paramLabel = "PREFIX")
    private String prefix = "";

    Revoke(Shell shell) {
      super(shell);
    }

    @Override
    String prepare(UserChange.Builder change) {
      change.setRevoke(Arguments.bytes(prefix));
      return "revoked the grant of " + name;
    }
  }

  @Command(name = "backup-right", description = "Allow a user to back up all keys.")
  static final class BackupRight extends Change {
    @Option(names = "--remove", description = "Revoke the permission.")
    private boolean isRemoved;

    BackupRight(Shell shell) {
      super(shell);
    }

    @Override
    String prepare(UserChange.Builder change) {
      change.setMayBackUp(!isRemoved);
      return (isRemoved ? "removed the backup permission of " : "granted the backup permission to ")
          + name;
    }
  }

  @Command(
      name = "password",
      header = "Set or remove a user's password.",
      description =
          "Set or remove a user's password. Users who authenticate with a password can"
              + " change their own.")
  static final class Password extends Hashing {
    @Option(
        names = NEW_PASSWORD,
        converter = SecretInput.Source.class,
        paramLabel = "FILE",
        description = "File with the new password, or - for standard input (default: a prompt).")
    private Optional<Path> file = Optional.empty();

    @Option(
        names = "--remove",
        description = "Remove the password, which disables password authentication for the user.")
    private boolean isRemoved;

    Password(Shell shell) {
      super(shell);
    }

    @Override
    String prepare(UserChange.Builder change) {
      if (isRemoved && file.isPresent()) {
        throw CommandFailure.usage("give --remove or %s, not both", NEW_PASSWORD);
      }
      if (isRemoved) {
        change.setRemovePassword(true);
        return "removed the password of " + name;
      }
      ByteString password =
          file.map(path -> SecretInput.readNew(shell(), NEW_PASSWORD, path))
              .orElseGet(this::askTwice);
      change.setPassword(hash(password));
      return "set the password of " + name;
    }

    private ByteString askTwice() {
      ByteString first = SecretInput.ask(shell(), "New password of " + name, NEW_PASSWORD);
      if (!first.equals(SecretInput.ask(shell(), "Repeat it", NEW_PASSWORD))) {
        throw CommandFailure.usage("the passwords differ; nothing was changed");
      }
      return first;
    }
  }

  @Command(
      name = "token",
      header = "Issue or revoke a user's token.",
      description =
          "Issue and print a new token for a user, or revoke a token. A token is shown only once.")
  static final class Token extends Change {
    @Option(
        names = "--ttl",
        converter = Converters.Span.class,
        paramLabel = "DURATION",
        description = "Validity of the token (default: 24h).")
    private Duration lifetime = Duration.ofDays(1);

    @Option(
        names = "--revoke",
        paramLabel = "ID",
        description = "Revoke the token with this id, as shown by 'ctl user list'.")
    private Optional<String> revoked = Optional.empty();

    Token(Shell shell) {
      super(shell);
    }

    @Override
    String prepare(UserChange.Builder change) {
      if (revoked.isPresent()) {
        // A token given here by mistake must not reach the controller's log.
        change.setRevokeToken(
            revoked
                .filter(id -> id.matches("[0-9a-f]{8}"))
                .orElseThrow(() ->
                    CommandFailure.usage(
                        "--revoke takes an id of 8 hex digits from 'ctl user list'")));
        return "revoked the token of " + name;
      }
      if (lifetime.toSeconds() < 1) {
        throw CommandFailure.usage("--ttl must be at least 1s");
      }
      String token = Secrets.newToken(new SecureRandom());
      change.setToken(Secrets.describe(token, Instant.now(), lifetime));
      return token;
    }
  }
}
