package io.flotilla.bench.simulation.workload;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcStream;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.sim.Simulation;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The responses of one streaming call. Those that were not asked for yet fill its window. */
final class PlainResponses<T> implements RpcStream.Listener {
  /**
   * docs/use/languages.md: "If you receive nothing for 15 s, assume that the node is frozen or
   * unreachable".
   */
  private static final long SILENCE_NANOS = 15_000_000_000L;

  private record Frame(ByteString bytes, Runnable taken) {}

  private final Simulation simulation;
  private final Parser<T> parser;
  private final ArrayDeque<Frame> unread = new ArrayDeque<>();
  private Optional<RpcStream> stream = Optional.empty();
  private Optional<CompletableFuture<T>> asked = Optional.empty();
  private Optional<FlotillaException> end = Optional.empty();

  PlainResponses(Simulation simulation, Parser<T> parser) {
    this.simulation = simulation;
    this.parser = parser;
  }

  void open(Function<RpcStream.Listener, RpcStream> call, MessageLite request) {
    stream = Optional.of(call.apply(this));
    stream.get().send(request.toByteString());
  }

  CompletableFuture<T> next() {
    CompletableFuture<T> next = new CompletableFuture<>();
    asked = Optional.of(next);
    deliver();
    if (!next.isDone()) {
      simulation.at(
          SILENCE_NANOS,
          "a stream may be silent",
          () -> {
            if (!next.isDone()) {
              close();
              onClosed(new RpcFailure(RpcFailure.Code.UNAVAILABLE, "the node is silent"));
            }
          });
    }
    return next;
  }

  void close() {
    stream.orElseThrow().close();
  }

  @Override
  public void onFrame(ByteString frame, Runnable taken) {
    unread.add(new Frame(frame, taken));
    deliver();
  }

  @Override
  public void onReady() {}

  @Override
  public void onClosed(RpcFailure reason) {
    Code code =
        switch (reason.code()) {
          // A simulated node that is starting lacks the method. A real one answers UNAVAILABLE.
          case UNSENT, NO_ANSWER, UNIMPLEMENTED -> Code.UNAVAILABLE;
          default -> Code.valueOf(reason.code().name());
        };
    end = Optional.of(new FlotillaException(code, reason.message()));
    deliver();
  }

  private void deliver() {
    if (asked.isEmpty() || (unread.isEmpty() && end.isEmpty())) {
      return;
    }
    CompletableFuture<T> next = asked.get();
    asked = Optional.empty();
    if (unread.isEmpty()) {
      next.completeExceptionally(end.orElseThrow());
      return;
    }
    Frame frame = unread.remove();
    frame.taken().run();
    try {
      next.complete(parser.parseFrom(frame.bytes()));
    } catch (InvalidProtocolBufferException malformed) {
      throw new AssertionError(malformed);
    }
  }
}
