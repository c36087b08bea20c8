package io.flotilla.client.feed;

import io.flotilla.client.FlotillaException;

/** Receives the results of a {@link FeedRun}, on the loop. Not for applications. */
public interface FeedSink {
  /** The feed has started; see {@link Feed#isDurable}. */
  void started(boolean isDurable);

  /** Whether it takes events now. After false, it must call {@link FeedRun#resume}. */
  boolean hasRoom();

  /** Takes the next event. A cut may follow the changes that have used up its room. */
  void accept(FeedEvent event);

  /** The feed is over. */
  void failed(FlotillaException failure);
}
