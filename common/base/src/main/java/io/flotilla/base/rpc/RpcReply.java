package io.flotilla.base.rpc;

import com.google.protobuf.ByteString;
import java.util.function.Consumer;

/** Receives the response or the failure of one {@link Call}, exactly once. */
public interface RpcReply {
  /** Calls one of the two callbacks directly. */
  static RpcReply of(Consumer<ByteString> onResponse, Consumer<RpcFailure> onFailure) {
    return new RpcReply() {
      @Override
      public void answer(ByteString response) {
        onResponse.accept(response);
      }

      @Override
      public void fail(RpcFailure failure) {
        onFailure.accept(failure);
      }
    };
  }

  /** The answer. */
  void answer(ByteString response);

  /** There is no answer, for the reason given. */
  void fail(RpcFailure failure);

  /**
   * Runs {@code action} on a transport thread if the caller disconnects, cancels or exceeds its
   * deadline. The work may then be abandoned, but this reply must still be completed. Called at
   * most once.
   */
  default void onCancelled(Runnable action) {}

  /** On a server, the memory of the caller's connection. */
  default CallerMemory memory() {
    return CallerMemory.UNLIMITED;
  }
}
