package io.flotilla.shardkv.service;

import io.flotilla.v1.Outcome;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/**
 * What a {@link WaitQueue} must know of a call.
 *
 * @param bytes the size of its request
 * @param isOver whether, at the given time, its deadline has passed or its caller has gone
 * @param refuse receives the refusal if the queue is full or the call is over
 */
public record WaitingCall(int bytes, LongPredicate isOver, Consumer<Outcome> refuse) {
  static WaitingCall of(PendingOperation operation) {
    return new WaitingCall(operation.sizeBytes(), operation::isOver, operation::complete);
  }
}
