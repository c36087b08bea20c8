package io.flotilla.deploy.data;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.ByteString;
import io.flotilla.base.shard.GroupMembers;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.client.BackupPage;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.GroupBackup;
import io.flotilla.deploy.shell.Await;
import io.flotilla.deploy.shell.CommandFailure;
import io.flotilla.deploy.view.MapJson;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Copies every shard once, from a group that served it when its state was written out. A shard that
 * neither group of its move serves at that moment is copied in a later round. One thread.
 */
final class Backup {
  static final String ABOUT = "backup.json";

  /** The field of {@link #ABOUT} that lists the shards missing from a partial backup. */
  static final String WITHOUT = "without";

  /** The size at which a new file is started. */
  private static final long FILE_BYTES = 64L << 20;

  private final FlotillaClient client;
  private final Path directory;
  private final Watcher watcher;
  private final Checksums checksums = new Checksums();
  private final List<Taken> taken = new ArrayList<>();
  private final List<String> failures = new ArrayList<>();
  private int files;

  /** Receives progress. */
  interface Watcher {
    void at(long rows, int shards);
  }

  /** The data copied from one group at one log position. */
  private record Taken(
      int gid, long term, long index, List<Integer> shards, long rows, List<String> files) {}

  Backup(FlotillaClient client, Path directory, Watcher watcher) {
    this.client = client;
    this.directory = directory;
    this.watcher = watcher;
  }

  /** Rows copied so far. */
  long rows() {
    return taken.stream().mapToLong(Taken::rows).sum();
  }

  /** The failures of the last round. */
  List<String> failures() {
    return List.copyOf(failures);
  }

  private int shards() {
    return taken.stream().mapToInt(one -> one.shards().size()).sum();
  }

  /** Copies the available shards of {@code missing} and returns them. */
  Set<Integer> round(ShardMap map, Set<Integer> missing) throws IOException {
    failures.clear();
    TreeSet<Integer> found = new TreeSet<>();
    for (GroupMembers group : map.groups().values()) {
      boolean isOwner = missing.stream().anyMatch(shard -> map.shard(shard).owner() == group.gid());
      if (isOwner) {
        TreeSet<Integer> wanted = new TreeSet<>(missing);
        // A group that returns during its recovery still holds shards that it no longer owns.
        wanted.removeIf(shard -> map.shard(shard).owner() != group.gid());
        try {
          found.addAll(take(group, Await.end(client.replicas().openBackup(group)), wanted));
        } catch (FlotillaException lost) {
          // The group or the node with its backup is gone. The next round retries.
          failures.add(CommandFailure.reasonOf(lost));
        }
      }
    }
    return found;
  }

  /**
   * Writes the metadata and checksums, which completes the backup.
   *
   * @param without shards that hold records and were not copied
   */
  void seal(String cluster, ShardMap map, Set<Integer> without) throws IOException {
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    try (JsonGenerator json = new JsonFactory().createGenerator(text)) {
      json.useDefaultPrettyPrinter();
      json.writeStartObject();
      json.writeStringField("cluster", cluster);
      writeShards(json, WITHOUT, without);
      json.writeArrayFieldStart("taken");
      for (Taken one : taken) {
        json.writeStartObject();
        json.writeNumberField("group", one.gid());
        json.writeNumberField("term", one.term());
        json.writeNumberField("index", one.index());
        json.writeNumberField("rows", one.rows());
        writeShards(json, "shards", one.shards());
        json.writeFieldName("files");
        json.writeArray(one.files().toArray(new String[0]), 0, one.files().size());
        json.writeEndObject();
      }
      json.writeEndArray();
      json.writeFieldName("map");
      MapJson.write(json, map);
      json.writeEndObject();
    }
    checksums.write(directory, ABOUT, text.toByteArray());
    checksums.write(directory);
  }

  private static void writeShards(JsonGenerator json, String name, Collection<Integer> shards)
      throws IOException {
    json.writeFieldName(name);
    json.writeArray(shards.stream().mapToInt(Integer::intValue).toArray(), 0, shards.size());
  }

  /** Copies all shards of {@code wanted} that the group serves. A failure leaves no files. */
  private Set<Integer> take(GroupMembers group, GroupBackup source, Set<Integer> wanted)
      throws IOException {
    wanted.retainAll(source.rows().keySet());
    Part part = begin();
    try {
      for (int shard : wanted) {
        read(source, shard, part);
        part.shards++;
      }
    } catch (FlotillaException lost) {
      part.delete();
      throw lost;
    } finally {
      Await.end(client.replicas().closeBackup(source).exceptionally(gone -> false));
    }
    add(part, group.gid(), source.term(), source.index(), wanted);
    return wanted;
  }

  /** Begins the files of one group. */
  Part begin() {
    return new Part();
  }

  /** Ends the files of one group, and makes them a part of the backup. */
  void add(Part part, int gid, long term, long index, Collection<Integer> shards)
      throws IOException {
    part.end();
    taken.add(
        new Taken(
            gid,
            term,
            index,
            List.copyOf(shards),
            part.rows,
            List.copyOf(part.checksums.keySet())));
    part.checksums.forEach(checksums::add);
  }

  private void read(GroupBackup source, int shard, Part part) throws IOException {
    CompletableFuture<BackupPage> next = client.replicas().page(source, shard, ByteString.EMPTY);
    boolean isMore = true;
    while (isMore) {
      BackupPage page = Await.end(next);
      isMore = page.hasMore();
      if (isMore) {
        // Fetch the next page while this one is written.
        ByteString last = page.rows().get(page.rows().size() - 1).key();
        next = client.replicas().page(source, shard, last);
      }
      part.write(page.rows());
    }
  }

  /** The files of one group. */
  final class Part {
    private final TreeMap<String, byte[]> checksums = new TreeMap<>();
    private Optional<BackupFile> open = Optional.empty();
    private String name = "";
    private long rows;
    private int shards;

    void write(List<BackupPage.Row> page) throws IOException {
      if (open.isEmpty()) {
        name = String.format(Locale.ROOT, "records-%05d.jsonl", ++files);
        open = Optional.of(new BackupFile(directory.resolve(name)));
      }
      for (BackupPage.Row row : page) {
        open.get().write(row.key(), row.value());
      }
      rows += page.size();
      watcher.at(rows() + rows, shards() + shards);
      if (open.get().bytes() >= FILE_BYTES) {
        end();
      }
    }

    void end() throws IOException {
      if (open.isPresent()) {
        try (BackupFile file = open.get()) {
          checksums.put(name, file.finish());
        }
        open = Optional.empty();
      }
    }

    void delete() throws IOException {
      end();
      for (String file : checksums.keySet()) {
        Files.delete(directory.resolve(file));
      }
    }
  }
}
