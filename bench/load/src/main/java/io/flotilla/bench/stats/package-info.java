/**
 * The statistics that all benchmarks share.
 *
 * <pre>
 * Verdict           whether a ratio shows a regression
 * └ Ratio, Student  two figures compared; the width of the interval
 * Steady            when a warm-up may end
 * Digits            prints a figure
 * </pre>
 */
package io.flotilla.bench.stats;
