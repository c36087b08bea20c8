package io.flotilla.shardkv.redis.commit;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.redis.commands.ListingRules;
import io.flotilla.shardkv.redis.keyspace.Cursors;
import io.flotilla.shardkv.redis.keyspace.Keyspace;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.ReplyWriter;
import io.flotilla.shardkv.redis.resp.Request;
import io.flotilla.shardkv.redis.store.Store;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * KEYS and SCAN in the scripts of one {@link Commit}. A run that asks for a new listing ends, the
 * node makes that listing as it would for a client, and the next run finds it here. No commit
 * compares a listing, so it is no more atomic than outside a script. Owned by the loop, which
 * leaves it alone during a run.
 */
final class Listings {

  private final Map<Request, Reply> replies = new LinkedHashMap<>();
  private Optional<Cursors> cursors = Optional.empty();
  private long bytes;

  Optional<Reply> find(Request request) {
    return Optional.ofNullable(replies.get(request));
  }

  long bytes() {
    return bytes;
  }

  /** Lists the keys of all shards, with the rights of the job's caller. */
  void make(Request request, Store store, Job job, Runnable then) {
    cursors = cursors.or(() -> Optional.of(new Cursors()));
    new Keyspace(store, cursors.orElseThrow(), Optional.empty(), job.caller().memory())
        .execute(
            ListingRules.ruleOf(request.keyword(0)).orElseThrow().command(),
            request,
            job.caller().access(),
            reply -> {
              replies.put(request, reply);
              bytes += ReplyWriter.bytesMax(reply);
              bytes += request.words().stream().mapToLong(ByteString::size).sum();
              then.run();
            });
  }
}
