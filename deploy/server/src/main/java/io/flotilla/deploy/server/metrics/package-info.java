/**
 * Exports the metrics of a process to Prometheus. A new metric needs a line in the resource {@code
 * metrics.txt}.
 */
package io.flotilla.deploy.server.metrics;
