"""delay.py ADDRESS PORT BEHIND FILE: passes tcp on to port BEHIND, both ways as many seconds late as
FILE says."""
import asyncio
import pathlib
import sys

ADDRESS, PORT, BEHIND, FILE = sys.argv[1:]


async def pass_on(reader, writer):
    loop, due = asyncio.get_running_loop(), asyncio.Queue(64)

    async def write():
        while (chunk := await due.get())[1]:
            await asyncio.sleep(chunk[0] - loop.time())
            writer.write(chunk[1])
            await writer.drain()

    async def read():
        while data := await reader.read(1 << 18):
            await due.put((loop.time() + float(pathlib.Path(FILE).read_text() or 0), data))
        await due.put((0, b""))

    async with asyncio.TaskGroup() as both:
        both.create_task(write())
        both.create_task(read())
    raise ConnectionError


async def connected(reader, writer):
    writers = [writer]
    try:
        inner_reader, inner_writer = await asyncio.open_connection(ADDRESS, BEHIND)
        writers.append(inner_writer)
        async with asyncio.TaskGroup() as ways:
            ways.create_task(pass_on(reader, inner_writer))
            ways.create_task(pass_on(inner_reader, writer))
    except* OSError:
        pass
    for one in writers:
        one.close()


async def main():
    await (await asyncio.start_server(connected, ADDRESS, PORT)).serve_forever()


asyncio.run(main())
