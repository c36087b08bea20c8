package io.flotilla.deploy.data;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyLimits;
import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.DataCommand;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Sets several keys. */
@Command(
    name = "put-many",
    header = "Set several keys, not atomically.",
    description = "Set each KEY to its VALUE. The writes are not atomic.")
public final class PutManyCommand extends DataCommand {
  @Parameters(arity = "1..*", paramLabel = "KEY VALUE")
  private List<String> pairs = new ArrayList<>();

  public PutManyCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient client) {
    if (pairs.size() % 2 != 0) {
      throw CommandFailure.usage("the last key has no value; nothing was changed");
    }
    Map<ByteString, ByteString> rows = new LinkedHashMap<>();
    for (int i = 0; i < pairs.size(); i += 2) {
      rows.put(Arguments.key(pairs.get(i)), Arguments.bytes(pairs.get(i + 1)));
    }
    if (rows.values().stream().anyMatch(value -> value.size() > KeyLimits.VALUE_BYTES_MAX)) {
      throw CommandFailure.usage(
          "a value has at most %d bytes; nothing was changed", KeyLimits.VALUE_BYTES_MAX);
    }
    FlotillaClient paced = client.withWindow(ManyWrites.WINDOW);
    ManyWrites.run(
        rows.keySet(), "set", key -> paced.put(key, Objects.requireNonNull(rows.get(key))));
    return Exit.DONE;
  }
}
