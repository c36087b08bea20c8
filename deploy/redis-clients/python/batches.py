"""Large batches, which these libraries send as one MULTI or MSET. It gets the port of a single face."""
# Only ../run installs these libraries, so the type checker does not find them.
# mypy: disable-error-code="import-not-found"
import sys

import redis
import rq
from django.conf import settings
from django.core.cache import CacheHandler

settings.configure()
url = f"redis://127.0.0.1:{sys.argv[1]}/2"
client = redis.from_url(url)


def set_and_get(count: int, value: bytes) -> None:
    pipeline = client.pipeline()
    for i in range(count):
        pipeline.set(f"batch/{i}", value)
    assert pipeline.execute() == [True] * count
    for i in range(count):
        pipeline.get(f"batch/{i}")
    assert pipeline.execute() == [value] * count


def push(count: int) -> None:
    pipeline = client.pipeline()
    for i in range(count):
        pipeline.rpush("backlog", f"job{i}")
    assert pipeline.execute() == list(range(1, count + 1))


def set_many(count: int) -> None:
    backend = "django.core.cache.backends.redis.RedisCache"
    cache = CacheHandler({"default": {"BACKEND": backend, "LOCATION": url}})["default"]
    items = {f"item/{i}": i for i in range(count)}
    cache.set_many(items, 600)
    assert cache.get_many(items) == items


def enqueue_many(count: int) -> None:
    queue = rq.Queue("batch", connection=client)
    jobs = queue.enqueue_many([rq.Queue.prepare_data("math.sqrt", (i,)) for i in range(count)])
    assert queue.job_ids == [job.id for job in jobs]
    assert rq.job.Job.fetch(jobs[-1].id, connection=client).args == (count - 1,)


if __name__ == "__main__":
    set_and_get(5_000, b"small")
    set_and_get(500, b"x" * 3_000)
    push(50_000)
    set_many(10_000)
    enqueue_many(10_000)
    client.flushdb()
