package io.flotilla.deploy.ctl.placement;

import com.google.common.collect.Maps;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyLimits;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.base.text.KeyText;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.blocking.Tuple;
import io.flotilla.deploy.command.ByteEscapes;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.ListingCommand;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.data.Arguments;
import io.flotilla.deploy.view.Table;
import io.flotilla.v1.GroupStatusMessage;
import io.flotilla.v1.StatusResponse;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Leads from keys to their shards, groups and nodes. */
@Command(
    name = "locate",
    header = "Show the shard, group and nodes of a key.",
    description = {
      "Show which shard, group and nodes hold KEY. The key does not have to exist, and can"
          + " be just a {tag}.",
      "",
      "The leader is shown as 0 if none responds. The target differs from the group while"
          + " the shard is moving."
    })
public final class LocateCommand extends ListingCommand {
  private static final Pattern TUPLE_TAG = Pattern.compile("(?s)Tuple\\.tag\\((.+)\\)");

  @Parameters(
      paramLabel = "KEY",
      arity = "1..*",
      description =
          "A key, a {tag}, or the tag of a tuple, as in 'Tuple.tag(\"acme\")' or 'Tuple.tag(42)'.")
  private List<String> keys = List.of();

  public LocateCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient client) throws IOException {
    List<ByteString> wanted = keys.stream().map(this::keyOf).toList();
    if (!wanted.stream().allMatch(KeyLimits::isKey)) {
      throw CommandFailure.usage("a key has 1 to %d bytes", KeyLimits.KEY_BYTES_MAX);
    }
    StatusResponse status = awaitController(client.admin().status());
    ShardMap map = awaitController(client.admin().query(-1));
    var groups = Maps.uniqueIndex(status.getGroupsList(), GroupStatusMessage::getGid);
    Table table = new Table("slot", "shard", "group", "target", "leader", "nodes", "key");
    for (ByteString key : wanted) {
      int shard = map.shardOf(key);
      int gid = map.shard(shard).owner();
      GroupStatusMessage group =
          Objects.requireNonNullElse(groups.get(gid), GroupStatusMessage.getDefaultInstance());
      table.row(
          KeySlot.slot(key),
          shard,
          gid,
          map.shard(shard).target(),
          group.getLeader(),
          group.getNodesList(),
          KeyText.of(key));
    }
    table.explainTags(wanted);
    print(table);
    return Exit.DONE;
  }

  private ByteString keyOf(String typed) {
    Matcher tag = TUPLE_TAG.matcher(typed);
    if (!tag.matches() && typed.startsWith("Tuple.")) {
      shell()
          .warn(
              KeyText.quoted(bytesOf(typed))
                  + " is taken as a literal key; only Tuple.tag(VALUE) is understood");
    }
    return tag.matches() ? Tuple.of(Tuple.tag(valueOf(tag.group(1)))).bytes() : bytesOf(typed);
  }

  /** Reads what {@code TupleTagText} writes. A shell may have removed the quotes of a text. */
  private static Object valueOf(String typed) {
    Long number = Longs.tryParse(typed.replaceFirst("L$", ""));
    if (number != null) {
      return number;
    } else if (typed.matches("0x(\\p{XDigit}{2})*+")) {
      return ByteString.fromHex(typed.substring(2));
    } else if (typed.matches("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}")) {
      return UUID.fromString(typed);
    }
    return ByteEscapes.unescaped(bytesOf(typed.replaceFirst("(?s)^\"(.*)\"$", "$1")))
        .filter(ByteString::isValidUtf8)
        .orElseThrow(() ->
            CommandFailure.usage("the text of a tag must be UTF-8; write \\\\ for a backslash"))
        .toStringUtf8();
  }

  private static ByteString bytesOf(String typed) {
    return Arguments.bytes(typed);
  }
}
