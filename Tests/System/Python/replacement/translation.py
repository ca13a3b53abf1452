"""WebSocket sessions at a scripted kubelet that speaks only SPDY. Run it with `unshare --net`."""

import json
import os
import queue
import ssl
import struct
import unittest
import zlib

import websocket
from backends import Exchange, Stream, create_network
from harness import TIMEOUT_SECONDS
from proxying import NodeCase, fill

V5 = "v5.channel.k8s.io"
HANDSHAKE = {
    "Connection": "Upgrade", "Upgrade": "websocket", "Sec-WebSocket-Version": "13", "Sec-WebSocket-Key": "a2V5a2V5a2V5a2V5a2V5aw==",
    "Sec-WebSocket-Protocol": V5}
STDIN, STDOUT, STDERR, ERROR, RESIZE, CLOSE = 0, 1, 2, 3, 4, 255
SYN_STREAM, SYN_REPLY, RST_STREAM, PING = 1, 2, 3, 6
EXITED = {"status": "Failure", "reason": "NonZeroExitCode", "details": {"causes": [{"reason": "ExitCode", "message": "7"}]}}


class Spdy:
    """The server's side of a session."""

    def __init__(self, exchange, protocol="v4.channel.k8s.io"):
        self.exchange = exchange
        self.streams = {}
        exchange.wfile.write(
            b"HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: SPDY/3.1\r\n"
            + f"X-Stream-Protocol-Version: {protocol}\r\n\r\n".encode())

    def read(self):
        """Returns the first word of a frame, its flags and its payload."""
        word, rest = struct.unpack("!II", self.exchange.rfile.read(8))
        return word, rest >> 24, self.exchange.rfile.read(rest & 0xFFFFFF)

    def control(self, kind, payload):
        self.exchange.wfile.write(struct.pack("!HHI", 0x8003, kind, len(payload)) + payload)

    def accept(self, count):
        inflater = zlib.decompressobj()
        for _ in range(count):
            word, _, payload = self.read()
            block = inflater.decompress(payload[10:])
            assert (word, block[:18]) == (0x80030000 + SYN_STREAM, b"\0\0\0\1\0\0\0\x0astreamtype"), (word, block)
            self.streams[block[22:].decode()] = int.from_bytes(payload[:4], "big")
            self.control(SYN_REPLY, payload[:4] + b"headers")
        return self

    def send(self, name, data):
        self.exchange.wfile.write(struct.pack("!II", self.streams[name], len(data)) + data)

    def read_until_end(self, name):
        """Returns the data of each stream until one of them ends."""
        received = dict.fromkeys(self.streams.values(), b"")
        while True:
            stream, flags, payload = self.read()
            received[stream] += payload
            if flags & 1 and stream == self.streams[name]:
                return {key: received[stream] for key, stream in self.streams.items()}


class Translation(NodeCase):
    def setUp(self):
        super().setUp()
        self.launch()

    def connect(self, target, *protocols):
        connection = websocket.create_connection(
            f"wss://127.0.0.1:{self.member.port}{self.pod}/{target}", timeout=TIMEOUT_SECONDS, subprotocols=list(protocols or [V5]),
            sslopt={"cert_reqs": ssl.CERT_NONE}, header={"Authorization": f"Bearer {self.member.token}"})
        self.addCleanup(connection.shutdown)
        return connection

    def channels(self, connection):
        """Returns what each channel carries until the server closes the WebSocket."""
        received = {}
        while (frame := connection.recv_data())[0] != websocket.ABNF.OPCODE_CLOSE:
            received[frame[1][0]] = received.get(frame[1][0], b"") + frame[1][1:]
        self.assertEqual(frame[1], struct.pack("!H", 1000))
        return received

    def test_a_command_gets_its_input_and_returns_its_output_and_status(self):
        def reverse(exchange):
            session = Spdy(exchange).accept(4)
            session.send("stdout", session.read_until_end("stdin")["stdin"][::-1])
            session.send("stderr", b"done")
            session.send("error", json.dumps(EXITED).encode())

        self.kubelet.script = reverse
        connection = self.connect("exec?command=rev&stdin=1&stdout=1&stderr=1", "v4.channel.k8s.io", V5)
        self.assertEqual((connection.subprotocol, connection.recv()), (V5, bytes([STDOUT])))

        large = os.urandom(2 << 20)
        connection.send_binary(bytes([STDIN]) + large)
        connection.send_binary(bytes([STDOUT]) + b"no input")
        connection.send_frame(websocket.ABNF.create_frame(bytes([STDIN]) + b"in ", websocket.ABNF.OPCODE_BINARY, fin=0))
        connection.send_frame(websocket.ABNF.create_frame(b"parts", websocket.ABNF.OPCODE_CONT))
        connection.send_binary(bytes([CLOSE, STDIN]))

        received = self.channels(connection)
        self.assertTrue(received[STDOUT] == (large + b"in parts")[::-1])
        self.assertEqual((received[STDERR], json.loads(received[ERROR])), (b"done", EXITED))
        [request] = self.kubelet.requests
        self.assertEqual((request.command, request.headers["Upgrade"], request.headers["Sec-WebSocket-Key"]), ("POST", "SPDY/3.1", None))

    def test_a_terminal_has_a_size_and_no_stderr(self):
        seen = queue.Queue()
        self.kubelet.script = lambda exchange: seen.put(Spdy(exchange).accept(4).read_until_end("stdin"))
        connection = self.connect("attach?stdin=1&stdout=1&stderr=1&tty=1")
        size = b'{"Width":80,"Height":24}\n'
        connection.send_binary(bytes([RESIZE]) + size)
        connection.send_binary(bytes([CLOSE, STDIN]))
        self.assertEqual(seen.get(timeout=TIMEOUT_SECONDS), {"stdin": b"", "stdout": b"", "error": b"", "resize": size})

    def test_a_session_without_a_status_fails(self):
        def cut_off(exchange):
            Spdy(exchange).accept(2).send("stdout", b"part")

        def reset(exchange):
            session = Spdy(exchange).accept(2)
            session.send("stdout", b"part")
            session.control(RST_STREAM, struct.pack("!II", session.streams["error"], 5))
            exchange.rfile.read()

        for self.kubelet.script in cut_off, reset:
            received = self.channels(self.connect("exec?command=cat&stdout=1"))
            self.assertEqual((received[STDOUT], json.loads(received[ERROR])["status"]), (b"part", "Failure"))

    def test_pings_reach_both_sides(self):
        seen = queue.Queue()

        def idle(exchange):
            session = Spdy(exchange).accept(2)
            session.control(PING, struct.pack("!I", 2))
            for _ in range(2):
                seen.put(session.read())

        self.kubelet.script = idle
        connection = self.connect("exec?command=cat&stdout=1")
        connection.recv()
        self.assertEqual(seen.get(timeout=TIMEOUT_SECONDS), (0x80030000 + PING, 0, struct.pack("!I", 2)))
        for payload in b"first", b"second":
            connection.ping(payload)
            self.assertEqual(connection.recv_data(control_frame=True), (websocket.ABNF.OPCODE_PONG, payload))
        self.assertEqual(seen.get(timeout=TIMEOUT_SECONDS), (0x80030000 + PING, 0, struct.pack("!I", 1)))

    def test_a_client_that_stops_reading_stops_the_kubelet(self):
        counts = queue.Queue()
        self.kubelet.script = lambda exchange: (Spdy(exchange, "portforward.k8s.io"), counts.put(fill(exchange.connection)))
        self.connect("portforward", "SPDY/3.1+portforward.k8s.io")
        self.assertLess(counts.get(timeout=TIMEOUT_SECONDS), 64)

    def test_port_forwarding_is_tunnelled(self):
        def echo(exchange):
            Spdy(exchange, exchange.headers["X-Stream-Protocol-Version"])
            exchange.wfile.write(exchange.rfile.read(5).upper())

        self.kubelet.script = echo
        connection = self.connect("portforward", "SPDY/3.1+portforward.k8s.io")
        connection.send_binary(b"hello")
        self.assertEqual([connection.recv(), connection.recv_data()[0]], [b"HELLO", websocket.ABNF.OPCODE_CLOSE])

    def test_a_refusal_is_an_http_response(self):
        scripts = [
            (404, lambda exchange: exchange.respond(404, "pod not found")), (502, lambda exchange: Spdy(exchange, "channel.k8s.io")),
            (502, lambda exchange: Spdy(exchange).accept(1))]
        for status, self.kubelet.script in scripts:
            self.assertEqual(Stream(self, self.member, f"{self.pod}/exec?command=cat&stdout=1", HANDSHAKE).status, status)

    def test_a_kubelet_that_translates_gets_the_websocket(self):
        self.member.must("PATCH", "/api/v1/nodes/one/status", {"status": {"declaredFeatures": ["ExtendWebSocketsToKubelet"]}})
        self.kubelet.script = Exchange.echo
        self.assertEqual(Stream(self, self.member, f"{self.pod}/exec?command=cat&stdout=1", HANDSHAKE).file.read(5), b"hello")
        self.assertEqual(self.kubelet.requests[0].headers["Sec-WebSocket-Protocol"], V5)


if __name__ == "__main__":
    create_network()
    unittest.main()
