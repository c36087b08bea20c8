package io.flotilla.raft.transport;

import java.util.TreeMap;

/**
 * Keeps Raft messages away from releases that cannot apply what this one proposes, and takes none
 * of theirs. Owned by the node's loop.
 *
 * <p>A frame of release 0.9 looks like one of any earlier release, so its sender must be examined
 * after each of its starts. Later releases mark their frames, by a bit of the life number that
 * earlier ones never set. Until a peer is known to be fit, the messages to it are <i>veiled</i>:
 * the number of the sending replica is inverted. A release that marks its frames reads such a
 * message, and so never waits for an examination. All others skip it.
 */
public final class PeerReleases {
  /** Asks a peer for its release. */
  public interface Examiner {
    /** Runs {@code onFit} if the store is served by a fit release. It is called for each frame. */
    void examine(int node, long store, Runnable onFit);
  }

  /** No run of a node closes so many replicas. */
  static final long MARK = 1L << 31;

  /** One run of a node. */
  private record Start(long store, long boot) {}

  private final TreeMap<Integer, Start> fit = new TreeMap<>();
  private Examiner examiner = (node, store, onFit) -> {};

  void examineWith(Examiner next) {
    examiner = next;
  }

  /** Whether the frame's sender is fit. */
  boolean admits(FrameHeader header, long boot) {
    int node = header.from();
    Start known = fit.get(node);
    if (known != null && known.store() == header.fromStore() && known.boot() == boot) {
      return true;
    }
    Start start = new Start(header.fromStore(), boot);
    if ((header.life() & MARK) != 0) {
      fit.put(node, start);
      return true;
    }
    fit.remove(node);
    examiner.examine(node, start.store(), () -> fit.put(node, start));
    return false;
  }

  /** The number under which replica {@code from} writes to a store of {@code node}. */
  int senderFor(int node, long store, int from) {
    Start start = fit.get(node);
    // SAFETY unknown-releases-get-no-messages: an old replica could stop at an entry
    if (start == null || start.store() != store) {
      return ~from;
    }
    return from;
  }

  /** The replica that has sent an item. */
  static int senderOf(Frame.Item item) {
    return item.from() < 0 ? ~item.from() : item.from();
  }
}
