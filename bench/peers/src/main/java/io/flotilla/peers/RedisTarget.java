package io.flotilla.peers;

import com.google.protobuf.ByteString;
import io.flotilla.bench.load.Target;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Response;

/**
 * A Redis primary. All waiting calls go out as one pipeline, and one {@code WAIT 1} covers its
 * writes. This is not linearizable: a failover can lose an acknowledged write.
 */
final class RedisTarget implements Target {
  private final BlockingQueue<Call<?>> waiting = new LinkedBlockingQueue<>();

  RedisTarget(String address) {
    Thread sender = new Thread(() -> sendAll(address), "redis");
    sender.setDaemon(true);
    sender.start();
  }

  private record Call<T>(
      boolean isWrite, Function<Pipeline, Response<T>> command, CompletableFuture<T> answer) {
    /** Returns what completes the call once the pipeline is answered. */
    Runnable addTo(Pipeline pipeline) {
      Response<T> response = command.apply(pipeline);
      return () -> answer.complete(response.get());
    }
  }

  @Override
  public CompletableFuture<Optional<ByteString>> get(ByteString key) {
    return call(false, pipeline -> pipeline.get(key.toByteArray()))
        .thenApply(value -> Optional.ofNullable(value).map(ByteString::copyFrom));
  }

  @Override
  public CompletableFuture<Void> put(ByteString key, ByteString value) {
    return call(true, pipeline -> pipeline.set(key.toByteArray(), value.toByteArray()))
        .thenAccept(ok -> {});
  }

  private <T> CompletableFuture<T> call(boolean isWrite, Function<Pipeline, Response<T>> command) {
    Call<T> call = new Call<>(isWrite, command, new CompletableFuture<>());
    waiting.add(call);
    return call.answer();
  }

  private void sendAll(String address) {
    try (Jedis redis = new Jedis(HostAndPort.from(address))) {
      while (true) {
        List<Call<?>> calls = new ArrayList<>(List.of(waiting.take()));
        waiting.drainTo(calls);
        Pipeline pipeline = redis.pipelined();
        List<Runnable> completions = calls.stream().map(call -> call.addTo(pipeline)).toList();
        if (calls.stream().anyMatch(Call::isWrite)) {
          pipeline.waitReplicas(1, 0);
        }
        pipeline.sync();
        completions.forEach(Runnable::run);
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }
}
