"""A simulated watchdog device: a FIFO that a node's guard feeds, and that resets the node when the guard stops feeding it."""
import os
import select
import time

from .report import in_background, now

TIMEOUT_S = 2
REBOOT_S = 2
MAGIC_CLOSE = b"V"


def watch(machines, node, report, device):
    last_fed, boot = None, None
    while True:
        readable = select.select([device], [], [], 0.1)[0]
        if machines.pid(node) != boot:  # After a boot, the device is not armed until it is fed.
            last_fed, boot = None, machines.pid(node)
        if readable:
            last_fed = None if os.read(device, 4096).endswith(MAGIC_CLOSE) else now()
        elif last_fed is not None and now() - last_fed > TIMEOUT_S:
            report.say(f"watchdog: resetting {node}, {now() - last_fed:.1f} s after it was last fed")
            last_fed = None
            machines.power_off(node)
            time.sleep(REBOOT_S)
            if node not in machines.held_off:
                machines.power_on(node)


def attach(machines, node, report):
    """Gives the node a watchdog.  Its daemons are killed, and the lab starts them again with the new setting."""
    name = f"watchdog-{node}"
    os.mkfifo(machines.share / name)
    in_background(watch, machines, node, report, os.open(machines.share / name, os.O_RDWR | os.O_NONBLOCK))
    machines.must_run(node, "sh", "-c", "cat >>/etc/holdfast/guard.conf && pkill -KILL -x 'holdfast-guard|holdfastd'",
                      text=f"watchdog = /mnt/{name}\nwatchdog-timeout = {TIMEOUT_S}s\n")
