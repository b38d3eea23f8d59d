#!/usr/bin/env python3
"""smtpd.py PORT DIRECTORY [REFUSALS] - a mail server for tests.

Stores each mail in DIRECTORY/N, preceded by its recipients.  The first REFUSALS mails get "try again later"."""
import os
import socketserver
import sys

port, folder, refusals = int(sys.argv[1]), sys.argv[2], int((sys.argv + ["0"])[3])


class Client(socketserver.StreamRequestHandler):
    def say(self, line):
        self.wfile.write(line.encode() + b"\r\n")

    def handle(self):
        global refusals
        envelope = []
        self.say("220 test")
        for line in self.rfile:
            word = line.split()[0].upper() if line.split() else b""
            if word in (b"MAIL", b"RCPT"):
                envelope.append(line)
            if word == b"DATA" and refusals > 0:
                refusals -= 1
                self.say("451 try again later")
            elif word == b"DATA":
                self.say("354 go on")
                text = []
                for part in self.rfile:
                    if part == b".\r\n":
                        break
                    text.append(part[1:] if part.startswith(b".") else part)
                name = os.path.join(folder, str(len(os.listdir(folder)) + 1))
                with open(name, "wb") as mail:
                    mail.writelines(envelope + text)
                envelope = []
                self.say("250 taken")
            elif word == b"QUIT":
                self.say("221 bye")
                return
            else:
                self.say("250 ok")


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = True


os.makedirs(folder, exist_ok=True)
Server(("127.0.0.1", port), Client).serve_forever()
