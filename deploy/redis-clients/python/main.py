"""The Python libraries. The script `run` explains the arguments and the rules."""
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import redis

import contests
import libraries

single, second, cluster = map(int, sys.argv[1:4])
signals = Path(sys.argv[4])
stop = signals / "stop"


def count(name: str, client: redis.Redis | redis.RedisCluster) -> str:
    is_cluster = name.endswith("-cluster")
    last, errors, is_done = [0] * 16, 0, False
    while not is_done:
        is_done = stop.exists()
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
    return f"{name}: {last[0]} rounds, {errors} errors"


urls = [f"redis://127.0.0.1:{port}" for port in (single, second)]
libraries.try_all(urls[0])
one = redis.Redis("127.0.0.1", single)
# Otherwise redis-py 4.3 cannot refresh its topology once the first node that it lists has died.
many = redis.RedisCluster("127.0.0.1", cluster, dynamic_startup_nodes=False)
assert many.mget_nonatomic("python/a", "python/b") == [b"\0\xff", b"1"]
assert set(many.scan_iter("python/*")) == {b"python/a", b"python/b"}
libraries.use_lock(many)
locks = [libraries.locks(url) for url in urls]
limiters = [libraries.limiter(url) for url in urls]

with ThreadPoolExecutor() as threads:
    counters = [threads.submit(count, "python", one), threads.submit(count, "python-cluster", many)]
    locking = threads.submit(contests.for_locks, locks, stop)
    limiting = threads.submit(contests.for_limiters, limiters, stop)
    (signals / "python.ready").touch()
    for counter in counters:
        print(counter.result())
    locking.result()
    print("works: redis-py's Lock")
    limiting.result()
    print("works: Flask-Limiter")
