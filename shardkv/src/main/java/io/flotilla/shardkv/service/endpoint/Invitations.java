package io.flotilla.shardkv.service.endpoint;

import io.flotilla.base.runtime.EventLoop;

/**
 * Decides whether this node invites its clients to ask witnesses for their reads. Owned by the
 * loop.
 *
 * <p>Each client asks its own witnesses, whereas all reads of a turn share the node's round of
 * heartbeats. So witnesses cost less only while few clients are heard in each turn. A rate would
 * not show that: a fast machine hears a thousand clients one by one, and a slow one hears ten
 * together.
 */
public final class Invitations {
  /** The gap between the two keeps a load near the limit from switching back and forth. */
  private static final double CROWDED_FRAMES = 1.8;

  private static final double CALM_FRAMES = 1.5;

  /** The number of turns over which the frames are averaged. */
  private static final int TURNS = 64;

  private final EventLoop loop;
  private final boolean hasLeases;
  private final Runnable endTurn = this::endTurn;
  private int frames;
  private double averageFrames = 1;
  private boolean isCrowded;

  /** A leader with a lease needs no confirmation at all. */
  public Invitations(EventLoop loop, boolean hasLeases) {
    this.loop = loop;
    this.hasLeases = hasLeases;
  }

  boolean areOpen() {
    return !hasLeases && !isCrowded;
  }

  /** Counts a client's frame with operations. Those that arrived with it are already queued. */
  void countFrame() {
    if (frames++ == 0) {
      loop.execute(endTurn);
    }
  }

  private void endTurn() {
    averageFrames += (frames - averageFrames) / TURNS;
    frames = 0;
    isCrowded = averageFrames > (isCrowded ? CALM_FRAMES : CROWDED_FRAMES);
  }
}
