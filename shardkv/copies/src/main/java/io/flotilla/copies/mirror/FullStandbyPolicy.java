package io.flotilla.copies.mirror;

import io.flotilla.client.FlotillaException;

/**
 * Decides how long a mirror waits for a full standby: until another writer has come, or until the
 * primary's history has lost the start of the backlog. The comparison that then follows stages each
 * key only once, so it may fit where the backlog does not.
 */
final class FullStandbyPolicy {
  private static final long HISTORY_CHECK_NANOS = 30_000_000_000L;

  private final MirrorContext context;
  private final StandbyWriter standby;
  private long checkedNanos;

  private FullStandbyPolicy(MirrorContext context, StandbyWriter standby) {
    this.context = context;
    this.standby = standby;
    this.checkedNanos = context.seams().nanoTime();
  }

  /** Runs {@code work}, whose writes wait while the standby is full. */
  static void waiting(MirrorContext context, StandbyWriter standby, Runnable work) {
    standby.space.during(work, new FullStandbyPolicy(context, standby)::beforeRetry);
  }

  private void beforeRetry(FlotillaException full) {
    context.listener().waitsForSpace(ClusterConnection.STANDBY + full.getMessage());
    standby.requireUnfenced();
    long now = context.seams().nanoTime();
    if (standby.state().getStaged() == 0 && now - checkedNanos >= HISTORY_CHECK_NANOS) {
      checkedNanos = now;
      if (context.source().lacksChangesSince(standby.state().getToken())) {
        throw full;
      }
    }
  }
}
