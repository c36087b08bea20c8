package io.flotilla.shardkv.watch;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.flotilla.base.rpc.BackupAccess;
import io.flotilla.base.rpc.CallerMemory;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcStream;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.runtime.Timeout;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.cut.Cut;
import io.flotilla.client.feed.FeedEvent;
import io.flotilla.client.feed.FeedRun;
import io.flotilla.client.feed.FeedSink;
import io.flotilla.client.feed.FeedSpec;
import io.flotilla.client.watch.WatchToken;
import io.flotilla.client.watch.Watchers;
import io.flotilla.shardkv.service.message.ClientFailures;
import io.flotilla.v1.FeedRequest;
import io.flotilla.v1.FeedResponse;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Runs a feed for a plain gRPC caller. It buffers nothing: the feed pauses while the stream has no
 * room. Owned by the loop.
 */
final class PlainFeed implements RpcStream.Listener, FeedSink {
  private final EventLoop loop;
  private final RpcStream stream;
  private final Watchers watchers;
  private final Supplier<CompletableFuture<Cut>> cuts;
  private final WatchStats stats;
  private Optional<FeedRun> run = Optional.empty();
  private Optional<Timeout> silence = Optional.empty();
  private ByteString prefix = ByteString.EMPTY;
  private long sentNanos;
  private boolean hasAsked;

  PlainFeed(
      RpcStream stream,
      Watchers watchers,
      Supplier<CompletableFuture<Cut>> cuts,
      WatchStats stats) {
    this.loop = watchers.loop();
    this.stream = stream;
    this.watchers = watchers;
    this.cuts = cuts;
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
    loop.execute(() -> run.ifPresent(FeedRun::resume));
  }

  @Override
  public void onClosed(RpcFailure reason) {
    loop.execute(this::close);
  }

  @Override
  public void started(boolean isDurable) {
    sentNanos = loop.nanoTime();
    breakSilence();
  }

  @Override
  public boolean hasRoom() {
    return stream.isReady();
  }

  @Override
  public void accept(FeedEvent event) {
    FeedResponse.Builder response = FeedResponse.newBuilder();
    if (event instanceof FeedEvent.Changes batch) {
      batch.changes().forEach(change -> response.addChanges(change.toMessage()));
    } else if (event instanceof FeedEvent.Resolved resolved) {
      response
          .getCutBuilder()
          .setToken(resolved.cut().token().toString())
          .setTimeMs(resolved.cut().time().toEpochMilli());
    } else if (event instanceof FeedEvent.Delayed delayed) {
      response.setDelay(delayed.reason());
    }
    send(response.build());
  }

  @Override
  public void failed(FlotillaException failure) {
    fail(ClientFailures.ofRead(failure));
  }

  private void begin(ByteString frame) {
    try {
      FeedSpec spec = specOf(FeedRequest.parseFrom(frame));
      prefix = spec.prefix();
      Optional<RpcFailure> refusal = denial().or(() -> stream.access().charge(1));
      if (refusal.isPresent()) {
        fail(refusal.get());
      } else {
        run = Optional.of(new FeedRun(watchers, cuts, spec, PlainWatch.DEADLINE_NANOS, this));
        stats.streams++;
        run.get().start();
      }
    } catch (InvalidProtocolBufferException malformed) {
      fail(new RpcFailure(RpcFailure.Code.INVALID_ARGUMENT, "malformed request"));
    } catch (FlotillaException invalid) {
      failed(invalid);
    }
  }

  private static FeedSpec specOf(FeedRequest request) {
    long millis = Integer.toUnsignedLong(request.getIntervalMs());
    return new FeedSpec(
        request.getPrefix(),
        Optional.of(request.getToken()).filter(text -> !text.isEmpty()).map(WatchToken::parse),
        millis == 0 ? FeedSpec.INTERVAL_DEFAULT : Duration.ofMillis(millis));
  }

  private Optional<RpcFailure> denial() {
    return BackupAccess.checkRead(stream.access(), prefix);
  }

  private void breakSilence() {
    long leftNanos = sentNanos + PlainWatch.SILENCE_NANOS_MAX - loop.nanoTime();
    silence =
        Optional.of(
            loop.schedule(
                leftNanos > 0 ? leftNanos : PlainWatch.SILENCE_NANOS_MAX, this::breakSilence));
    if (leftNanos <= 0 && hasRoom()) {
      send(FeedResponse.getDefaultInstance());
    }
  }

  /** Checks the right again, because it may have been revoked. */
  private void send(FeedResponse response) {
    Optional<RpcFailure> denial = denial();
    if (denial.isPresent() || !WatchService.fits(response, stream)) {
      fail(denial.orElse(CallerMemory.FULL));
    } else if (run.isPresent()) {
      sentNanos = loop.nanoTime();
      stream.send(response.toByteString());
    }
  }

  private void fail(RpcFailure failure) {
    stream.fail(failure);
    close();
  }

  private void close() {
    silence.ifPresent(Timeout::cancel);
    if (run.isPresent()) {
      run.get().close();
      run = Optional.empty();
      stats.streams--;
    }
  }
}
