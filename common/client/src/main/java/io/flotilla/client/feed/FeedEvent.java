package io.flotilla.client.feed;

import io.flotilla.client.cut.Cut;
import java.util.List;

/** What a {@link Feed} delivers. */
public sealed interface FeedEvent {
  /**
   * Changes that lie after the last cut and belong to the next one.
   *
   * @param changes at least one; those of one shard are in order
   */
  record Changes(List<FeedChange> changes) implements FeedEvent {}

  /**
   * The feed has delivered exactly the changes up to a cut. Commit them, together with the cut's
   * token, from which a later feed resumes.
   *
   * @param cut the moment that the consumer has reached
   */
  record Resolved(Cut cut) implements FeedEvent {}

  /**
   * The next cut is late. The feed keeps trying.
   *
   * @param reason names the group or shard that is in the way
   */
  record Delayed(String reason) implements FeedEvent {}
}
