package io.flotilla.base.frames;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.Access;
import io.flotilla.base.rpc.ByteStream;
import io.flotilla.base.rpc.Logins;
import io.flotilla.base.rpc.Origin;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.StreamHandler;
import io.flotilla.base.runtime.EventLoop;
import java.util.Map;
import java.util.Optional;

/** Serves one stream on each connection. A caller over TLS must log in first. */
public final class FramedServer implements ByteStream.Acceptor {
  /** The first bytes of every caller, by which a port knows it from one that speaks gRPC. */
  public static final ByteString HELLO = Frame.HELLO;

  private final EventLoop loop;
  private final FrameLimits limits;
  private final Map<String, StreamHandler> handlers;
  private final Logins logins;

  /** The handlers, by method, must use their streams only on {@code loop}. */
  public FramedServer(
      EventLoop loop, FrameLimits limits, Map<String, StreamHandler> handlers, Logins logins) {
    this.loop = loop;
    this.limits = limits;
    this.handlers = handlers;
    this.logins = logins;
  }

  @Override
  public ByteStream.Listener accept(ByteStream socket) {
    return new Accepted(socket);
  }

  private final class Accepted extends FramedStream {
    private final ByteStream connection;
    private Access access = Access.FULL;
    private boolean isAsked;

    Accepted(ByteStream connection) {
      super(connection, loop, limits, Frame.HELLO);
      this.connection = connection;
    }

    @Override
    public Access access() {
      return access;
    }

    @Override
    void readsSlowly(long patienceNanos) {
      if (isReady()) {
        write(Frame.stillReading(patienceNanos));
      }
    }

    @Override
    void greeted() {
      connection.write(Frame.WELCOME);
    }

    @Override
    boolean shakeHands(Frame frame) {
      if (frame.kind() != Frame.Kind.OPEN || isAsked) {
        return false;
      }
      isAsked = true;
      keepAlive();
      String method = frame.first();
      Optional<Origin> secured = connection.origin();
      if (secured.isEmpty()) {
        start(method, Access.FULL);
      } else {
        Origin origin =
            new Origin(secured.get().address(), secured.get().certificate(), frame.second());
        logins.logIn(origin, granted -> start(method, granted), this::fail);
      }
      return true;
    }

    private void start(String method, Access granted) {
      if (!isOpening()) {
        return;
      }
      connection.loggedIn();
      StreamHandler handler = handlers.get(method);
      if (handler == null) {
        fail(new RpcFailure(RpcFailure.Code.UNIMPLEMENTED, "this call needs gRPC"));
        return;
      }
      access = granted;
      open();
      write(new Frame(Frame.Kind.ACCEPT, ByteString.EMPTY));
      listen(handler.accept(this));
    }
  }
}
