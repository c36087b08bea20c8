package io.flotilla.lua.runtime;

/**
 * The bounds of one run.
 *
 * @param steps the most work, where a step is about as much as the evaluation of one token
 * @param bytes the most memory that the run holds. Of its garbage, only strings are given back.
 */
public record Limits(long steps, long bytes) {}
