"""A network namespace in which this process can open sockets and run ip(8), without the cost of `lab exec`."""
import ctypes
import os
import socket
import subprocess
from contextlib import contextmanager
from pathlib import Path

CLONE_NEWNET = 0x40000000
OWN = "/proc/thread-self/ns/net"
libc = ctypes.CDLL(None, use_errno=True)


def checked(result):
    if result != 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))


@contextmanager
def returning():
    home = os.open(OWN, os.O_RDONLY)
    try:
        yield
    finally:
        checked(libc.setns(home, CLONE_NEWNET))
        os.close(home)


class Namespace:
    def __init__(self, pid=None):
        """The namespace of that process, or a new one that lasts until it is closed."""
        with returning():
            if pid is None:
                checked(libc.unshare(CLONE_NEWNET))
            self.fd = os.open(OWN if pid is None else f"/proc/{pid}/ns/net", os.O_RDONLY)
        self.path = f"/proc/{os.getpid()}/fd/{self.fd}"
        self.sockets = []

    @contextmanager
    def entered(self):
        with returning():
            checked(libc.setns(self.fd, CLONE_NEWNET))
            yield

    def socket(self, *arguments, keep=True):
        with self.entered():
            opened = socket.socket(*arguments)
        opened.setblocking(False)
        if keep:
            self.sockets.append(opened)
        return opened

    def ip(self, *commands, options=(), check=True):
        with self.entered():
            done = subprocess.run(["ip", *options, "-force", "-batch", "-"], input="\n".join(commands) + "\n", text=True,
                                  capture_output=True)
        if check and done.returncode != 0:
            raise RuntimeError(f"ip {'; '.join(commands)}: {done.stderr}")
        return done.stdout

    def sysctl(self, *settings):
        with self.entered():
            for setting in settings:
                name, value = setting.split("=")
                Path("/proc/sys/net", name.removeprefix("net.").replace(".", "/")).write_text(value)

    def close(self):
        for opened in self.sockets:
            opened.close()
        os.close(self.fd)


def drain(opened):
    """The packets that are waiting in a socket."""
    while True:
        try:
            yield opened.recvfrom(65536)
        except BlockingIOError:
            return
