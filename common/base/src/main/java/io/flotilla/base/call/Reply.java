package io.flotilla.base.call;

import com.google.protobuf.MessageLite;
import io.flotilla.base.rpc.Call;
import io.flotilla.base.rpc.CallerMemory;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcReply;

/**
 * A handler's side of one call. It must answer or fail exactly once.
 *
 * @param call the caller, its rights and its deadline
 * @param bytes takes the serialized response, and knows the caller's connection
 */
public record Reply<R extends MessageLite>(Call call, RpcReply bytes) {
  /** The answer. */
  public void answer(R response) {
    bytes.answer(response.toByteString());
  }

  /** Answers, unless the caller's connection has no room for the response. */
  public void answerIfRoom(R response) {
    if (bytes.memory().hasRoom(response.getSerializedSize())) {
      answer(response);
    } else {
      fail(CallerMemory.FULL);
    }
  }

  /** There is no answer, for the reason given. */
  public void fail(RpcFailure failure) {
    bytes.fail(failure);
  }

  /** There is no answer, for the reason given. */
  public void fail(RpcFailure.Code code, String message) {
    fail(new RpcFailure(code, message));
  }
}
