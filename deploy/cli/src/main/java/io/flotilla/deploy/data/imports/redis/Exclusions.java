package io.flotilla.deploy.data.imports.redis;

import com.google.protobuf.ByteString;
import io.flotilla.base.text.KeyText;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.data.Arguments;
import io.flotilla.shardkv.redis.CommandError;
import io.flotilla.shardkv.redis.Databases;
import io.flotilla.shardkv.redis.Glob;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The patterns of {@code --exclude}, and what they have matched. One thread. */
final class Exclusions {
  private final Map<ByteString, Glob> patterns = new LinkedHashMap<>();
  private final Set<ByteString> unused = new LinkedHashSet<>();
  private long count;

  Exclusions(List<String> typed) {
    for (String each : typed) {
      ByteString pattern = Arguments.bytes(each);
      try {
        patterns.put(pattern, new Glob(pattern));
      } catch (CommandError tooLong) {
        throw CommandFailure.usage("a pattern of --exclude is too long");
      }
      unused.add(pattern);
    }
  }

  /**
   * Whether the key is excluded. A pattern applies to all databases, unless it spells out the
   * prefix with which the import lists the keys of one. So {@code r*} does not match all of {@code
   * redis-db1/}.
   */
  boolean takes(int database, ByteString name) {
    ByteString prefix = Databases.anyPrefix(database);
    boolean isExcluded = false;
    for (Map.Entry<ByteString, Glob> each : patterns.entrySet()) {
      Glob glob = each.getValue();
      ByteString key = glob.prefix().startsWith(prefix) ? prefix.concat(name) : name;
      if (key.startsWith(glob.prefix()) && glob.matches(key)) {
        unused.remove(each.getKey());
        isExcluded = true;
      }
    }
    count += isExcluded ? 1 : 0;
    return isExcluded;
  }

  /** How many keys were excluded since the last call. */
  long takeCount() {
    long taken = count;
    count = 0;
    return taken;
  }

  List<String> warnings() {
    return unused.stream()
        .map(pattern -> "--exclude " + KeyText.quoted(pattern) + " matches no key")
        .toList();
  }
}
