"""watch.py HOST:PORT,... PREFIX COUNT

Prints the next COUNT changes of the keys with PREFIX. It misses none when a node fails, because it
resumes at the next node from the last token.
"""

import itertools
import sys
import threading
import time
from collections.abc import Iterator

import grpc
from flotilla.v1 import watch_pb2 as watch
from flotilla.v1.watch_pb2_grpc import WatchesStub

# Every other code is final, such as TOO_OLD. A failure without a code has not come from a node.
RETRY = {None, "UNAVAILABLE", "BUSY"}

# A node that is not frozen or cut off sends a response at least every 5 s.
SILENCE_SECONDS = 15


def responses(node: WatchesStub, request: watch.WatchKeysRequest) -> Iterator[watch.WatchKeysResponse]:
    stream = node.Watch(request)
    while True:
        timer = threading.Timer(SILENCE_SECONDS, stream.cancel)
        timer.start()
        try:
            response = next(stream, None)
        finally:
            timer.cancel()
        if response is None:
            return
        yield response


def changes(endpoints: list[str], prefix: bytes) -> Iterator[watch.KeyEvent]:
    request = watch.WatchKeysRequest(prefix=prefix)
    for node in itertools.cycle([WatchesStub(grpc.insecure_channel(each)) for each in endpoints]):
        try:
            for response in responses(node, request):
                if not request.token:
                    print("watching", file=sys.stderr)
                yield from response.changes
                request.token = response.token
        except grpc.RpcError as failure:
            if dict(failure.trailing_metadata() or ()).get("flotilla-code") not in RETRY:
                raise
        time.sleep(0.1)


def main(endpoints: str, prefix: str, count: str) -> None:
    for change in itertools.islice(changes(endpoints.split(","), prefix.encode()), int(count)):
        value = "deleted" if change.deleted else change.value.decode(errors="replace")
        print(change.key.decode(errors="replace"), value, flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
