package io.flotilla.bench.measure;

/**
 * How a cluster differs from the shipped defaults.
 *
 * @param name its label in tables and logs
 * @param settings more lines for each node's file
 */
record Setup(String name, int nodes, int heapMib, String settings) {
  static final Setup PLAIN = new Setup("Flotilla", 3, 2_048, "");

  Setup named(String otherName) {
    return new Setup(otherName, nodes, heapMib, settings);
  }

  Setup withNodes(int count) {
    return new Setup(name, count, heapMib, settings);
  }

  Setup withHeap(int mib) {
    return new Setup(name, nodes, mib, settings);
  }

  Setup with(String otherSettings) {
    return new Setup(name, nodes, heapMib, otherSettings);
  }
}
