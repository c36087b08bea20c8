package io.flotilla.shardkv.redis.data;

import io.flotilla.base.rpc.CallerMemory;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.client.FlotillaClient;
import io.flotilla.raft.host.Seams;
import io.flotilla.shardkv.redis.Command;
import io.flotilla.shardkv.redis.DataConnection;
import io.flotilla.shardkv.redis.Masters;
import io.flotilla.shardkv.redis.commands.CommandTable;
import io.flotilla.shardkv.redis.commit.Multi;
import io.flotilla.shardkv.redis.forward.ForwardingSession;
import io.flotilla.shardkv.redis.forward.Hosts;
import io.flotilla.shardkv.redis.keyspace.Cursors;
import io.flotilla.shardkv.redis.keyspace.Keyspace;
import io.flotilla.shardkv.redis.pages.PagedMap;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import io.flotilla.shardkv.redis.rows.PageCache;
import io.flotilla.shardkv.redis.rows.WorkLimit;
import io.flotilla.shardkv.redis.scheduling.InboundJobs;
import io.flotilla.shardkv.redis.scheduling.KeyQueues;
import io.flotilla.shardkv.redis.script.ScriptLanes;
import io.flotilla.shardkv.redis.store.DiskRoom;
import io.flotilla.shardkv.redis.store.Store;
import io.flotilla.shardkv.top.HotKeys;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/** The data commands of one node, which all its connections share. Owned by the loop. */
public final class DataCommands {
  /** The section {@code keyspace} of INFO, which reads keys. */
  public static final Command INFO_KEYSPACE = Command.keyless("info", -2, Command.Kind.READ);

  /**
   * What the node has chosen for its commands.
   *
   * @param isOrdered whether a connection's commands on different keys keep their order too
   * @param mayFlushAll whether a flush may delete the whole store
   * @param pages serves both faces of the port. Only tests choose its size of pages.
   */
  public record Options(
      boolean isOrdered,
      boolean mayFlushAll,
      ScriptLanes lanes,
      PageCache pages,
      WorkLimit workLimit) {
    public Options(boolean isOrdered, boolean mayFlushAll, ScriptLanes lanes) {
      this(isOrdered, mayFlushAll, lanes, new PageCache(PagedMap.PAGE_BYTES), WorkLimit.USUAL);
    }
  }

  private final Store store;
  private final KeyQueues queues;
  private final WaitLines lines;
  private final Options options;
  private final Cursors cursors = new Cursors();

  /**
   * @param client runs on {@code loop}, and has the rights of the node
   * @param timeout for a command on keys, without the time in which those before it succeed
   * @param shardCount 0 while the node has no map
   * @param onMissing learns the name of a command that a script has called in vain
   */
  public DataCommands(
      EventLoop loop,
      FlotillaClient client,
      Duration timeout,
      IntSupplier shardCount,
      IntSupplier level,
      LongSupplier epochMillis,
      RandomGenerator random,
      HotKeys hotKeys,
      DiskRoom disks,
      Consumer<String> onMissing,
      Options options) {
    this.store =
        new Store(
            loop,
            client.withDeadline(timeout),
            timeout.toNanos(),
            shardCount,
            level,
            epochMillis,
            random,
            options.lanes(),
            options.pages(),
            options.workLimit(),
            hotKeys,
            disks,
            onMissing);
    this.queues = new KeyQueues(store);
    this.lines = new WaitLines(store);
    this.options = options;
  }

  /** Sends the commands on contended keys to their leaders, and takes those of other nodes. */
  public void joinOthers(Seams seams, int node) {
    queues.forwardTo(new Hosts(seams, node, store.client().callerIds()));
    ForwardingSession.serve(
        seams, store.timeoutNanos(), (run, batch) -> InboundJobs.start(store, queues, run, batch));
  }

  /** The commands that a {@link DataConnection} executes. */
  public static List<Command> table() {
    return CommandTable.commands();
  }

  /** The reply to a command that the port does not have. Libraries look for its first words. */
  public static Reply unknown(Request request, boolean isQueuing) {
    // Redis refuses these two inside MULTI as well, in these words.
    if (isQueuing && List.of("save", "shutdown").contains(request.keyword(0))) {
      return Multi.NOT_ALLOWED;
    }
    return Reply.error(
        "unknown command '"
            + request.quoted(0)
            + "': Flotilla serves strings, hashes, sets, lists, sorted sets, streams, transactions and"
            + " scripts, but no consumer groups or server commands");
  }

  /**
   * Opens the state of a connection.
   *
   * @param masters present on the cluster face
   * @param memory the connection's account, for the keys that its scans find
   */
  public DataConnection open(Optional<Masters> masters, CallerMemory memory) {
    CommandOrder order =
        options.isOrdered() ? new PipelineOrder(store, queues) : new PerKeyOrder(store, queues);
    return new ConnectionState(
        store,
        order,
        new Keyspace(store, cursors, masters, memory, options.mayFlushAll()),
        (job, wait) -> new Waiter(store, queues, lines, job, wait));
  }
}
