"""traffic.py - real servers and clients for tests/ipvs/machine, in one process each.

  serve ADDRESS...           answers HTTP on port 80 of each address with its name, with keep-alive; an address that
                             has a file in the directory `dead' refuses connections
  client DIRECTORY ADDRESS   takes commands from files in DIRECTORY and answers in `said': `fetch' makes N new
                             connections, `reuse' connects from port N, and `hold' keeps a connection open
"""
import os, selectors, socket, sys, time


def serve(addresses):
    loop = selectors.DefaultSelector()
    listeners = {}

    def answer(client, name):
        try:
            request = client.recv(4096)
            if request:
                client.sendall(b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s" % (len(name), name.encode()))
                if b"Connection: close" not in request:
                    return
        except OSError:
            pass
        loop.unregister(client)
        client.close()

    while True:
        for address in addresses:
            dead = os.path.exists("dead/" + address)
            if dead and address in listeners:
                loop.unregister(listeners[address])
                listeners.pop(address).close()
            elif not dead and address not in listeners:
                listener = socket.create_server((address, 80), backlog=100)
                loop.register(listener, selectors.EVENT_READ, None)
                listeners[address] = listener
        for key, _ in loop.select(0.1):
            if key.data is None:
                client, _ = key.fileobj.accept()
                loop.register(client, selectors.EVENT_READ, key.fileobj.getsockname()[0])
            else:
                answer(key.fileobj, key.data)


def ask(connection):
    connection.sendall(b"GET / HTTP/1.1\r\nHost: test\r\n\r\n")
    data = b""
    while b"\r\n\r\n" not in data or len(data.split(b"\r\n\r\n", 1)[1]) < 9:
        more = connection.recv(4096)
        if not more:
            return "closed"
        data += more
    return data.split(b"\r\n\r\n", 1)[1].decode()


def fetch(address):
    try:
        with socket.create_connection((address, 80), timeout=3) as connection:
            return ask(connection)
    except OSError as error:
        return type(error).__name__


def reuse(address, port):
    """A connection from this port; the server closes it, so that the port is free at once."""
    try:
        with socket.create_connection((address, 80), timeout=3, source_address=("", port)) as connection:
            connection.sendall(b"GET / HTTP/1.1\r\nHost: test\r\nConnection: close\r\n\r\n")
            data = b""
            while more := connection.recv(4096):
                data += more
            return data.split(b"\r\n\r\n", 1)[1].decode()
    except OSError as error:
        return type(error).__name__


def client(folder, address):
    held = []
    while True:
        for order in sorted(os.listdir(folder)):
            if not order.startswith("order-"):
                continue
            words = open(f"{folder}/{order}").read().split()
            os.unlink(f"{folder}/{order}")
            if words[0] == "fetch":
                said = [fetch(address) for _ in range(int(words[1]))]
            elif words[0] == "reuse":
                said = [reuse(address, int(words[1]))]
            elif words[0] == "hold":
                held.append(socket.create_connection((address, 80), timeout=3))
                said = [ask(held[-1])]
            else:
                said = []
                for connection in held:
                    try:
                        said.append(ask(connection))
                    except OSError as error:
                        said.append(type(error).__name__)
            with open(f"{folder}/said.new", "w") as out:
                out.write(" ".join(said) + "\n")
            os.rename(f"{folder}/said.new", f"{folder}/said")
        time.sleep(0.1)


if __name__ == "__main__":
    serve(sys.argv[2:]) if sys.argv[1] == "serve" else client(*sys.argv[2:])
