package io.flotilla.lua.runtime;

/** Something of a run that can hold strings, such as a table. It lasts as long as the run. */
public interface Holder {
  /** Returns the memory of the strings that it holds now. */
  long textBytes();
}
