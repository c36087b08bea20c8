package io.flotilla.base.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.flotilla.base.runtime.EventLoop;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Builds the {@link RpcReply} of an outgoing call: the caller's counterpart of {@link LoopServer}.
 * Except with {@link #onLoop}, callbacks run on the transport's thread.
 */
public final class Replies {
  /** The failure for a response that does not parse. The call may have taken effect. */
  public static final RpcFailure MALFORMED =
      new RpcFailure(RpcFailure.Code.NO_ANSWER, "the answer is malformed");

  private Replies() {}

  /** The outcome of a call. Exactly one of the two is present. */
  public record Result<T>(Optional<T> response, Optional<RpcFailure> failure) {}

  /** Calls one of the two callbacks directly. */
  public static RpcReply of(Consumer<ByteString> onResponse, Consumer<RpcFailure> onFailure) {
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

  /** Calls one of the two callbacks in a new task of {@code loop}. */
  public static RpcReply onLoop(
      EventLoop loop, Consumer<ByteString> onResponse, Consumer<RpcFailure> onFailure) {
    return of(
        response -> loop.execute(() -> onResponse.accept(response)),
        failure -> loop.execute(() -> onFailure.accept(failure)));
  }

  /** Parses the response, or reports {@link #MALFORMED}. */
  public static <T> RpcReply parsing(
      Parser<T> parser, Consumer<T> onResponse, Consumer<RpcFailure> onFailure) {
    return of(
        response -> {
          try {
            onResponse.accept(parser.parseFrom(response));
          } catch (InvalidProtocolBufferException malformed) {
            onFailure.accept(MALFORMED);
          }
        },
        onFailure);
  }

  /** Starts {@code call} and returns its parsed outcome. The future never fails. */
  public static <T> CompletableFuture<Result<T>> future(Parser<T> parser, Consumer<RpcReply> call) {
    CompletableFuture<Result<T>> result = new CompletableFuture<>();
    call.accept(
        parsing(
            parser,
            response -> result.complete(new Result<>(Optional.of(response), Optional.empty())),
            failure -> result.complete(new Result<>(Optional.empty(), Optional.of(failure)))));
    return result;
  }
}
