package io.flotilla.bench.measure;

/**
 * How a cluster differs from the shipped defaults.
 *
 * @param name its label in tables and logs
 * @param settings more lines for each node's file
 */
record Setup(String name, int nodes, int heapMib, boolean isSecure, String settings) {
  static final Setup PLAIN = new Setup("Flotilla", 3, 2_048, false, "");
  static final Setup SECURE = new Setup("with TLS", PLAIN.nodes, PLAIN.heapMib, true, "");

  /** Feeds and a standby need it. */
  static final Setup HISTORY = PLAIN.named("with history").with("feed: {history-size: 256MiB}");

  Setup named(String otherName) {
    return new Setup(otherName, nodes, heapMib, isSecure, settings);
  }

  Setup withNodes(int count) {
    return new Setup(name, count, heapMib, isSecure, settings);
  }

  Setup withHeap(int mib) {
    return new Setup(name, nodes, mib, isSecure, settings);
  }

  Setup with(String otherSettings) {
    return new Setup(name, nodes, heapMib, isSecure, otherSettings);
  }
}
