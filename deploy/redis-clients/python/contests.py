"""Two clients at different nodes contend for locks and limiters. The script `run` has the rules."""
import itertools
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

KEYS = 16
LIMIT = 3
ADMITTED_BY_VISIT = (2, 1, 0)

Release = Callable[[], None]
TryLock = Callable[[str], Release | None]
Admit = Callable[[str], bool]


def rounds(stop: Path) -> Iterator[int]:
    """The last round begins after the faults."""
    for number in itertools.count():
        is_last = stop.exists()
        yield number
        if is_last:
            return


def keys() -> Iterator[str]:
    for key in range(KEYS):
        time.sleep(0.05)
        yield str(key)


def for_locks(sides: list[TryLock], stop: Path) -> None:
    held: dict[str, list[Release | None]] = {}
    with ThreadPoolExecutor() as threads:
        for _ in rounds(stop):
            for key in keys():
                held[key] = list(threads.map(lambda side: side(key), sides))
                assert held[key].count(None) == 1, f"lock {key} has the holders {held[key]}"
            for key in keys():
                loser = sides[held[key].index(None)]
                assert loser(key) is None, f"lock {key} has a second holder"
                for release in filter(None, held[key]):
                    release()


def for_limiters(sides: list[Admit], stop: Path) -> None:
    with ThreadPoolExecutor() as threads:
        for number in rounds(stop):
            for wanted in ADMITTED_BY_VISIT:
                for key in keys():
                    admitted = sum(threads.map(lambda side: side(f"{number}-{key}"), sides))
                    assert admitted == wanted, f"limiter {key} admitted {admitted}, not {wanted}"
