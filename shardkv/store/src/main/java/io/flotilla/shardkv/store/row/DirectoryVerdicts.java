package io.flotilla.shardkv.store.row;

/**
 * Receives the results of a check of the directory in parts, on the loop and possibly immediately.
 */
public interface DirectoryVerdicts {
  /** So many more rows were checked. */
  void checked(int rows, boolean areListed);
}
