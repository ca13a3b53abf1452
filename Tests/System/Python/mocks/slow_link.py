"""Relays TCP connections between two ports of a host, and delays what arrives: slow_link.py HOST PORT TARGET_PORT MILLISECONDS."""

import asyncio
import contextlib
import sys
import time

CHUNK_BYTES = 1 << 18
QUEUED_CHUNKS = 1024


async def copy(source: asyncio.StreamReader, target: asyncio.StreamWriter, delay: float) -> None:
    queue: asyncio.Queue[tuple[float, bytes]] = asyncio.Queue(QUEUED_CHUNKS)

    async def receive() -> None:
        with contextlib.suppress(OSError):
            while data := await source.read(CHUNK_BYTES):
                await queue.put((time.monotonic() + delay, data))
        await queue.put((0, b""))

    receiver = asyncio.create_task(receive())
    with contextlib.suppress(OSError), contextlib.closing(target):
        while True:
            due, data = await queue.get()
            if not data:
                break
            await asyncio.sleep(due - time.monotonic())
            target.write(data)
            await target.drain()
    receiver.cancel()


async def main() -> None:
    host, port, target_port, milliseconds = sys.argv[1:]

    async def relay(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with contextlib.suppress(OSError), contextlib.closing(writer):
            far_reader, far_writer = await asyncio.open_connection(host, int(target_port))
            await asyncio.gather(copy(reader, far_writer, int(milliseconds) / 1000), copy(far_reader, writer, 0))

    server = await asyncio.start_server(relay, host, int(port))
    await server.serve_forever()


if __name__ == "__main__":
    asyncio.run(main())
