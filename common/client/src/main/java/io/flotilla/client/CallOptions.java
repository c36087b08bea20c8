package io.flotilla.client;

import java.time.Duration;

/** The settings in which the views of one client differ. */
record CallOptions(long deadlineNanos) {
  static CallOptions of(ClientConfig config) {
    return new CallOptions(config.deadline().toNanos());
  }

  CallOptions withDeadline(Duration deadline) {
    ClientConfig.checkDeadline(deadline);
    return new CallOptions(deadline.toNanos());
  }
}
