package io.flotilla.shardkv.store.row;

import java.util.List;

/** A directory of keys that can be compared with the rows of its store. */
public interface CheckedDirectory {
  /**
   * Checks that pages find these data rows, which must be live now. If not, the store rebuilds its
   * directory of keys. A damaged or closed store may never answer.
   */
  void checkDirectory(List<RowKey> rows, DirectoryVerdicts verdicts);

  /** Receives the results of a check in parts, on the loop and possibly immediately. */
  interface DirectoryVerdicts {
    /** So many more rows were checked. */
    void checked(int rows, boolean areListed);
  }
}
