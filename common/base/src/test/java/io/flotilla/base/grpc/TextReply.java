package io.flotilla.base.grpc;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcReply;
import java.util.concurrent.CompletableFuture;

/** The text of an answer, or the message of a failure. */
final class TextReply implements RpcReply {
  final CompletableFuture<String> text = new CompletableFuture<>();

  @Override
  public void answer(ByteString response) {
    text.complete(response.toStringUtf8());
  }

  @Override
  public void fail(RpcFailure failure) {
    text.complete(failure.message());
  }
}
