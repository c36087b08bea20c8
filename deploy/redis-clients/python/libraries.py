"""Ordinary uses of the libraries that build on redis-py."""
import flask
import flask_caching
import flask_limiter
import flask_session
import redis
from django.conf import settings
from django.core.cache import CacheHandler

from contests import LIMIT, Admit, Release, TryLock

settings.configure()


def commands(url: str) -> None:
    client = redis.from_url(url)
    assert client.pipeline().set("python/a", b"\0\xff").incr("python/b").execute() == [True, 1]
    assert sorted(client.scan_iter("python/*")) == [b"python/a", b"python/b"]

    def copy(pipeline: redis.client.Pipeline) -> None:
        value = pipeline.get("python/b")
        pipeline.multi()
        pipeline.set("python-copy", value)

    client.transaction(copy, "python/b")
    assert client.get("python-copy") == b"1"


def django_cache(url: str, backend: str) -> None:
    database_0 = redis.from_url(url)
    database_0.set("django-bystander", "kept")
    cache = CacheHandler({"default": {"BACKEND": backend, "LOCATION": f"{url}/1"}})["default"]
    cache.set("a", 1, 600)
    assert not cache.add("a", 5)
    assert cache.touch("a", 900)
    assert cache.incr("a") == 2
    cache.set_many({"b": 3, "c": "text"})
    assert cache.delete("b")
    assert cache.get_many(["a", "b", "c"]) == {"a": 2, "c": "text"}
    cache.clear()
    assert cache.get_many(["a", "c"]) == {}
    assert database_0.get("django-bystander") == b"kept"


def flask_cache(url: str) -> None:
    config = {"CACHE_TYPE": "RedisCache", "CACHE_REDIS_URL": url}
    cache = flask_caching.Cache(flask.Flask("cache"), config=config)
    cache.set("a", 1)
    cache.set_many({"b": 2, "c": 3})
    cache.delete("b")
    assert cache.get_many("a", "b", "c") == [1, None, 3]
    cache.clear()
    assert cache.get("a") is None


def flask_sessions(url: str) -> None:
    app = flask.Flask("sessions")
    app.config.update(SESSION_TYPE="redis", SESSION_REDIS=redis.from_url(url))
    flask_session.Session(app)

    @app.get("/")
    def visit() -> str:
        flask.session["visits"] = flask.session.get("visits", 0) + 1
        return str(flask.session["visits"])

    browser = app.test_client()
    assert [browser.get("/").text, browser.get("/").text] == ["1", "2"]


def use_lock(client: redis.Redis | redis.RedisCluster) -> None:
    with client.lock("invoice/7", timeout=60) as lock:
        lock.extend(30)
    assert not lock.locked()


def locks(url: str) -> TryLock:
    client = redis.from_url(url)
    use_lock(client)

    def try_lock(key: str) -> Release | None:
        lock = client.lock(f"python-lock/{key}", timeout=600, thread_local=False)
        return lock.release if lock.acquire(blocking=False) else None

    return try_lock


def limiter(url: str) -> Admit:
    app = flask.Flask("limiter")
    app.testing = True  # An error of the store is then raised, and is not taken for a refusal.
    flask_limiter.Limiter(
        lambda: flask.request.args["user"], app=app, default_limits=[f"{LIMIT} per hour"], storage_uri=url
    )
    app.get("/")(lambda: "welcome")
    return lambda user: app.test_client().get(f"/?user={user}").status_code == 200


def try_all(url: str) -> None:
    commands(url)
    print("works: redis-py")
    django_cache(url, "django.core.cache.backends.redis.RedisCache")
    print("works: Django's cache")
    django_cache(url, "django_redis.cache.RedisCache")
    print("works: django-redis")
    flask_cache(url)
    print("works: Flask-Caching")
    flask_sessions(url)
    print("works: Flask-Session")
