package io.flotilla.shardkv.watch;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.flotilla.base.rpc.Access;
import io.flotilla.base.rpc.CallerMemory;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcStream;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.runtime.Timeout;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.watch.KeyChange;
import io.flotilla.client.watch.WatchSink;
import io.flotilla.client.watch.WatchSpec;
import io.flotilla.client.watch.WatchToken;
import io.flotilla.client.watch.Watcher;
import io.flotilla.client.watch.Watchers;
import io.flotilla.shardkv.service.message.ClientFailures;
import io.flotilla.v1.KeyEvent;
import io.flotilla.v1.WatchKeysRequest;
import io.flotilla.v1.WatchKeysResponse;
import java.util.List;
import java.util.Optional;

/**
 * Runs a watch for a plain gRPC caller. It buffers nothing: the watcher pauses while the stream has
 * no room. Owned by the loop.
 */
final class PlainWatch implements RpcStream.Listener, WatchSink {
  static final long DEADLINE_NANOS = 10_000_000_000L;

  /** The least time between responses that only advance the token. */
  private static final long PROGRESS_NANOS = 250_000_000L;

  /** The longest silence of a healthy stream. It lets the caller detect a frozen node. */
  static final long SILENCE_NANOS_MAX = 5_000_000_000L;

  private final EventLoop loop;
  private final RpcStream stream;
  private final Watchers watchers;
  private final WatchStats stats;
  private Optional<Watcher> watcher = Optional.empty();
  private Optional<WatchToken> unsent = Optional.empty();
  private Optional<Timeout> silence = Optional.empty();
  private List<KeyEvent> events = List.of();
  private ByteString key = ByteString.EMPTY;
  private String sentToken = "";
  private long sentNanos;
  private boolean isProgressQueued;
  private boolean hasAsked;

  PlainWatch(EventLoop loop, RpcStream stream, Watchers watchers, WatchStats stats) {
    this.loop = loop;
    this.stream = stream;
    this.watchers = watchers;
    this.stats = stats;
  }

  @Override
  public void onFrame(ByteString frame, Runnable taken) {
    loop.execute(
        () -> {
          if (!hasAsked) {
            hasAsked = true;
            begin(frame);
          }
          taken.run();
        });
  }

  @Override
  public void onReady() {
    loop.execute(() -> watcher.ifPresent(Watcher::resume));
  }

  @Override
  public void onClosed(RpcFailure reason) {
    loop.execute(this::close);
  }

  @Override
  public void started(WatchToken token) {
    send(List.of(), token);
    breakSilence();
  }

  @Override
  public boolean hasRoom() {
    return stream.isReady();
  }

  @Override
  public void read(List<KeyEvent> next) {
    events = next;
  }

  @Override
  public void advanced(List<KeyChange> unused, WatchToken token) {
    List<KeyEvent> changes = events;
    events = List.of();
    if (isRefused(denial())) {
      return;
    }
    if (!changes.isEmpty()) {
      send(changes, token);
      return;
    }
    unsent = Optional.of(token);
    if (!isProgressQueued) {
      isProgressQueued = true;
      loop.schedule(PROGRESS_NANOS, this::sendProgress);
    }
  }

  /** This node may be the one that is cut off, so the caller should try another. */
  @Override
  public void stalled(String cause) {
    fail(new RpcFailure(RpcFailure.Code.UNAVAILABLE, cause));
  }

  @Override
  public void failed(FlotillaException failure) {
    fail(ClientFailures.ofRead(failure));
  }

  private void begin(ByteString frame) {
    try {
      WatchSpec spec = specOf(WatchKeysRequest.parseFrom(frame));
      key = spec.key();
      if (isRefused(denial().or(() -> stream.access().charge(1)))) {
        return;
      }
      watcher = Optional.of(new Watcher(watchers, spec, DEADLINE_NANOS, this));
      stats.streams++;
      watcher.get().start();
    } catch (InvalidProtocolBufferException malformed) {
      fail(new RpcFailure(RpcFailure.Code.INVALID_ARGUMENT, "malformed request"));
    } catch (FlotillaException invalid) {
      failed(invalid);
    }
  }

  private Optional<RpcFailure> denial() {
    return stream.access().check(Access.Role.READ, key);
  }

  private boolean isRefused(Optional<RpcFailure> failure) {
    failure.ifPresent(this::fail);
    return failure.isPresent();
  }

  private static WatchSpec specOf(WatchKeysRequest request) {
    WatchSpec spec =
        request.hasPrefix()
            ? WatchSpec.prefix(request.getPrefix())
            : WatchSpec.key(request.getKey());
    return switch (request.getStartCase()) {
      case AFTER_VERSION -> spec.afterVersion(request.getAfterVersion());
      case TOKEN -> spec.from(WatchToken.parse(request.getToken()));
      case START_NOT_SET -> spec;
    };
  }

  private void sendProgress() {
    isProgressQueued = false;
    unsent.ifPresent(token -> send(List.of(), token));
  }

  /** Repeats the last token whenever the stream has been silent for too long. */
  private void breakSilence() {
    if (watcher.isEmpty()) {
      return;
    }
    long leftNanos = sentNanos + SILENCE_NANOS_MAX - loop.nanoTime();
    if (leftNanos <= 0 && hasRoom()) {
      respond(List.of());
    }
    silence =
        Optional.of(
            loop.schedule(leftNanos > 0 ? leftNanos : SILENCE_NANOS_MAX, this::breakSilence));
  }

  private void send(List<KeyEvent> changes, WatchToken token) {
    unsent = Optional.empty();
    String text = token.toString();
    if (!text.equals(sentToken)) {
      sentToken = text;
      respond(changes);
    }
  }

  private void respond(List<KeyEvent> changes) {
    sentNanos = loop.nanoTime();
    WatchKeysResponse built =
        WatchKeysResponse.newBuilder().setToken(sentToken).addAllChanges(changes).build();
    if (WatchService.fits(built, stream)) {
      stream.send(built.toByteString());
    } else {
      fail(CallerMemory.FULL);
    }
  }

  private void fail(RpcFailure failure) {
    stream.fail(failure);
    close();
  }

  private void close() {
    silence.ifPresent(Timeout::cancel);
    if (watcher.isPresent()) {
      watcher.get().close();
      watcher = Optional.empty();
      stats.streams--;
    }
  }
}
