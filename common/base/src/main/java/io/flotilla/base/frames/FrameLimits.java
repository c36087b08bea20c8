package io.flotilla.base.frames;

/**
 * The limits of one side of a framed stream.
 *
 * @param messageBytesMax largest message received
 * @param queueBytesMax bytes queued for a receiver that does not read
 * @param silenceNanos how long the other side may send nothing. It sends at least every 10 s
 */
public record FrameLimits(int messageBytesMax, int queueBytesMax, long silenceNanos) {}
