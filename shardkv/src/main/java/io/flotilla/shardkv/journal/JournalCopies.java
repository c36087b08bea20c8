package io.flotilla.shardkv.journal;

import com.google.protobuf.InvalidProtocolBufferException;
import io.flotilla.base.rpc.Caller;
import io.flotilla.base.rpc.InternalApi;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.Scope;
import io.flotilla.base.runtime.SealedFile;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.internal.v1.JournalContent;
import io.flotilla.internal.v1.JournalPart;
import io.flotilla.internal.v1.ListJournalRequest;
import io.flotilla.raft.host.NodeAccess;
import io.flotilla.raft.host.Seams;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * This node's copy of the journal, in memory and in a file. The node sends its own parts to all
 * other nodes of the map. After its start, and after a call has failed, it compares its whole copy
 * with that of the other node. The copy also has the times of the last backup and of the archive.
 * Owned by the loop.
 */
public final class JournalCopies {
  private static final long CALL_NANOS = 2_000_000_000L;
  private static final long RETRY_NANOS = 5_000_000_000L;
  private static final long SAVE_PAUSE_NANOS = 500_000_000L;

  /** An archiver reports every ten seconds, which is not worth a write. */
  private static final long UNSAVED_ARCHIVE_MILLIS = 60_000;

  private final int self;
  private final Seams seams;
  private final Scope scope;
  private final Caller caller;
  private final SealedFile file;
  private final Consumer<JournalPart> onReceived;
  private final Journal journal = new Journal();
  private final TreeMap<Integer, Peer> peers = new TreeMap<>();
  private long backupMillis;
  private long archiveMillis;
  private long savedArchiveMillis;
  private boolean isSaved = true;
  private boolean isFileBusy;

  /** Nothing is written or compared before the old file is read. */
  private boolean isLoaded;

  JournalCopies(NodeAccess node, Scope scope, Consumer<JournalPart> onReceived) {
    this.self = node.identity().node();
    this.seams = node.seams();
    this.scope = scope;
    this.caller = Caller.on(scope, seams.rpc()).whenConnected();
    this.file = new SealedFile(seams.disk(), "", "journal");
    this.onReceived = onReceived;
  }

  /** Reads the file. */
  public void start() {
    seams.fileLoop().execute(this::read);
  }

  /** Follows the nodes that hold data. */
  public void mapChanged(ShardMap map) {
    TreeMap<Integer, String> addresses = new TreeMap<>();
    map.groups().values().stream()
        .flatMap(group -> group.nodes().stream())
        .filter(node -> node.node() != self)
        .forEach(node -> addresses.put(node.node(), node.client()));
    peers.values().removeIf(peer -> !peer.address.equals(addresses.get(peer.node)));
    addresses.forEach((node, at) -> peers.computeIfAbsent(node, any -> new Peer(node, at)).send());
  }

  /** The cut of the last backup; 0 if none is known. */
  public long backupMillis() {
    return backupMillis;
  }

  /** The last cut in the archive; 0 if none is known. */
  public long archiveMillis() {
    return archiveMillis;
  }

  Collection<JournalPart> parts() {
    return journal.parts();
  }

  JournalContent list() {
    return JournalContent.newBuilder()
        .addAllParts(journal.parts())
        .setBackupMs(backupMillis)
        .setArchiveMs(archiveMillis)
        .build();
  }

  /** Stores and sends new versions of this node's parts. */
  void publish(List<JournalPart> own) {
    keep(own);
    for (Peer peer : peers.values()) {
      if (peer.isCompared) {
        peer.unsent.addAllParts(own);
        peer.send();
      }
    }
  }

  /** A fresh report replaces a later time too, which a wrong clock may have caused. */
  JournalContent shared(JournalContent news) {
    setTimes(
        news.getBackupMs() == 0 ? backupMillis : news.getBackupMs(),
        news.getArchiveMs() == 0 ? archiveMillis : news.getArchiveMs());
    keep(news.getPartsList()).forEach(onReceived);
    return JournalContent.getDefaultInstance();
  }

  private void merge(JournalContent copy) {
    setTimes(
        Math.max(backupMillis, copy.getBackupMs()), Math.max(archiveMillis, copy.getArchiveMs()));
    keep(copy.getPartsList()).forEach(onReceived);
  }

  private List<JournalPart> keep(List<JournalPart> parts) {
    List<JournalPart> news = parts.stream().filter(journal::put).toList();
    if (!news.isEmpty()) {
      journal.trim();
      isSaved = false;
      save();
    }
    return news;
  }

  private void setTimes(long backup, long archive) {
    isSaved &=
        backup == backupMillis && Math.abs(archive - savedArchiveMillis) < UNSAVED_ARCHIVE_MILLIS;
    if (backup != backupMillis) {
      seams.meter().gauge("flotilla_backup_timestamp_seconds", backup / 1e3);
    }
    if (archive != archiveMillis) {
      seams.meter().gauge("flotilla_backup_archive_timestamp_seconds", archive / 1e3);
    }
    backupMillis = backup;
    archiveMillis = archive;
    save();
  }

  private void save() {
    if (isLoaded && !isSaved && !isFileBusy && !scope.isClosed()) {
      isSaved = true;
      isFileBusy = true;
      savedArchiveMillis = archiveMillis;
      JournalContent content = list();
      seams.fileLoop().execute(() -> write(content));
    }
  }

  private void fileIsFree(boolean hasFailed) {
    isFileBusy = false;
    isSaved &= !hasFailed;
    save();
  }

  /** On the file loop. */
  private void write(JournalContent content) {
    try {
      file.write(content.toByteArray());
      scope.schedule(SAVE_PAUSE_NANOS, () -> fileIsFree(false));
    } catch (DiskException failure) {
      scope.schedule(RETRY_NANOS, () -> fileIsFree(true));
    }
  }

  /** On the file loop. The other nodes make up for a damaged file. */
  private void read() {
    try {
      JournalContent stored = JournalContent.parseFrom(file.read().orElse(new byte[0]));
      scope.execute(() -> loaded(stored));
    } catch (InvalidProtocolBufferException malformed) {
      scope.execute(() -> loaded(JournalContent.getDefaultInstance()));
    } catch (DiskException failure) {
      scope.schedule(RETRY_NANOS, this::start);
    }
  }

  private void loaded(JournalContent stored) {
    merge(stored);
    isLoaded = true;
    save();
    peers.values().forEach(Peer::send);
  }

  private final class Peer {
    private final int node;
    private final String address;
    private final JournalContent.Builder unsent = JournalContent.newBuilder();
    private boolean isCompared;
    private boolean isBusy;

    Peer(int node, String address) {
      this.node = node;
      this.address = address;
    }

    void send() {
      if (!isLoaded || isBusy || scope.isClosed() || !equals(peers.get(node))) {
        return;
      }
      if (!isCompared) {
        isBusy = true;
        ListJournalRequest all = ListJournalRequest.getDefaultInstance();
        caller.ask(address, InternalApi.Journal.LIST, all, CALL_NANOS, this::compare, this::failed);
      } else if (unsent.build().getSerializedSize() > 0) {
        isBusy = true;
        JournalContent news = unsent.build();
        unsent.clear();
        caller.ask(
            address, InternalApi.Journal.SHARE, news, CALL_NANOS, done -> goOn(), this::failed);
      }
    }

    private void compare(JournalContent copy) {
      merge(copy);
      Journal theirs = new Journal();
      copy.getPartsList().forEach(theirs::put);
      journal.parts().stream().filter(theirs::put).forEach(unsent::addParts);
      unsent.setBackupMs(backupMillis > copy.getBackupMs() ? backupMillis : 0);
      unsent.setArchiveMs(archiveMillis > copy.getArchiveMs() ? archiveMillis : 0);
      isCompared = true;
      goOn();
    }

    private void failed(RpcFailure failure) {
      isCompared = false;
      unsent.clear();
      scope.schedule(RETRY_NANOS, this::goOn);
    }

    private void goOn() {
      isBusy = false;
      send();
    }
  }
}
