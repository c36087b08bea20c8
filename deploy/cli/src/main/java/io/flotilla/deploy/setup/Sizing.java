package io.flotilla.deploy.setup;

import com.google.common.math.LongMath;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.deploy.config.Sizes;
import io.flotilla.deploy.setup.ClusterSpec.Member;
import java.math.RoundingMode;
import java.util.List;
import java.util.Locale;

/** The rules of docs/run/resources.md, which turn cores and data into heaps and shards. */
final class Sizing {
  static final int SHARDS_DEFAULT = 256;
  static final int CLUSTER_NODES_MAX = 1_024;

  /** Above this, {@code ctl status} warns of a server. */
  static final long HOST_BYTES_WARNING = 768L << 30;

  /** Far above any disk, and small enough for the sums here. */
  static final long HOST_BYTES_MAX = 100L << 40;

  private static final long GIB = 1L << 30;
  private static final long HEAP_BYTES_A_KEY = 24;
  private static final long RECORD_BYTES = 1 << 10;
  private static final long SHARD_BYTES_MAX = 16 * GIB;
  private static final long GROUPS_A_NODE = 2;
  private static final long GROWTH = 10;

  private Sizing() {}

  /** One GiB for each node, or more if the filters of the keys need it. */
  static long heapGib(Member member) {
    long keys = member.host().dataBytes().orElse(0) / RECORD_BYTES;
    return Math.max(
        member.nodes(), LongMath.divide(keys * HEAP_BYTES_A_KEY, GIB, RoundingMode.CEILING));
  }

  /** Enough for ten times the data, and for the groups of ten times the nodes. */
  static int shards(List<Member> members, int replicas) {
    long forData =
        LongMath.divide(
            GROWTH * dataBytes(members, replicas), SHARD_BYTES_MAX, RoundingMode.CEILING);
    long forGroups = GROUPS_A_NODE * Math.min(CLUSTER_NODES_MAX, GROWTH * nodes(members));
    long wanted = Math.max(SHARDS_DEFAULT, Math.max(forData, forGroups));
    return (int) Math.min(KeySlot.SLOTS, LongMath.ceilingPowerOfTwo(wanted));
  }

  static int nodes(List<Member> members) {
    return members.stream().mapToInt(Member::nodes).sum();
  }

  /** The choices for one host, and the ports that they need. */
  static String describe(Member member) {
    long heap = heapGib(member);
    return String.format(
        Locale.ROOT,
        "%s: node.count %d, heap %d GiB (enough for %s of data); open TCP %s for clients and"
            + " hosts, %s for hosts, %d for monitoring",
        member.host().name(),
        member.nodes(),
        heap,
        Sizes.text(heap * GIB * RECORD_BYTES / HEAP_BYTES_A_KEY),
        ports(ClusterSpec.CLIENT_PORT, member),
        ports(HostFiles.PEER_PORT, member),
        HostFiles.ADMIN_PORT);
  }

  /** What a number of shards suffices for. */
  static String describe(int shards) {
    return String.format(
        Locale.ROOT,
        "%d shards (enough for %s of data before replication, and for %d nodes)",
        shards,
        Sizes.text(shards * SHARD_BYTES_MAX),
        Math.max(1, Math.min(CLUSTER_NODES_MAX, shards / GROUPS_A_NODE)));
  }

  /** Before replication. A host without a size counts as the average of the others. */
  private static long dataBytes(List<Member> members, int replicas) {
    double average =
        members.stream()
            .flatMapToLong(each -> each.host().dataBytes().stream())
            .average()
            .orElse(0);
    return (long) (average * members.size() / replicas);
  }

  private static String ports(int first, Member member) {
    return member.nodes() == 1
        ? Integer.toString(first)
        : first + "-" + (first + member.nodes() - 1);
  }
}
