package io.flotilla.lua.runtime;

/**
 * The bounds of one run.
 *
 * @param steps the most work, where a step is about as much as the evaluation of one token
 * @param bytes the most memory that the run allocates in all, including its garbage
 */
public record Limits(long steps, long bytes) {}
