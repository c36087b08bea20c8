package io.flotilla.base.rpc;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * One side of a TCP connection, for a protocol that does its own framing. Bytes arrive in order, in
 * pieces of any size. All methods and callbacks belong to one loop, and no method calls back.
 */
public interface ByteStream {
  /** Sends bytes. They count against {@link #memory} until the socket has taken them. */
  void write(ByteString bytes);

  /** Whether the other side keeps up, so that only a few bytes are unsent. */
  boolean isWritable();

  /** Stops or resumes reading. Bytes that are already on their way may still be delivered. */
  void pause(boolean isPaused);

  /** Ends the connection after the bytes written so far. {@code onClosed} follows. */
  void close();

  /** The account of this connection. */
  CallerMemory memory();

  /** The {@code host:port} of the other side, as far as it has one. */
  default String address() {
    return "?:0";
  }

  /** What the other side has presented over TLS; empty in plaintext. */
  Optional<Origin> origin();

  /** Lifts the port's limits on connections that have not logged in. */
  void loggedIn();

  /** The callbacks of a connection. */
  interface Listener {
    /** Bytes have arrived. The buffer is valid only during this call. */
    void onBytes(ByteBuffer bytes);

    /** {@link ByteStream#isWritable} has turned true. */
    void onWritable();

    /** The other side sends no more, but may still read. The listener must close the stream. */
    void onEnd();

    /** The connection is over, and nothing follows. */
    void onClosed();
  }

  /** Takes new connections. */
  interface Acceptor {
    /** Called at the latest before the first byte is delivered. */
    Listener accept(ByteStream stream);
  }

  /** Opens connections. */
  interface Dialer {
    /**
     * Gives {@code connected} the connection to {@code address} when its handshake is over, or else
     * gives {@code failed} a failure with the code {@code UNSENT}.
     */
    void dial(String address, Acceptor connected, Consumer<RpcFailure> failed);
  }
}
