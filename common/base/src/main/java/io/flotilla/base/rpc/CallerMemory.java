package io.flotilla.base.rpc;

/**
 * Accounts for the memory that a server holds for one connection. The transport counts the calls
 * and their messages. A service adds what it keeps beside them. The account ends with the
 * connection. Any thread.
 */
public interface CallerMemory {
  /** For a port without a limit. */
  CallerMemory UNLIMITED =
      new CallerMemory() {
        @Override
        public boolean hasRoom(long bytes) {
          return true;
        }

        @Override
        public boolean add(long bytes) {
          return true;
        }
      };

  /** The answer to a read whose result has no room. */
  RpcFailure FULL =
      new RpcFailure(RpcFailure.Code.BUSY, "this node has no more room for the connection");

  /** Whether the caller may have {@code bytes} more. If not, refuse what can still be refused. */
  boolean hasRoom(long bytes);

  /**
   * Counts bytes that are held from now on, or releases them if the number is negative.
   *
   * @return false if the connection is being closed, so that nothing more must be queued for it
   */
  boolean add(long bytes);

  /**
   * Like {@link #add}, for bytes that a running call holds until its deadline at most. However long
   * the server takes, they are no reason to close the connection.
   */
  default boolean addWork(long bytes) {
    return add(bytes);
  }
}
