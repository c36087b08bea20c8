"""redis-py. The script `run` explains the arguments and the rules."""
import os
import sys
import time
from concurrent.futures import ThreadPoolExecutor

import redis

single, cluster, signals = int(sys.argv[1]), int(sys.argv[2]), sys.argv[3]


def count(name, client):
    is_cluster = name.endswith("-cluster")
    last, errors, is_done = [0] * 16, 0, False
    while not is_done:
        is_done = os.path.exists(f"{signals}/stop")
        for i, before in enumerate(last):
            time.sleep(0.02)
            try:
                last[i] = client.incr(f"{name}-count/{i}")
            except (redis.RedisError, redis.exceptions.RedisClusterException):
                if not is_cluster:
                    raise
                errors, is_done = errors + 1, False
                continue
            assert last[i] > before if is_cluster else last[i] == before + 1, (name, before, last[i])
    print(f"{name}: {last[0]} rounds, {errors} errors")


one = redis.Redis("127.0.0.1", single)
assert one.pipeline().set("python/a", b"\0\xff").incr("python/b").execute() == [True, 1]
assert sorted(one.scan_iter("python/*")) == [b"python/a", b"python/b"]
# Otherwise redis-py 4.3 cannot refresh its topology once the first node that it lists has died.
many = redis.RedisCluster("127.0.0.1", cluster, dynamic_startup_nodes=False)
assert many.mget_nonatomic("python/a", "python/b") == [b"\0\xff", b"1"]
assert set(many.scan_iter("python/*")) == {b"python/a", b"python/b"}

with ThreadPoolExecutor() as threads:
    counters = [threads.submit(count, "python", one), threads.submit(count, "python-cluster", many)]
    open(f"{signals}/python.ready", "w").close()
    for counter in counters:
        counter.result()
