package io.flotilla.shardkv.watch;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.flotilla.base.rpc.Access;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcStream;
import io.flotilla.base.runtime.Alarm;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.client.request.PublicApi.Watches;
import io.flotilla.client.watch.KeyChange;
import io.flotilla.client.watch.WatchSink;
import io.flotilla.client.watch.WatchSpec;
import io.flotilla.client.watch.WatchToken;
import io.flotilla.client.watch.Watcher;
import io.flotilla.client.watch.Watchers;
import io.flotilla.v1.KeyEvent;
import io.flotilla.v1.WatchKeysRequest;
import io.flotilla.v1.WatchKeysResponse;
import java.util.List;
import java.util.Optional;

/** Runs a watch for a plain gRPC caller. Owned by the loop. */
final class PlainWatch extends PlainStream<WatchKeysRequest> implements WatchSink {
  /** The least time between responses that only advance the token. */
  private static final long PROGRESS_NANOS = 250_000_000L;

  private final Watchers watchers;
  private final Alarm progress;
  private Optional<Watcher> watcher = Optional.empty();
  private Optional<WatchToken> unsent = Optional.empty();
  private List<KeyEvent> events = List.of();
  private ByteString key = ByteString.EMPTY;
  private String sentToken = "";

  PlainWatch(EventLoop loop, RpcStream stream, Watchers watchers, WatchStats stats) {
    super(loop, Watches.WATCH, stream, stats);
    this.watchers = watchers;
    this.progress = new Alarm(loop, () -> unsent.ifPresent(token -> send(List.of(), token)));
  }

  @Override
  void begin(WatchKeysRequest request) {
    WatchSpec spec = specOf(request);
    key = spec.key();
    if (admit()) {
      watcher = Optional.of(new Watcher(watchers, spec, DEADLINE_NANOS, this));
      watcher.get().countFor(stream.access().number());
      watcher.get().start();
    }
  }

  @Override
  Optional<RpcFailure> denial() {
    return stream.access().check(Access.Role.READ, key);
  }

  @Override
  void resume() {
    watcher.ifPresent(Watcher::resume);
  }

  @Override
  void stop() {
    watcher.ifPresent(Watcher::close);
  }

  @Override
  Message heartbeat() {
    return response(List.of());
  }

  @Override
  public void started(WatchToken token) {
    send(List.of(), token);
    beginHeartbeats();
  }

  @Override
  public void read(List<KeyEvent> next) {
    events = next;
  }

  @Override
  public void advanced(List<KeyChange> unused, WatchToken token) {
    List<KeyEvent> changes = events;
    events = List.of();
    Optional<RpcFailure> denial = denial();
    if (denial.isPresent()) {
      fail(denial.get());
      return;
    }
    if (!changes.isEmpty()) {
      send(changes, token);
      return;
    }
    unsent = Optional.of(token);
    progress.ringWithin(PROGRESS_NANOS);
  }

  /** This node may be the one that is cut off, so the caller should try another. */
  @Override
  public void stalled(String cause) {
    fail(new RpcFailure(RpcFailure.Code.UNAVAILABLE, cause));
  }

  private static WatchSpec specOf(WatchKeysRequest request) {
    WatchSpec keys =
        request.hasPrefix()
            ? WatchSpec.prefix(request.getPrefix())
            : WatchSpec.key(request.getKey());
    WatchSpec spec = request.getWithPrevious() ? keys.withPrevious() : keys;
    return switch (request.getStartCase()) {
      case AFTER_VERSION -> spec.afterVersion(request.getAfterVersion());
      case TOKEN -> spec.from(WatchToken.parse(request.getToken()));
      case START_NOT_SET -> spec;
    };
  }

  private void send(List<KeyEvent> changes, WatchToken token) {
    unsent = Optional.empty();
    String text = token.toString();
    if (!text.equals(sentToken)) {
      sentToken = text;
      send(response(changes));
    }
  }

  private WatchKeysResponse response(List<KeyEvent> changes) {
    return WatchKeysResponse.newBuilder().setToken(sentToken).addAllChanges(changes).build();
  }
}
