package io.flotilla.shardctrler.state;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.flotilla.v1.SiteList;
import io.flotilla.v1.SiteNote;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** The notes about other clusters. They are no part of the map, so a change wakes no watcher. */
public final class OtherSites {
  private static final int SITES_MAX = 32;

  static final String FULL =
      "the cluster knows "
          + SITES_MAX
          + " other sites, which is the most; run 'ctl sites forget' for those that are gone";

  private final TreeMap<String, SiteNote> notes = new TreeMap<>();

  /** The notes in the bytes of {@link #encode}. */
  public static List<SiteNote> decode(ByteString bytes) {
    try {
      return SiteList.parseFrom(bytes).getSitesList();
    } catch (InvalidProtocolBufferException unreadable) {
      throw new AssertionError("the record of other sites is unreadable", unreadable);
    }
  }

  /** All notes, by the id of their cluster. */
  public List<SiteNote> all() {
    return List.copyOf(notes.values());
  }

  /** The note about {@code cluster}. */
  public Optional<SiteNote> find(String cluster) {
    return Optional.ofNullable(notes.get(cluster));
  }

  /** Returns false, and changes nothing, if there is no room for one more site. */
  boolean note(SiteNote note) {
    if (notes.size() >= SITES_MAX && !notes.containsKey(note.getCluster())) {
      return false;
    }
    notes.put(note.getCluster(), note);
    return true;
  }

  void forget(String cluster) {
    notes.remove(cluster);
  }

  /** All notes as bytes. */
  public ByteString encode() {
    return SiteList.newBuilder().addAllSites(notes.values()).build().toByteString();
  }

  void restore(ByteString bytes) {
    decode(bytes).forEach(note -> notes.put(note.getCluster(), note));
  }
}
