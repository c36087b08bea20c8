package io.flotilla.shardctrler.state;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.flotilla.v1.SiteList;
import io.flotilla.v1.SiteRecord;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** The records about other clusters. They are no part of the map, so a change wakes no watcher. */
public final class OtherSites {
  private static final int SITES_MAX = 32;

  static final String FULL =
      "the cluster knows "
          + SITES_MAX
          + " other sites, which is the most; run 'ctl sites forget' for those that are gone";

  private final TreeMap<String, SiteRecord> records = new TreeMap<>();

  /** The records in the bytes of {@link #encode}. */
  public static List<SiteRecord> decode(ByteString bytes) {
    try {
      return SiteList.parseFrom(bytes).getSitesList();
    } catch (InvalidProtocolBufferException unreadable) {
      throw new AssertionError("the record of other sites is unreadable", unreadable);
    }
  }

  /** All records, by the id of their cluster. */
  public List<SiteRecord> all() {
    return List.copyOf(records.values());
  }

  /** The record about {@code cluster}. */
  public Optional<SiteRecord> find(String cluster) {
    return Optional.ofNullable(records.get(cluster));
  }

  /** Returns false, and changes nothing, if there is no room for one more site. */
  boolean note(SiteRecord record) {
    if (records.size() >= SITES_MAX && !records.containsKey(record.getCluster())) {
      return false;
    }
    records.put(record.getCluster(), record);
    return true;
  }

  void forget(String cluster) {
    records.remove(cluster);
  }

  /** All records as bytes. */
  public ByteString encode() {
    return SiteList.newBuilder().addAllSites(records.values()).build().toByteString();
  }

  void restore(ByteString bytes) {
    decode(bytes).forEach(record -> records.put(record.getCluster(), record));
  }
}
