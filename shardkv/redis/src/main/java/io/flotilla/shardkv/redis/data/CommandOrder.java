package io.flotilla.shardkv.redis.data;

import io.flotilla.shardkv.redis.commit.Job;

/** Decides when the commands of one connection start. Owned by the loop. */
interface CommandOrder {
  /** The work of a command. */
  interface Task {
    /** Calls {@code over} once. */
    void start(Runnable over);
  }

  /** Takes the next command of the connection. */
  void add(Job job);

  /** Takes one that starts when all earlier ones have ended, and for which all later ones wait. */
  void addAlone(Task task);
}
