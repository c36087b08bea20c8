package io.flotilla.lua.library;

import io.flotilla.lua.runtime.Meter;

/** Builds a string, and charges each piece before it is added. */
final class Buffer {
  private final Meter meter;
  private final StringBuilder text = new StringBuilder();

  Buffer(Meter meter) {
    this.meter = meter;
  }

  static String substring(Meter meter, String whole, int start, int end) {
    meter.allocateString(end - start);
    return whole.substring(start, end);
  }

  void add(char c) {
    meter.step(1);
    meter.allocateText(1);
    text.append(c);
  }

  void add(String piece) {
    meter.step(1);
    meter.allocateText(piece.length());
    text.append(piece);
  }

  int length() {
    return text.length();
  }

  String finish() {
    meter.allocateString(text.length());
    return text.toString();
  }
}
