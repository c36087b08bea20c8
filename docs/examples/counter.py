"""counter.py HOST:PORT,... KEY TIMES [LEASE]

Increments KEY exactly TIMES times. One transaction then appends the sum to {KEY}/log and puts it
into {KEY}/last, under the lease if one is given that was granted for KEY.
"""

import itertools
import sys
import time

import grpc
from flotilla.v1 import kv_pb2 as kv
from flotilla.v1.kv_pb2_grpc import KvStub

# Every other code is final. A failure without a code has not come from a node.
RETRY = {None, "UNAVAILABLE", "BUSY", "NOT_LEADER", "WRONG_OWNER", "UNKNOWN", "UNKNOWN_OUTCOME", "NO_ANSWER"}


class Writer:
    """Makes one write at a time. After an error, the write has taken effect at most once."""

    def __init__(self, endpoints):
        self.nodes = itertools.cycle([KvStub(grpc.insecure_channel(e)) for e in endpoints])
        self.node = next(self.nodes)
        self.session = self.seq = self.renew_at = 0

    def write(self, **request):
        # The id is chosen once, before the retries.
        batch = kv.BatchRequest(operations=[kv.Operation(op=self.next_id(), **request)])
        return self.retry(lambda: self.execute(batch))

    def transact(self, **transaction):
        request = kv.TransactRequest(op=self.next_id(), **transaction)
        return self.retry(lambda: self.node.Transact(request, timeout=2))

    def next_id(self):
        if time.monotonic() >= self.renew_at:
            self.retry(self.open_session)
        self.seq += 1
        return kv.OpId(session=self.session, seq=self.seq, first_incomplete=self.seq)

    def open_session(self):
        asked = time.monotonic()
        opened = self.node.OpenSession(kv.OpenSessionRequest(), timeout=2)
        self.session, self.seq = opened.session, 0
        self.renew_at = asked + opened.remaining_nanos / 2e9

    def execute(self, batch):
        outcome = self.node.Execute(batch, timeout=2).outcomes[0]
        if outcome.HasField("refusal"):
            refusal = outcome.refusal
            raise Refused("NO_SPACE" if refusal.no_space else kv.Refusal.Code.Name(refusal.code), refusal.message)
        return outcome

    def retry(self, attempt):
        deadline = time.monotonic() + 60
        while True:
            try:
                return attempt()
            except (Refused, grpc.RpcError) as failure:
                if code_of(failure) not in RETRY or time.monotonic() > deadline:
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


def main(endpoints, key, times, lease=None):
    writer = Writer(endpoints.split(","))
    total = 0
    for _ in range(int(times)):
        total = writer.write(increment=kv.IncrementRequest(key=key.encode(), delta=1)).increment.value
        print(total)
    log = kv.Write(key=f"{{{key}}}/log".encode(), append=f"{total} ".encode())
    expiry = kv.Expiry(lease=kv.LeaseId(key=key.encode(), id=int(lease))) if lease else None
    last = kv.Write(key=f"{{{key}}}/last".encode(), put=str(total).encode(), expiry=expiry)
    writer.transact(then=[log, last])


if __name__ == "__main__":
    main(*sys.argv[1:])
