"""ungated.py ADDRESS - answers ARP requests on eth0 past the gate, like a node whose gate does not work.

It runs on a lab node, prints its process id, and ends after two minutes at the latest.
"""
import os
import signal
import socket
import sys

ETH_P_ALL, SOL_PACKET, PACKET_QDISC_BYPASS = 3, 263, 20
ARP = bytes.fromhex("0806 0001 0800 06 04")
REQUEST, REPLY = b"\0\1", b"\0\2"


def answer(address: bytes) -> None:
    port = socket.socket(socket.AF_PACKET, socket.SOCK_RAW)
    port.setsockopt(SOL_PACKET, PACKET_QDISC_BYPASS, 1)
    port.bind(("eth0", ETH_P_ALL))
    mac = port.getsockname()[4]
    print(os.getpid(), flush=True)
    while True:
        frame, sender = port.recvfrom(64)
        if sender[2] != socket.PACKET_OUTGOING and frame[12:22] == ARP + REQUEST and frame[38:42] == address:
            port.send(frame[6:12] + mac + ARP + REPLY + mac + address + frame[22:32])


signal.alarm(120)
answer(socket.inet_aton(sys.argv[1]))
