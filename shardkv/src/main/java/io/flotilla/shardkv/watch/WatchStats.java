package io.flotilla.shardkv.watch;

import io.flotilla.base.Meter;

/** Counts in plain fields, and reports once a tick. Owned by the loop. */
final class WatchStats {
  long evaluations;
  long changesSent;
  long misses;
  int polls;
  int streams;

  void report(Meter meter, long historyBytes) {
    meter.count("flotilla_watch_evaluations_total", evaluations);
    meter.count("flotilla_watch_changes_sent_total", changesSent);
    meter.count("flotilla_watch_history_misses_total", misses);
    meter.gauge("flotilla_watch_polls", polls);
    meter.gauge("flotilla_watch_streams", streams);
    meter.gauge("flotilla_watch_history_bytes", (double) historyBytes);
    evaluations = 0;
    changesSent = 0;
    misses = 0;
  }
}
