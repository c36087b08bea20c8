package io.flotilla.shardkv.redis;

import io.flotilla.shardkv.redis.resp.Request;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * All commands of Redis 7.0.15, whether the port has them or not. Each is written as its name and
 * arity in the reply to {@code COMMAND}, where a bar stands before a subcommand. Immutable.
 */
public final class RedisCommands {
  /** Which scripts may call a command. */
  public enum Use {
    ANY_SCRIPT,
    WRITING_SCRIPT,
    NO_SCRIPT
  }

  /** A command or subcommand. If its arity is negative, that is the least number of words. */
  public record Entry(int arity, Use use) {
    public boolean fits(Request request) {
      return arity >= 0 ? request.size() == arity : request.size() >= -arity;
    }
  }

  private static final String FOR_ANY_SCRIPT =
      """
      acl:-2 acl|help:2 asking:1 bitcount:-2 bitfield_ro:-2 bitpos:-3 client:-2 client|help:2
      cluster:-2 cluster|addslots:-3 cluster|addslotsrange:-4 cluster|bumpepoch:2
      cluster|count-failure-reports:3 cluster|countkeysinslot:3 cluster|delslots:-3
      cluster|delslotsrange:-4 cluster|failover:-2 cluster|flushslots:2 cluster|forget:3
      cluster|getkeysinslot:4 cluster|help:2 cluster|info:2 cluster|keyslot:3 cluster|links:2
      cluster|meet:-4 cluster|myid:2 cluster|nodes:2 cluster|replicas:3 cluster|replicate:3
      cluster|saveconfig:2 cluster|set-config-epoch:3 cluster|setslot:-4 cluster|shards:2
      cluster|slaves:3 cluster|slots:2 command:-1 command|count:2 command|docs:-2 command|getkeys:-4
      command|getkeysandflags:-4 command|help:2 command|info:-2 command|list:-2 config:-2
      config|help:2 dbsize:1 dump:2 echo:2 exists:-2 expiretime:2 function:-2 function|help:2
      geodist:-4 geohash:-2 geopos:-2 georadius_ro:-6 georadiusbymember_ro:-5 geosearch:-7 get:2
      getbit:3 getrange:4 hexists:3 hget:3 hgetall:2 hkeys:2 hlen:2 hmget:-3 hrandfield:-2 hscan:-3
      hstrlen:3 hvals:2 info:-1 keys:2 lastsave:1 latency:-2 latency|help:2 lcs:-3 lindex:3 llen:2
      lolwut:-1 lpos:-3 lrange:4 memory:-2 memory|doctor:2 memory|help:2 memory|malloc-stats:2
      memory|purge:2 memory|stats:2 memory|usage:-3 mget:-2 module:-2 module|help:2 object:-2
      object|encoding:3 object|freq:3 object|help:2 object|idletime:3 object|refcount:3
      pexpiretime:2 pfselftest:1 ping:-1 pttl:2 pubsub:-2 pubsub|channels:-2
      pubsub|help:2 pubsub|numpat:2 pubsub|numsub:-2 pubsub|shardchannels:-2 pubsub|shardnumsub:-2
      randomkey:1 readonly:1 readwrite:1 scan:-2 scard:2 script:-2 script|help:2 sdiff:-2 select:2
      sinter:-2 sintercard:-3 sismember:3 slowlog:-2 slowlog|get:-2 slowlog|help:2 slowlog|len:2
      slowlog|reset:2 smembers:2 smismember:-3 sort_ro:-2 srandmember:-2 sscan:-3
      strlen:2 substr:4 sunion:-2 time:1 touch:-2 ttl:2 type:2 xgroup:-2 xgroup|help:2 xinfo:-2
      xinfo|consumers:4 xinfo|groups:3 xinfo|help:2 xinfo|stream:-3 xlen:2 xpending:-3 xrange:-4
      xread:-4 xrevrange:-4 zcard:2 zcount:4 zdiff:-3 zinter:-3 zintercard:-3 zlexcount:4 zmscore:-3
      zrandmember:-2 zrange:-4 zrangebylex:-4 zrangebyscore:-4 zrank:3 zrevrange:-4
      zrevrangebylex:-4 zrevrangebyscore:-4 zrevrank:3 zscan:-3 zscore:3 zunion:-3
      """;

  private static final String FOR_WRITING_SCRIPTS =
      """
      append:3 bitfield:-2 bitop:-4 blmpop:-5 bzmpop:-5 copy:-3 decr:2 decrby:3 del:-2 expire:-3
      expireat:-3 flushall:-1 flushdb:-1 geoadd:-5 georadius:-6 georadiusbymember:-5
      geosearchstore:-8 getdel:2 getex:-2 getset:3 hdel:-3 hincrby:4 hincrbyfloat:4 hmset:-4 hset:-4
      hsetnx:4 incr:2 incrby:3 incrbyfloat:3 linsert:5 lmove:5 lmpop:-4 lpop:-2 lpush:-3 lpushx:-3
      lrem:4 lset:4 ltrim:4 migrate:-6 move:3 mset:-3 msetnx:-3 persist:2 pexpire:-3 pexpireat:-3
      pfadd:-2 pfdebug:3 pfmerge:-2 psetex:4 rename:3 renamenx:3 restore:-4 restore-asking:-4
      rpop:-2 rpoplpush:3 rpush:-3 rpushx:-3 sadd:-3 sdiffstore:-3 set:-3 setbit:4 setex:4 setnx:3
      setrange:4 sinterstore:-3 smove:4 sort:-2 spop:-2 srem:-3 sunionstore:-3 swapdb:3 unlink:-2
      xack:-4 xadd:-5 xautoclaim:-6 xclaim:-6 xdel:-3 xgroup|create:-5 xgroup|createconsumer:5
      xgroup|delconsumer:5 xgroup|destroy:4 xgroup|setid:-5 xreadgroup:-7 xsetid:-3 xtrim:-4 zadd:-4
      zdiffstore:-4 zincrby:4 zinterstore:-4 zmpop:-4 zpopmax:-2 zpopmin:-2 zrangestore:-5 zrem:-3
      zremrangebylex:4 zremrangebyrank:4 zremrangebyscore:4 zunionstore:-4
      pfcount:-2 publish:3 spublish:3
      """;

  private static final String FOR_NO_SCRIPT =
      """
      acl|cat:-2 acl|deluser:-3 acl|dryrun:-4 acl|genpass:-2 acl|getuser:3 acl|list:2 acl|load:2
      acl|log:-2 acl|save:2 acl|setuser:-3 acl|users:2 acl|whoami:2 auth:-2 bgrewriteaof:1 bgsave:-1
      blmove:6 blpop:-3 brpop:-3 brpoplpush:4 bzpopmax:-3 bzpopmin:-3 client|caching:3
      client|getname:2 client|getredir:2 client|id:2 client|info:2 client|kill:-3 client|list:-2
      client|no-evict:3 client|pause:-3 client|reply:3 client|setname:3 client|tracking:-3
      client|trackinginfo:2 client|unblock:-3 client|unpause:2 cluster|reset:-2 config|get:-3
      config|resetstat:2 config|rewrite:2 config|set:-4 debug:-2 discard:1 eval:-3 eval_ro:-3
      evalsha:-3 evalsha_ro:-3 exec:1 failover:-1 fcall:-3 fcall_ro:-3 function|delete:3
      function|dump:2 function|flush:-2 function|kill:2 function|list:-2 function|load:-3
      function|restore:-3 function|stats:2 hello:-1 latency|doctor:2 latency|graph:3
      latency|histogram:-2 latency|history:3 latency|latest:2 latency|reset:-2 module|list:2
      module|load:-3 module|loadex:-3 module|unload:3 monitor:1 multi:1 psubscribe:-2 psync:-3
      punsubscribe:-1 quit:-1 replconf:-1 replicaof:3 reset:1 role:1 save:1 script|debug:3
      script|exists:-3 script|flush:-2 script|kill:2 script|load:3 shutdown:-1 slaveof:3
      ssubscribe:-2 subscribe:-2 sunsubscribe:-1 sync:1 unsubscribe:-1 unwatch:1 wait:3 watch:-2
      """;

  private static final List<String> SUBCOMMANDS_OF_PORT =
      words(
          """
          client|getname client|id client|kill client|list client|reply client|setinfo client|setname
          cluster|info cluster|keyslot cluster|replicas cluster|slaves
          cluster|myid cluster|nodes cluster|shards cluster|slots command|count command|getkeys
          command|info command|list config|get function|flush memory|usage object|encoding
          script|exists script|flush script|kill script|load pubsub|channels pubsub|numpat
          pubsub|numsub pubsub|shardchannels pubsub|shardnumsub
          """);

  private static final Map<String, Entry> BY_NAME = new LinkedHashMap<>();
  private static final Set<String> WITH_SUBCOMMANDS = new LinkedHashSet<>();

  static {
    add(FOR_ANY_SCRIPT, Use.ANY_SCRIPT);
    add(FOR_WRITING_SCRIPTS, Use.WRITING_SCRIPT);
    add(FOR_NO_SCRIPT, Use.NO_SCRIPT);
  }

  private RedisCommands() {}

  private static void add(String entries, Use use) {
    for (String entry : words(entries)) {
      int colon = entry.indexOf(':');
      BY_NAME.put(
          entry.substring(0, colon), new Entry(Integer.parseInt(entry.substring(colon + 1)), use));
      if (entry.contains("|")) {
        WITH_SUBCOMMANDS.add(entry.substring(0, entry.indexOf('|')));
      }
    }
  }

  private static List<String> words(String text) {
    return List.of(text.strip().split("\\s+", -1));
  }

  /** The name of the request's command in lower case, with its subcommand. */
  public static String nameOf(Request request) {
    String name = request.keyword(0);
    return request.size() > 1 && WITH_SUBCOMMANDS.contains(name)
        ? name + "|" + request.keyword(1)
        : name;
  }

  public static Optional<Entry> find(String name) {
    return Optional.ofNullable(BY_NAME.get(name));
  }

  /** Whether the name is that of a subcommand which the port lacks. */
  public static boolean isMissingSubcommand(String name) {
    return name.contains("|") && !SUBCOMMANDS_OF_PORT.contains(name);
  }
}
