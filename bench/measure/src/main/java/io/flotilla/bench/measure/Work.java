package io.flotilla.bench.measure;

/** The processor time of some servers and their client, and what their compilers took of it. */
record Work(double seconds, double compilerSeconds) {
  static final Work NONE = new Work(0, 0);

  /** Compilers never stop entirely. Above this share of the processor time, they count as busy. */
  static final double BUSY_SHARE = 0.1;

  Work plus(Work other) {
    return new Work(seconds + other.seconds, compilerSeconds + other.compilerSeconds);
  }

  Work since(Work earlier) {
    return new Work(seconds - earlier.seconds, compilerSeconds - earlier.compilerSeconds);
  }

  double compilerShare() {
    return seconds > 0 ? compilerSeconds / seconds : 0;
  }
}
