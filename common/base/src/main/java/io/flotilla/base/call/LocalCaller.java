package io.flotilla.base.call;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.flotilla.base.rpc.Call;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcHandler;
import io.flotilla.base.rpc.RpcReply;
import io.flotilla.base.runtime.EventLoop;
import java.util.function.Consumer;

/** Gives requests to a handler of this node, with full access. Owned by the loop. */
public record LocalCaller(EventLoop loop, RpcHandler handler) {
  /** Calls exactly one of the two callbacks, in a new task of the loop. */
  public <Q extends MessageLite, R extends MessageLite> void ask(
      Method<Q, R> method,
      Q request,
      long timeoutNanos,
      Consumer<R> onResponse,
      Consumer<RpcFailure> onFailure) {
    Consumer<ByteString> parse = Caller.parsing(method, onResponse, onFailure);
    handler.handle(
        new Call(method.name(), request.toByteString(), timeoutNanos, "self"),
        RpcReply.of(
            response -> loop.execute(() -> parse.accept(response)),
            failure -> loop.execute(() -> onFailure.accept(failure))));
  }
}
