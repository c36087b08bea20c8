package io.flotilla.bench.drill.history;

/**
 * The cost of one drill step to the clients.
 *
 * @param seconds the step's duration
 * @param operations acknowledged operations
 * @param errors operations that never took effect
 * @param unknown operations that may have taken effect
 * @param p99Millis p99 latency of acknowledged operations
 * @param withoutServiceMillis their maximum latency, which is the longest time a shard was
 *     unavailable
 */
public record StepCost(
    double seconds,
    long operations,
    long errors,
    long unknown,
    double p99Millis,
    double withoutServiceMillis) {}
