import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.client.FlotillaClient;
import io.flotilla.v1.BatchRequest;
import io.flotilla.v1.GetRequest;
import io.flotilla.v1.Operation;
import io.flotilla.v1.PutRequest;
import io.flotilla.v1.ScanRequest;
import io.flotilla.v1.WatchKeysRequest;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** The load of {@code bench/crowd/run}: {@code BASE_PORT PID,PID,PID CONNECTIONS}. */
final class Crowd {
  private static final String HOST = "127.0.0.1";
  private static final int ADMIN_OFFSET = 100;
  private static final int SHARDS = 16;
  private static final long SECOND = 1_000_000_000L;
  private static final long PHASE_NANOS = 2 * SECOND;
  private static final long BUSY_NANOS = 12 * SECOND;

  /** Half of a playground server's heap. */
  private static final long HEAP_BYTES_MAX = 512L << 20;

  /** Its budget, its buffers when it is idle, and a read buffer for each of 5,000 connections. */
  private static final long DIRECT_BYTES_MAX = (256L << 20) + (16L << 20) + 5_000L * (64 << 10);

  private static final ByteString LARGE = ByteString.copyFromUtf8("large");

  /** Stale, so that the node answers even if the leadership moves. */
  private static final GetRequest GET =
      GetRequest.newBuilder().setKey(LARGE).setLevel(GetRequest.Level.STALE).build();

  private static final PutRequest PUT =
      PutRequest.newBuilder()
          .setKey(ByteString.copyFromUtf8("small"))
          .setValue(random(100))
          .build();

  private final ByteString value = random(1_000_000);
  private final Selector selector = Selector.open();
  private final FlotillaClient client;
  private final int port;
  private final String pid;
  private final int count;
  private final List<String> problems = Collections.synchronizedList(new ArrayList<>());
  private long frames;
  private long idleHeap;
  private long directPeak;
  private volatile boolean isMeasuring;

  private Crowd(FlotillaClient client, int port, String pid, int count) throws IOException {
    this.client = client;
    this.port = port;
    this.pid = pid;
    this.count = count;
  }

  public static void main(String[] arguments) throws Exception {
    int base = Integer.parseInt(arguments[0]);
    FlotillaClient client = FlotillaClient.connect(HOST + ":" + (base + 1));
    client.put("first", "write").join();
    // The group's leader has measured that write.
    int node = 1;
    while (node < 3 && metric(base + node, "flotilla_shard_write_seconds_count") == 0) {
      node++;
    }
    Crowd crowd =
        new Crowd(
            client, base + node, arguments[1].split(",")[node - 1], Integer.parseInt(arguments[2]));
    crowd.run();
    crowd.problems.stream().distinct().forEach(System.err::println);
    System.exit(crowd.problems.isEmpty() ? 0 : 1);
  }

  private void run() throws Exception {
    client.put(LARGE, value).join();
    idleHeap = liveHeap();
    System.out.println(
        "crowd              open    frames  heap MiB  KiB each  direct MiB | bystander rounds  median ms  worst ms");
    List<Caller> silent = phase("silent", caller -> {});
    end(phase("silent and busy", BUSY_NANOS, this::keepBusy));
    end(silent);
    byte[] gets = message(batch(Operation.newBuilder().setGet(GET), LARGE, 8));
    end(phase("unread streams", caller -> caller.call("Kv/Batch", gets, false)));
    end(
        phase(
            "slow streams",
            caller -> {
              caller.isSlow = true;
              caller.call("Kv/Batch", gets, false);
            }));
    end(phase("unread gets", caller -> caller.call("Kv/Get", message(GET), true)));
    byte[] scan = message(ScanRequest.newBuilder().setPrefix(LARGE).setLimit(1).build());
    end(phase("unread scans", caller -> caller.call("Kv/Scan", scan, true)));
    byte[] watch = message(WatchKeysRequest.newBuilder().setKey(LARGE).build());
    end(phase("unread watches", caller -> caller.call("Watches/Watch", watch, true)));
    byte[] half = ByteBuffer.allocate(256 << 10).put((byte) 0).putInt(512 << 10).array();
    end(phase("half-sent puts", caller -> caller.call("Kv/Put", half, false)));

    pump(2 * SECOND);
    require(
        metric(port, "flotilla_port_client_bytes") < 1 << 20,
        "the node still counts memory for closed connections");
  }

  /**
   * One put at a time: on a session stream for half of the callers, as plain calls for the others.
   */
  private void keepBusy(Caller caller) {
    if (selector.keys().size() % 2 == 0) {
      byte[] put = message(batch(Operation.newBuilder().setPut(PUT), PUT.getKey(), 1));
      caller.call("Kv/Batch", put, false);
      caller.onData = () -> caller.data(put, false);
    } else {
      caller.onEnd = () -> caller.call("Kv/Put", message(PUT), true);
      caller.onEnd.run();
    }
  }

  private List<Caller> phase(String name, Consumer<Caller> behaviour) throws Exception {
    return phase(name, PHASE_NANOS, behaviour);
  }

  /** Connects a crowd, lets it call at once, and prints one row. */
  private List<Caller> phase(String name, long nanos, Consumer<Caller> behaviour) throws Exception {
    frames = 0;
    directPeak = 0;
    isMeasuring = true;
    CompletableFuture<List<Long>> bystander = CompletableFuture.supplyAsync(() -> standBy(name));
    List<Caller> callers = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      callers.add(new Caller());
      behaviour.accept(callers.get(i));
    }
    pump(SECOND);
    CompletableFuture<Void> change = client.put(LARGE, value);
    for (long end = System.nanoTime() + nanos; System.nanoTime() < end; ) {
      callers.forEach(Caller::readSome);
      pump(SECOND / 2);
      sampleDirect();
    }
    CompletableFuture<Boolean> large =
        change
            .thenCompose(done -> client.get(LARGE))
            .handle((found, failure) -> Optional.of(value).equals(found));
    isMeasuring = false;
    while (!large.isDone() || !bystander.isDone()) {
      pump(SECOND / 4);
      sampleDirect();
    }
    require(large.join(), name + ": the bystander could not write and read a large value");
    report(name, bystander.join());
    return callers;
  }

  private void report(String name, List<Long> millis) throws Exception {
    long heap = liveHeap();
    int open = selector.keys().size();
    System.out.printf(
        Locale.ROOT,
        "%-16s %6d %9d %9d %9.1f %11d | %16d %10d %9d%n",
        name,
        open,
        frames,
        heap >> 20,
        (heap - idleHeap) / 1024.0 / Math.max(count, open),
        directPeak >> 20,
        millis.size(),
        millis.get(millis.size() / 2),
        millis.get(millis.size() - 1));
    require(heap > 0 && heap <= HEAP_BYTES_MAX, name + ": the heap is not bounded");
    require(
        directPeak > 0 && directPeak <= DIRECT_BYTES_MAX, name + ": direct memory is not bounded");
  }

  /**
   * Writes a key and reads it back, with the client's default deadline. Returns the sorted times of
   * the rounds.
   */
  private List<Long> standBy(String name) {
    List<Long> millis = new ArrayList<>();
    do {
      long start = System.nanoTime();
      String text = name + millis.size();
      try {
        client.put("bystander", text).join();
        require(
            client.get("bystander").join().equals(Optional.of(text)),
            name + ": the bystander read a wrong value");
      } catch (CompletionException failure) {
        problems.add(name + ": the bystander failed: " + failure.getCause().getMessage());
      }
      millis.add((System.nanoTime() - start) / 1_000_000);
      LockSupport.parkNanos(SECOND / 50);
    } while (isMeasuring);
    Collections.sort(millis);
    return millis;
  }

  private void require(boolean holds, String problem) {
    if (!holds) {
      problems.add(problem);
    }
  }

  private void end(List<Caller> callers) throws IOException {
    for (Caller caller : callers) {
      caller.socket.close();
    }
    pump(SECOND / 4);
  }

  private void pump(long nanos) throws IOException {
    for (long end = System.nanoTime() + nanos; System.nanoTime() < end; ) {
      selector.select(20);
      for (SelectionKey key : selector.selectedKeys()) {
        try {
          ((Caller) key.attachment()).turn();
        } catch (IOException closedByNode) {
          key.channel().close();
        }
      }
      selector.selectedKeys().clear();
    }
  }

  private void sampleDirect() throws IOException {
    directPeak = Math.max(directPeak, metric(port, "jvm_buffer_pool_used_bytes{pool=\"direct\"}"));
  }

  private long liveHeap() throws Exception {
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    require(
        new ProcessBuilder(jcmd, pid, "GC.run").start().waitFor() == 0,
        "jcmd cannot reach the node");
    return metric(port, "jvm_memory_pool_collection_used_bytes");
  }

  /** The sum of the samples that start with {@code name}. */
  private static long metric(int port, String name) throws IOException {
    try (InputStream page =
        URI.create("http://" + HOST + ":" + (port + ADMIN_OFFSET) + "/metrics")
            .toURL()
            .openStream()) {
      return (long)
          new String(page.readAllBytes(), US_ASCII)
              .lines()
              .filter(line -> line.startsWith(name))
              .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
              .sum();
    }
  }

  private static BatchRequest batch(Operation.Builder operation, ByteString key, int copies) {
    operation
        .setGroup(1)
        .setShardCount(SHARDS)
        .setShard(KeySlot.shard(key, SHARDS))
        .setRemainingNanos(10 * SECOND);
    return BatchRequest.newBuilder()
        .addAllOperations(Collections.nCopies(copies, operation.build()))
        .build();
  }

  private static byte[] message(MessageLite message) {
    byte[] bytes = message.toByteArray();
    return ByteBuffer.allocate(5 + bytes.length)
        .put((byte) 0)
        .putInt(bytes.length)
        .put(bytes)
        .array();
  }

  private static ByteString random(int size) {
    byte[] bytes = new byte[size];
    new Random(1).nextBytes(bytes);
    return ByteString.copyFrom(bytes);
  }

  /**
   * One HTTP/2 connection, because a gRPC library cannot stop in the middle of a message. It
   * answers pings, but leaves its flow-control window at the first 64 KiB, as a library does whose
   * application has stopped reading.
   */
  private final class Caller {
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int SETTINGS = 4;
    private static final int PING = 6;
    private static final int WINDOW_UPDATE = 8;
    private static final int END_OR_ACK = 1;
    private static final int END_HEADERS = 4;
    private static final int HEAD_BYTES = 9;
    private static final int FRAME_BYTES = 16 << 10;

    private final SocketChannel socket = SocketChannel.open(new InetSocketAddress(HOST, port));
    private final SelectionKey key;
    private final ByteBuffer input = ByteBuffer.allocate(HEAD_BYTES + FRAME_BYTES);
    private final ArrayDeque<ByteBuffer> output = new ArrayDeque<>();
    private int stream = -1;
    boolean isSlow;
    Runnable onData = () -> {};
    Runnable onEnd = () -> {};

    Caller() throws IOException {
      // A reset leaves no port in TIME_WAIT, and a small buffer keeps the kernel's memory low.
      socket
          .setOption(StandardSocketOptions.SO_LINGER, 0)
          .setOption(StandardSocketOptions.SO_SNDBUF, FRAME_BYTES)
          .setOption(StandardSocketOptions.TCP_NODELAY, true);
      key = socket.configureBlocking(false).register(selector, SelectionKey.OP_READ, this);
      output.add(US_ASCII.encode("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"));
      frame(SETTINGS, 0, 0, ByteBuffer.allocate(0));
    }

    void call(String method, byte[] request, boolean isLast) {
      stream += 2;
      String headers =
          header(":method", "POST")
              + header(":scheme", "http")
              + header(":authority", HOST)
              + header(":path", "/flotilla.v1." + method)
              + header("content-type", "application/grpc")
              + header("te", "trailers");
      frame(HEADERS, END_HEADERS, stream, US_ASCII.encode(headers));
      data(request, isLast);
    }

    void data(byte[] bytes, boolean isLast) {
      for (int at = 0; at < bytes.length; at += FRAME_BYTES) {
        int size = Math.min(FRAME_BYTES, bytes.length - at);
        frame(
            DATA,
            isLast && at + size == bytes.length ? END_OR_ACK : 0,
            stream,
            ByteBuffer.wrap(bytes, at, size));
      }
    }

    /** A slow caller lets the node send one more frame. */
    void readSome() {
      if (isSlow && key.isValid()) {
        frame(WINDOW_UPDATE, 0, 0, ByteBuffer.allocate(4).putInt(0, FRAME_BYTES));
        frame(WINDOW_UPDATE, 0, stream, ByteBuffer.allocate(4).putInt(0, FRAME_BYTES));
      }
    }

    void turn() throws IOException {
      if (socket.read(input) < 0) {
        throw new IOException("closed");
      }
      input.flip();
      while (input.remaining() >= HEAD_BYTES
          && input.remaining() >= HEAD_BYTES + (input.getInt(input.position()) >>> 8)) {
        int head = input.getInt();
        boolean isFlagged = (input.get() & END_OR_ACK) != 0;
        input.getInt();
        byte[] body = new byte[head >>> 8];
        input.get(body);
        received(head & 0xff, isFlagged, body);
      }
      input.compact();
      socket.write(output.toArray(ByteBuffer[]::new));
      output.removeIf(buffer -> !buffer.hasRemaining());
      key.interestOps(SelectionKey.OP_READ | (output.isEmpty() ? 0 : SelectionKey.OP_WRITE));
    }

    private void received(int type, boolean isFlagged, byte[] body) {
      if (type == DATA) {
        frames++;
        onData.run();
      } else if (type == HEADERS && isFlagged) {
        onEnd.run();
      } else if ((type == PING || type == SETTINGS) && !isFlagged) {
        frame(type, END_OR_ACK, 0, ByteBuffer.wrap(body, 0, type == PING ? body.length : 0));
      }
    }

    private void frame(int type, int flags, int id, ByteBuffer body) {
      output.add(
          ByteBuffer.allocate(HEAD_BYTES)
              .putInt(body.remaining() << 8 | type)
              .put((byte) flags)
              .putInt(id)
              .flip());
      output.add(body);
      key.interestOpsOr(SelectionKey.OP_WRITE);
    }

    /** A literal HPACK field without indexing. */
    private static String header(String name, String text) {
      return "\0" + (char) name.length() + name + (char) text.length() + text;
    }
  }
}
