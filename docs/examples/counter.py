"""Increments a key exactly TIMES times: counter.py HOST:PORT,... KEY TIMES"""

import itertools
import sys
import time

import grpc
from flotilla.v1 import kv_pb2 as kv
from flotilla.v1.kv_pb2_grpc import KvStub

FINAL = {"INVALID_ARGUMENT", "SESSION_EXPIRED", "STALE", "UNAUTHENTICATED", "PERMISSION_DENIED"}


class Writer:
    """Makes one write at a time. After an error, the write has taken effect at most once."""

    def __init__(self, endpoints):
        self.nodes = itertools.cycle([KvStub(grpc.insecure_channel(e)) for e in endpoints])
        self.node = next(self.nodes)
        self.session = self.seq = self.renew_at = 0

    def write(self, **request):
        if time.monotonic() >= self.renew_at:
            self.retry(self.open_session)
        self.seq += 1
        # The id is chosen once, before the retries.
        op = kv.OpId(session=self.session, seq=self.seq, first_incomplete=self.seq)
        batch = kv.BatchRequest(operations=[kv.Operation(op=op, **request)])
        return self.retry(lambda: self.execute(batch))

    def open_session(self):
        asked = time.monotonic()
        opened = self.node.OpenSession(kv.OpenSessionRequest(), timeout=2)
        self.session, self.seq = opened.session, 0
        self.renew_at = asked + opened.remaining_nanos / 2e9

    def execute(self, batch):
        outcome = self.node.Execute(batch, timeout=2).outcomes[0]
        if outcome.HasField("refusal"):
            raise Refused(kv.Refusal.Code.Name(outcome.refusal.code), outcome.refusal.message)
        return outcome

    def retry(self, attempt):
        deadline = time.monotonic() + 60
        while True:
            try:
                return attempt()
            except (Refused, grpc.RpcError) as failure:
                if code_of(failure) in FINAL or time.monotonic() > deadline:
                    self.renew_at = 0
                    raise
            self.node = next(self.nodes)
            time.sleep(0.1)


class Refused(Exception):
    """The code and message of a refusal."""


def code_of(failure):
    if isinstance(failure, Refused):
        return failure.args[0]
    return dict(failure.trailing_metadata() or ()).get("flotilla-code")


if __name__ == "__main__":
    endpoints, key, times = sys.argv[1:]
    writer = Writer(endpoints.split(","))
    for _ in range(int(times)):
        outcome = writer.write(increment=kv.IncrementRequest(key=key.encode(), delta=1))
        print(outcome.increment.value)
