package io.flotilla.deploy.compat;

import io.flotilla.client.FlotillaClient;
import io.flotilla.client.SumBounds;
import io.flotilla.client.Written;
import io.flotilla.client.blocking.Codec;

/** The step of {@link SampleTool} that needs format 6: increments with bounds, and a report. */
final class SampleBounds {
  private SampleBounds() {}

  /** {@code increment ENDPOINT KEY}. The key ends with the number that it had. */
  public static void main(String[] arguments) {
    String key = arguments[2];
    try (FlotillaClient client = FlotillaClient.connect(arguments[1])) {
      var numbers = client.blocking().typed("", Codec.TEXT, Codec.LONG);
      Written written =
          numbers.atomically(tx -> {
            tx.increment(key, 5, SumBounds.atMost(Integer.MAX_VALUE));
            return tx.written(key);
          });
      if (numbers.increment(key, 1, SumBounds.atMost(written.sum())).isPresent()) {
        throw new IllegalStateException(key + " has passed its bound");
      }
      numbers.increment(key, -5);
    }
  }
}
