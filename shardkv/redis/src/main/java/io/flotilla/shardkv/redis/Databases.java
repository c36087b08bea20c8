package io.flotilla.shardkv.redis;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.redis.Command.Flag;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The numbered databases. Database 0 is the whole store, and each other one is a prefix of its
 * keys. A prefix has no braces, so a key keeps its tag. Pure.
 */
public final class Databases {
  public static final int COUNT = 16;
  public static final Reply OUT_OF_RANGE = Reply.error("DB index is out of range");

  private static final List<ByteString> PREFIXES =
      IntStream.range(0, COUNT).mapToObj(Databases::anyPrefix).toList();

  private Databases() {}

  public static boolean exists(long database) {
    return database >= 0 && database < COUNT;
  }

  public static ByteString prefix(int database) {
    return PREFIXES.get(database);
  }

  /** The same, also for a database that only another server has. */
  public static ByteString anyPrefix(int database) {
    return ByteString.copyFromUtf8(database == 0 ? "" : "redis-db" + database + "/");
  }

  /** The name of a stored key for the clients of its database. */
  public static ByteString nameOf(ByteString key, int database) {
    return key.substring(prefix(database).size());
  }

  /** Gives the keys of a client's request their prefix, before anything checks or routes them. */
  public static Request place(Command command, Request request, int database) {
    if (database == 0) {
      return request;
    }
    List<ByteString> words = new ArrayList<>(request.words());
    if (command.has(Flag.STORES)) {
      words.set(1, prefix(database).concat(words.get(1)));
    }
    int end = command.keysEnd(request);
    for (int index = command.keysStart(request); index < end; index += command.keyStep()) {
      // SAFETY redis-databases-are-apart: the command would use the key of database 0
      words.set(index, prefix(database).concat(words.get(index)));
    }
    return new Request(words, database);
  }
}
