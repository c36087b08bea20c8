package io.flotilla.base.grpc;

import io.grpc.netty.shaded.io.netty.channel.IoHandle;
import io.grpc.netty.shaded.io.netty.channel.IoHandler;
import io.grpc.netty.shaded.io.netty.channel.IoHandlerContext;
import io.grpc.netty.shaded.io.netty.channel.IoHandlerFactory;
import io.grpc.netty.shaded.io.netty.channel.IoOps;
import io.grpc.netty.shaded.io.netty.channel.IoRegistration;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollIoOps;
import io.grpc.netty.shaded.io.netty.util.concurrent.ThreadAwareExecutor;

/**
 * Netty's handler for epoll, except that a socket stays in epoll until it closes.
 *
 * <p>Netty takes a socket out when it waits for no event, as after the end of its input. It then
 * fails to put it back when a write must wait, and closes it. A client that has stopped sending
 * would lose its remaining replies.
 */
record HalfCloseEpollHandler(IoHandler epoll) implements IoHandler {
  static IoHandlerFactory over(IoHandlerFactory epoll) {
    return new IoHandlerFactory() {
      @Override
      public IoHandler newHandler(ThreadAwareExecutor executor) {
        return new HalfCloseEpollHandler(epoll.newHandler(executor));
      }

      @Override
      public boolean isChangingThreadSupported() {
        return epoll.isChangingThreadSupported();
      }
    };
  }

  @Override
  public IoRegistration register(IoHandle handle) throws Exception {
    return new Registration(epoll.register(handle));
  }

  @Override
  public void initialize() {
    epoll.initialize();
  }

  @Override
  public int run(IoHandlerContext context) {
    return epoll.run(context);
  }

  @Override
  public void prepareToDestroy() {
    epoll.prepareToDestroy();
  }

  @Override
  public void destroy() {
    epoll.destroy();
  }

  @Override
  public void wakeup() {
    epoll.wakeup();
  }

  @Override
  public boolean isCompatible(Class<? extends IoHandle> type) {
    return epoll.isCompatible(type);
  }

  private static final class Registration implements IoRegistration {
    private final IoRegistration inner;
    private boolean isAdded;

    Registration(IoRegistration inner) {
      this.inner = inner;
    }

    /**
     * Epoll reports a hang-up unasked. With EPOLLET it does so once, and the loop does not spin.
     */
    @Override
    public long submit(IoOps ops) {
      boolean isNone = ops.equals(EpollIoOps.NONE);
      isAdded |= !isNone;
      return inner.submit(isNone && isAdded ? EpollIoOps.EPOLLET : ops);
    }

    @Override
    @SuppressWarnings("TypeParameterUnusedInFormals") // Netty's signature
    public <T> T attachment() {
      return inner.attachment();
    }

    @Override
    public boolean isValid() {
      return inner.isValid();
    }

    @Override
    public boolean cancel() {
      return inner.cancel();
    }
  }
}
