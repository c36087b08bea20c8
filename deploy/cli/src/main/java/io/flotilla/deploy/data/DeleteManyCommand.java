package io.flotilla.deploy.data;

import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.command.DataCommand;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Removes several keys. */
@Command(
    name = "delete-many",
    header = "Delete several keys, not atomically.",
    description =
        "Delete the given keys, and print how many of them existed. The deletes are not atomic.")
public final class DeleteManyCommand extends DataCommand {
  @Parameters(arity = "1..*", paramLabel = "KEY")
  private List<String> keys = new ArrayList<>();

  public DeleteManyCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient client) {
    List<ByteString> names = keys.stream().map(Arguments::key).distinct().toList();
    int count = Collections.frequency(ManyWrites.run(names, "deleted", client::delete), true);
    shell().out().println(count);
    if (count == 0) {
      Arguments.warnOfPattern(String.join(" ", keys), shell());
    }
    return Exit.DONE;
  }
}
