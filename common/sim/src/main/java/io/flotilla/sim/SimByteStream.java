package io.flotilla.sim;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.ByteStream;
import io.flotilla.base.rpc.CallerMemory;
import io.flotilla.base.rpc.Origin;
import io.flotilla.base.rpc.Rpc;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcServer;
import io.flotilla.base.rpc.RpcStream;
import io.flotilla.base.runtime.EventLoop;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * A simulated plaintext connection. It runs on a stream of frames, and so shares its delays, window
 * and faults. It cuts some writes into pieces, as TCP may.
 */
public final class SimByteStream implements ByteStream {
  static final String METHOD = "bytes";
  private static final int PIECE_BYTES_MAX = 64 << 10;

  /** One in so many pieces is cut short. */
  private static final int CUT_SHARE = 4;

  private record Fragment(ByteString bytes, Runnable taken) {}

  private final EventLoop loop;
  private final RandomGenerator random;
  private final ArrayDeque<Fragment> unread = new ArrayDeque<>();
  private final Frames frames = new Frames();
  private Optional<RpcStream> stream = Optional.empty();
  private Optional<Listener> listener = Optional.empty();
  private boolean isPaused;
  private boolean isClosed;

  private SimByteStream(EventLoop loop, RandomGenerator random) {
    this.loop = loop;
    this.random = random;
  }

  /** Gives {@code acceptor} the connections to {@code server}, on {@code loop}. */
  public static void listen(
      RpcServer server, EventLoop loop, RandomGenerator random, Acceptor acceptor) {
    server.bindStream(
        METHOD,
        accepted -> {
          SimByteStream bytes = new SimByteStream(loop, random);
          bytes.stream = Optional.of(accepted);
          loop.execute(() -> bytes.listener = Optional.of(acceptor.accept(bytes)));
          return bytes.frames;
        });
  }

  /** Connects to such a server. Bytes may be written at once, and a failure closes the stream. */
  public static ByteStream connect(
      Rpc rpc, String address, EventLoop loop, RandomGenerator random, Listener listener) {
    SimByteStream bytes = new SimByteStream(loop, random);
    bytes.listener = Optional.of(listener);
    bytes.stream = Optional.of(rpc.open(address, METHOD, bytes.frames));
    return bytes;
  }

  /** Connects to such servers. Unlike {@link #connect}, it waits until the server has accepted. */
  public static Dialer dialer(Rpc rpc, EventLoop loop, RandomGenerator random) {
    return (address, connected, failed) -> {
      SimByteStream bytes = new SimByteStream(loop, random);
      bytes.listener = Optional.of(bytes.new Dialing(address, connected, failed));
      bytes.stream = Optional.of(rpc.open(address, METHOD, bytes.frames));
    };
  }

  @Override
  public void write(ByteString bytes) {
    int from = 0;
    while (from < bytes.size()) {
      int most = Math.min(bytes.size() - from, PIECE_BYTES_MAX);
      int size = random.nextInt(CUT_SHARE) == 0 ? random.nextInt(1, most + 1) : most;
      stream.orElseThrow().send(bytes.substring(from, from + size));
      from += size;
    }
  }

  @Override
  public boolean isWritable() {
    return stream.orElseThrow().isReady();
  }

  @Override
  public void pause(boolean pauses) {
    if (isPaused && !pauses) {
      loop.execute(this::deliver);
    }
    isPaused = pauses;
  }

  @Override
  public void close() {
    stream.orElseThrow().close();
    unread.clear();
    loop.execute(this::closed);
  }

  @Override
  public CallerMemory memory() {
    return stream.orElseThrow().memory();
  }

  @Override
  public Optional<Origin> origin() {
    return Optional.empty();
  }

  @Override
  public void loggedIn() {}

  private void deliver() {
    while (!isPaused && !isClosed && !unread.isEmpty()) {
      Fragment piece = unread.remove();
      piece.taken.run();
      listener.orElseThrow().onBytes(piece.bytes.asReadOnlyByteBuffer());
    }
  }

  private void closed() {
    if (!isClosed) {
      isClosed = true;
      listener.orElseThrow().onClosed();
    }
  }

  /** The listener until the first sign of the server. */
  private final class Dialing implements Listener {
    private final String address;
    private final Acceptor connected;
    private final Consumer<RpcFailure> failed;

    Dialing(String address, Acceptor connected, Consumer<RpcFailure> failed) {
      this.address = address;
      this.connected = connected;
      this.failed = failed;
    }

    @Override
    public void onBytes(ByteBuffer bytes) {
      onWritable();
      listener.orElseThrow().onBytes(bytes);
    }

    @Override
    public void onWritable() {
      listener = Optional.of(connected.accept(SimByteStream.this));
    }

    @Override
    public void onEnd() {
      close();
    }

    @Override
    public void onClosed() {
      failed.accept(new RpcFailure(RpcFailure.Code.UNSENT, "no connection to " + address));
    }
  }

  private final class Frames implements RpcStream.Listener {
    @Override
    public void onFrame(ByteString frame, Runnable taken) {
      loop.execute(() -> {
        unread.add(new Fragment(frame, taken));
        deliver();
      });
    }

    @Override
    public void onReady() {
      loop.execute(() -> {
        if (!isClosed) {
          listener.orElseThrow().onWritable();
        }
      });
    }

    @Override
    public void onClosed(RpcFailure reason) {
      loop.execute(SimByteStream.this::closed);
    }
  }
}
