#!/usr/bin/env python3
"""receivers.py ADDRESS DIRECTORY - a mail server (port 25) and a webhook receiver (port 8080) for tests.

A mail to NAME@... or a request for /NAME is appended to DIRECTORY/NAME. While DIRECTORY/NAME.status exists, the server
answers with the status code in that file instead, and creates DIRECTORY/NAME.refused."""
import http.server
import pathlib
import re
import socketserver
import sys
import threading

address, directory = sys.argv[1], pathlib.Path(sys.argv[2])


def refusal(name):
    try:
        status = int((directory / f"{name}.status").read_text() or 0)
    except FileNotFoundError:
        return 0
    (directory / f"{name}.refused").touch()
    return status


def store(name, content):
    with open(directory / name, "ab", buffering=0) as file:
        file.write(content)


class Mail(socketserver.StreamRequestHandler):
    def say(self, status):
        self.wfile.write(b"%d test\r\n" % status)

    def receive(self, names):
        self.say(354)
        text = b""
        for line in self.rfile:
            if line == b".\r\n":
                for name in names:
                    store(name, text.replace(b"\r", b""))
                return
            text += line

    def handle(self):
        names = []
        self.say(220)
        for line in self.rfile:
            command, status = line[:4].upper(), 0
            if command == b"RCPT":
                name = re.search(r"<(\w+)", line.decode())[1]
                status = refusal(name)
                names += [] if status else [name]
            elif command == b"DATA":
                self.receive(names)
            self.say(221 if command == b"QUIT" else status or 250)


class Webhook(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        name, body = re.match(r"/(\w+)", self.path)[1], self.rfile.read(int(self.headers["Content-Length"]))
        status = refusal(name) if self.headers["Content-Type"] == "application/json" else 415
        if not status:
            (directory / f"{name}.headers").write_text(str(self.headers))
            store(name, body + b"\n")
        self.send_response(status or 204)
        self.end_headers()


mail = socketserver.ThreadingTCPServer((address, 25), Mail)
webhook = socketserver.ThreadingTCPServer((address, 8080), Webhook)
directory.mkdir()
threading.Thread(target=mail.serve_forever).start()
webhook.serve_forever()
