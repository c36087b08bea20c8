package io.flotilla.base.frames;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.flotilla.base.frames.Frame.Kind;
import io.flotilla.base.rpc.ByteStream;
import io.flotilla.base.rpc.CallerMemory;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcFailure.Code;
import io.flotilla.base.rpc.RpcStream;
import io.flotilla.base.rpc.SlowTransferDetector;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.runtime.Timeout;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * One side of a stream that has a connection to itself, so that TCP does its flow control. A
 * subclass adds the handshake. Owned by the loop; only {@code taken} may run on any thread.
 *
 * <p>The side that ends the stream sends {@code CLOSE}, and the other side closes the connection. A
 * socket that is closed with unread bytes is reset, which could destroy its last frames.
 */
abstract class FramedStream implements RpcStream, ByteStream.Listener {
  /** Silence is counted in ticks, so that a pause of this process is not blamed on the other. */
  private static final long TICK_NANOS = 5_000_000_000L;

  /** Reading stops while the listener has not taken so many messages, or so many bytes. */
  private static final int WINDOW_MESSAGES = 16;

  private static final int WINDOW_BYTES = 4 << 20;

  private static final RpcFailure CLOSED =
      new RpcFailure(Code.NO_ANSWER, "closed by the other side");
  private static final RpcFailure BROKEN =
      new RpcFailure(Code.NO_ANSWER, "the connection broke before a response arrived");

  private enum State {
    OPENING,
    OPEN,
    CLOSING,
    CLOSED
  }

  private final ByteStream socket;
  private final EventLoop loop;
  private final FrameLimits limits;
  private final FrameReader reader;
  private final SlowTransferDetector slowTransfers = new SlowTransferDetector(this::readsSlowly);
  private State state = State.OPENING;
  private Optional<Listener> listener = Optional.empty();
  private Timeout tick;

  /** The bytes that arrived while the window was full. Reading is paused while there are any. */
  private ByteString unread = ByteString.EMPTY;

  private int untakenMessages;
  private long untakenBytes;
  private long reportedBytes;
  private long queuedBytes;
  private int silentTicks;
  private boolean hasWritten;
  private boolean expectsAlive;

  /**
   * @param greeting the first bytes of the other side
   */
  FramedStream(ByteStream socket, EventLoop loop, FrameLimits limits, ByteString greeting) {
    this.socket = socket;
    this.loop = loop;
    this.limits = limits;
    this.reader = new FrameReader(greeting);
    this.tick = loop.schedule(TICK_NANOS, this::tick);
  }

  /** The greeting of the other side is complete. */
  abstract void greeted();

  /** Takes an {@code OPEN} or {@code ACCEPT}. Returns whether the handshake expected it. */
  abstract boolean shakeHands(Frame frame);

  /** A message of the other side is arriving slowly. See {@link SlowTransferDetector}. */
  abstract void readsSlowly(long patienceNanos);

  /** The other side has said the same of a message of this side. */
  void writesSlowly(long patienceNanos) {}

  /** Sets the listener, which also hears of a failed handshake. */
  final void listen(Listener given) {
    if (state == State.OPENING || state == State.OPEN) {
      listener = Optional.of(given);
    }
  }

  /** {@code OPEN} has been sent or received. Until then, no bytes extend the time of a stream. */
  final void keepAlive() {
    expectsAlive = true;
  }

  final boolean isOpening() {
    return state == State.OPENING;
  }

  /** Ends the handshake. */
  final void open() {
    state = State.OPEN;
  }

  final void write(Frame frame) {
    hasWritten = true;
    socket.write(frame.encoded());
  }

  @Override
  public final boolean isReady() {
    return state == State.OPEN && socket.isWritable();
  }

  @Override
  public final void send(ByteString message) {
    if (state != State.OPEN) {
      return;
    }
    queuedBytes = message.size() + (socket.isWritable() ? 0 : queuedBytes);
    if (queuedBytes <= limits.queueBytesMax()) {
      write(new Frame(Kind.MESSAGE, message));
    } else {
      end(new RpcFailure(Code.BUSY, "receiver left " + queuedBytes + " bytes unread"));
    }
  }

  @Override
  public final void close() {
    fail(CLOSED);
  }

  @Override
  public final void fail(RpcFailure failure) {
    listener = Optional.empty();
    if (state == State.CLOSING || state == State.CLOSED) {
      return;
    }
    if (!reader.isGreeted()) {
      // The other side may speak HTTP/2, and would report a frame as an error.
      end(failure);
      return;
    }
    state = State.CLOSING;
    expectsAlive = false;
    write(Frame.close(failure));
    loop.execute(this::resume);
  }

  @Override
  public final CallerMemory memory() {
    return socket.memory();
  }

  @Override
  public final void onBytes(ByteBuffer bytes) {
    if (expectsAlive) {
      silentTicks = 0;
    }
    if (unread.isEmpty()) {
      read(bytes);
    }
    if (bytes.hasRemaining() && state != State.CLOSED) {
      unread = unread.concat(ByteString.copyFrom(bytes));
      socket.pause(true);
    }
    report();
  }

  @Override
  public final void onWritable() {
    if (isReady()) {
      listener.ifPresent(Listener::onReady);
    }
  }

  @Override
  public final void onEnd() {
    end(BROKEN);
  }

  @Override
  public final void onClosed() {
    end(BROKEN);
  }

  private void read(ByteBuffer bytes) {
    try {
      if (state == State.OPENING && !reader.isGreeted()) {
        reader.greet(bytes);
        if (reader.isGreeted()) {
          greeted();
        }
      }
      while (bytes.hasRemaining() && mayRead()) {
        Optional<Frame> frame =
            reader.next(bytes, state == State.OPENING ? 0 : limits.messageBytesMax());
        if (frame.isPresent()) {
          if (slowTransfers.hasBegun()) {
            slowTransfers.ended(loop.nanoTime());
          }
          take(frame.get());
        }
      }
      if (state == State.OPEN && reader.isInFrame()) {
        slowTransfers.moved(loop.nanoTime());
      }
    } catch (ProtocolException malformed) {
      String reason = String.valueOf(malformed.getMessage());
      if (state == State.OPEN) {
        write(Frame.close(new RpcFailure(Code.INVALID_ARGUMENT, reason)));
      }
      end(new RpcFailure(Code.NO_ANSWER, reason));
    }
  }

  private boolean mayRead() {
    return state == State.OPEN
        ? untakenMessages < WINDOW_MESSAGES && untakenBytes < WINDOW_BYTES
        : state != State.CLOSED;
  }

  private void take(Frame frame) throws ProtocolException {
    if (frame.kind() == Kind.CLOSE) {
      end(frame.reason());
    } else if (frame.kind() == Kind.MESSAGE && state == State.OPEN) {
      deliver(frame.body());
    } else if (frame.kind() == Kind.ALIVE) {
      frame.patienceNanos().ifPresent(this::writesSlowly);
    } else if (state != State.CLOSING && !(state == State.OPENING && shakeHands(frame))) {
      throw new ProtocolException("an unexpected frame: " + frame.kind());
    }
  }

  private void deliver(ByteString message) {
    int bytes = message.size();
    untakenMessages++;
    untakenBytes += bytes;
    listener.orElseThrow().onFrame(message, () -> taken(bytes));
  }

  private void taken(int bytes) {
    if (!loop.inLoop()) {
      loop.execute(() -> taken(bytes));
      return;
    }
    boolean wasFull = !mayRead();
    untakenMessages--;
    untakenBytes -= bytes;
    report();
    if (wasFull && mayRead()) {
      loop.execute(this::resume);
    }
  }

  private void resume() {
    if (!unread.isEmpty()) {
      ByteBuffer bytes = unread.asReadOnlyByteBuffer();
      unread = ByteString.EMPTY;
      read(bytes);
      if (state != State.CLOSED) {
        unread = UnsafeByteOperations.unsafeWrap(bytes.slice());
        socket.pause(!unread.isEmpty());
      }
      report();
    }
  }

  /** Brings the connection's account up to date with the received bytes that are held here. */
  private void report() {
    long held = untakenBytes + unread.size() + reader.heldBytes();
    long change = held - reportedBytes;
    reportedBytes = held;
    if (change != 0 && !socket.memory().add(change)) {
      end(BROKEN);
    }
  }

  private void tick() {
    // A paused reader cannot hear the other side.
    silentTicks = unread.isEmpty() ? silentTicks + 1 : 0;
    if ((silentTicks - 1) * TICK_NANOS >= limits.silenceNanos()) {
      end(BROKEN);
      return;
    }
    boolean isDue = !hasWritten && expectsAlive && socket.isWritable();
    hasWritten = false;
    if (isDue) {
      write(new Frame(Kind.ALIVE, ByteString.EMPTY));
    }
    tick = loop.schedule(TICK_NANOS, this::tick);
  }

  private void end(RpcFailure reason) {
    if (state == State.CLOSED) {
      return;
    }
    state = State.CLOSED;
    tick.cancel();
    unread = ByteString.EMPTY;
    reader.clear();
    report();
    socket.close();
    // Later, because the listener itself may be calling.
    loop.execute(() -> listener.ifPresent(told -> told.onClosed(reason)));
  }
}
