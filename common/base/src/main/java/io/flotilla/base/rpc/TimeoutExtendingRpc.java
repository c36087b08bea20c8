package io.flotilla.base.rpc;

import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.runtime.Timeout;

/**
 * Extends the timeout of a unary call for as long as its link {@link Rpc#isCarrying carries} a slow
 * message. It is for reads with large answers. Its calls must be made on the loop.
 */
public record TimeoutExtendingRpc(EventLoop loop, Rpc inner) implements ForwardingRpc {
  /** The transport cannot extend a timeout, so it gets this one. It allows 1 MiB at 10 kbit/s. */
  private static final long TRANSPORT_NANOS = 900_000_000_000L;

  private static final long RECHECK_NANOS = 250_000_000;

  @Override
  public void ask(
      String address, String method, ByteString request, long timeoutNanos, RpcReply reply) {
    long longest = Math.max(timeoutNanos, TRANSPORT_NANOS);
    inner.ask(address, method, request, longest, new Waiting(address, reply, timeoutNanos));
  }

  @Override
  public void askWhenConnected(
      String address, String method, ByteString request, long timeoutNanos, RpcReply reply) {
    long longest = Math.max(timeoutNanos, TRANSPORT_NANOS);
    inner.askWhenConnected(
        address, method, request, longest, new Waiting(address, reply, timeoutNanos));
  }

  @Override
  public RpcStream open(String address, String method, RpcStream.Listener listener) {
    return inner.open(address, method, listener);
  }

  private final class Waiting implements RpcReply {
    private final String address;
    private final RpcReply reply;
    private Timeout timer;
    private boolean isOver;

    Waiting(String address, RpcReply reply, long timeoutNanos) {
      this.address = address;
      this.reply = reply;
      this.timer = loop.schedule(timeoutNanos, this::check);
    }

    @Override
    public void answer(ByteString response) {
      loop.execute(() -> end(() -> reply.answer(response)));
    }

    @Override
    public void fail(RpcFailure failure) {
      loop.execute(() -> end(() -> reply.fail(failure)));
    }

    private void check() {
      if (inner.isCarrying(address)) {
        timer = loop.schedule(RECHECK_NANOS, this::check);
      } else {
        end(() -> reply.fail(new RpcFailure(RpcFailure.Code.NO_ANSWER, "deadline exceeded")));
      }
    }

    private void end(Runnable outcome) {
      if (!isOver) {
        isOver = true;
        timer.cancel();
        outcome.run();
      }
    }
  }
}
