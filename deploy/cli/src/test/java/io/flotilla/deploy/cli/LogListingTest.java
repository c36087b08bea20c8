package io.flotilla.deploy.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.raft.Entry;
import io.flotilla.raft.GroupId;
import io.flotilla.raft.wal.WalDump;
import io.flotilla.raft.wal.WalRecord;
import io.flotilla.shardctrler.command.CtrlCommand;
import io.flotilla.shardctrler.state.CommandCodec;
import io.flotilla.shardkv.group.KvCommandCodec;
import io.flotilla.shardkv.rules.command.Branch;
import io.flotilla.shardkv.rules.command.Change;
import io.flotilla.shardkv.rules.command.KvCommand;
import io.flotilla.shardkv.rules.command.OpId;
import io.flotilla.shardkv.rules.command.Part;
import io.flotilla.shardkv.rules.state.TimeBounds;
import io.flotilla.v1.UserChange;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LogListingTest {
  @Test
  void commandsShowTheirKeysAndNoValues() {
    Part.Key key = new Part.Key(0, ByteString.copyFromUtf8("name"));
    Change put = new Change.Put(ByteString.copyFromUtf8("secret"));
    Part part = new Part(List.of(), List.of(new Part.Write(key, put)), List.of(), List.of());

    assertThat(
            List.of(
                new KvCommand.Mutate(0, OpId.NONE, key.bytes(), put),
                new KvCommand.Prepare(0, 1, OpId.NONE, 1, part),
                new KvCommand.Decide(0, OpId.NONE, part, List.of(), Branch.THEN, List.of(), true)))
        .map(command -> listing(new KvCommand.Dated(TimeBounds.UNKNOWN, command)))
        .allSatisfy(
            text -> assertThat(text).contains("\"name\"").doesNotContain("secret", "ByteString"));
  }

  @Test
  void changeOfAUserShowsNoHash() {
    UserChange.Builder change = UserChange.newBuilder().setName("ada");
    change.getPasswordBuilder().setHash(ByteString.copyFromUtf8("secret"));

    assertThat(listing(0, CommandCodec.encode(new CtrlCommand.ChangeUser(change.build(), true))))
        .contains("ChangeUser PASSWORD \"ada\"")
        .doesNotContain("secret");
  }

  private static String listing(KvCommand command) {
    return listing(1, KvCommandCodec.encode(command));
  }

  private static String listing(int gid, ByteString command) {
    Entry entry = new Entry(1, 1, Entry.Kind.COMMAND, command);
    WalRecord record = new WalRecord.Entries(new GroupId(gid, 1), List.of(entry));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    new LogListing(new PrintStream(out, true, UTF_8), -1, false)
        .accept(
            new WalDump.Batch(
                "file", 0, 1, 1, 0, 0, true, List.of(new WalDump.Item(1, false, record))));
    return out.toString(UTF_8);
  }
}
