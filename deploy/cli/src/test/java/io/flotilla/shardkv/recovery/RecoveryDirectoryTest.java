package io.flotilla.shardkv.recovery;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.ShardEntry;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.deploy.backup.RecoveryDirectory;
import io.flotilla.deploy.command.Shell;
import io.flotilla.internal.v1.BackupRows;
import io.flotilla.internal.v1.MovedRow;
import io.flotilla.internal.v1.RecoveryPlan;
import io.flotilla.internal.v1.SavedLog;
import io.flotilla.internal.v1.SavedShard;
import io.flotilla.shardkv.group.KvCommandCodec;
import io.flotilla.shardkv.rules.command.Change;
import io.flotilla.shardkv.rules.command.KvCommand;
import io.flotilla.shardkv.rules.command.OpId;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RecoveryDirectoryTest {
  @Test
  void whatARecoveryHasNotKeptIsWrittenAsJsonLines(@TempDir Path temp) throws IOException {
    PrintStream out =
        new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8);
    RecoveryDirectory directory =
        new RecoveryDirectory(
            temp, new Shell(InputStream.nullInputStream(), out, out, Map.of(), false));
    KvCommand put =
        new KvCommand.Mutate(
            0, OpId.NONE, copyFromUtf8("c"), new Change.PutIfVersion(5, copyFromUtf8("logged")));
    ByteString position = ByteString.copyFrom(ByteBuffer.allocate(16).putLong(7).putLong(3).flip());

    try (SavedShards saved = SavedShards.open(directory)) {
      SavedShard.Builder other = SavedShard.newBuilder().setGid(1).setNode(2);
      other.setEnd(append(saved, copyFromUtf8("a"), copyFromUtf8("newer")));
      other.setDoubtfulEnd(append(saved, copyFromUtf8("b"), copyFromUtf8("before")));
      SavedLog.Builder log = SavedLog.newBuilder().setGid(1).setNode(2).setStart(saved.end());
      log.setEnd(append(saved, position, KvCommandCodec.encode(put)));
      directory.export(
          saved,
          RecoveryPlan.newBuilder().addOthers(other).addLogs(log).build(),
          new ShardMap(1, List.of(new ShardEntry(0, 0, 0)), new TreeMap<>()));
    }

    assertThat(temp.resolve("not-kept/copy-shard0-group1-node2.jsonl"))
        .hasContent("{\"key\":\"a\",\"value\":\"newer\"}");
    assertThat(temp.resolve("not-kept/before-shard0-group1-node2.jsonl"))
        .hasContent("{\"key\":\"b\",\"value\":\"before\"}");
    assertThat(Files.readString(temp.resolve("not-kept/log-group1-node2.jsonl")))
        .contains(
            "\"index\":7,\"term\":3",
            "{\"change\":\"PutIfVersion\",\"key\":\"c\",\"value\":\"logged\"}");
  }

  private static long append(SavedShards saved, ByteString key, ByteString value)
      throws IOException {
    saved.append(
        BackupRows.newBuilder().addRows(MovedRow.newBuilder().setKey(key).setValue(value)).build());
    return saved.end();
  }
}
