"""A network that delays and loses packets, for kernels without netem.

Usage: network.py DELAY_MS LOSS_PERCENT HOST...

It creates the TUN device hostN for each number N, and hands each IPv4 packet to the device whose
number is the last byte of its destination. The caller gives the devices their addresses, and may
move them into other namespaces. On SIGTERM, it prints how many packets it has carried and lost.
"""

import fcntl
import os
import random
import select
import signal
import struct
import sys
import time
from collections import deque
from collections.abc import Iterator

# From linux/if_tun.h.
TUNSETIFF = 0x400454CA
IFF_TUN = 0x0001
IFF_NO_PI = 0x1000

PACKET_BYTES_MAX = 65535
LAST_BYTE_OF_DESTINATION = 19

# A busy device must not keep the packets of the others beyond their delay.
PACKETS_A_READ = 32


def create_device(host: int) -> int:
    device = os.open("/dev/net/tun", os.O_RDWR | os.O_NONBLOCK)
    fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH22x", f"host{host}".encode(), IFF_TUN | IFF_NO_PI))
    return device


def waiting_packets(device: int) -> Iterator[bytes]:
    for _ in range(PACKETS_A_READ):
        try:
            yield os.read(device, PACKET_BYTES_MAX)
        except BlockingIOError:
            return


def carry(devices: dict[int, int], delay: float, loss: float) -> None:
    in_flight: deque[tuple[float, int, bytes]] = deque()
    carried = lost = 0
    try:
        while True:
            timeout = max(0.0, in_flight[0][0] - time.monotonic()) if in_flight else None
            readable, _, _ = select.select(list(devices.values()), [], [], timeout)
            now = time.monotonic()
            for source in readable:
                for packet in waiting_packets(source):
                    if packet[0] >> 4 != 4 or packet[LAST_BYTE_OF_DESTINATION] not in devices:
                        continue
                    if random.random() < loss:
                        lost += 1
                    else:
                        in_flight.append((now + delay, devices[packet[LAST_BYTE_OF_DESTINATION]], packet))
            while in_flight and in_flight[0][0] <= now:
                _, destination, packet = in_flight.popleft()
                os.write(destination, packet)
                carried += 1
    finally:
        print(f"network: {carried} packets carried, {lost} lost")


if __name__ == "__main__":
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    carry({int(host): create_device(int(host)) for host in sys.argv[3:]}, float(sys.argv[1]) / 1000, float(sys.argv[2]) / 100)
