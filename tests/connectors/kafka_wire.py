"""Kafka's primitive types and record batches, for the test broker.

The layouts are those of https://kafka.apache.org/protocol, before flexible versions.
"""
import collections
import io
import struct

NUMBERS = {"i8": ">b", "i16": ">h", "i32": ">i", "i64": ">q"}
TRANSACTIONAL, CONTROL = 0x10, 0x20
BATCH_HEADER = struct.Struct(">qiibIhiqqqhii")
CRC_START, CRC_END = 17, 21
BatchHeader = collections.namedtuple(
    "BatchHeader", "offset length leader_epoch magic crc attributes last_delta first_time "
                   "max_time producer epoch sequence count")


def schema(text):
    """Parses "i32 [str i16]". Brackets are an array: of tuples if they hold several fields."""
    levels = [[]]
    for token in text.replace("[", "[ ").replace("]", " ]").split():
        if token == "[":
            levels.append([])
        elif token == "]":
            fields = levels.pop()
            levels[-1].append(fields if len(fields) == 1 else [tuple(fields)])
        else:
            levels[-1].append(token)
    return tuple(levels[0])


def decode(kind, stream):
    if isinstance(kind, tuple):
        return tuple(decode(field, stream) for field in kind)
    if isinstance(kind, str) and kind in NUMBERS:
        return struct.unpack(NUMBERS[kind], stream.read(struct.calcsize(NUMBERS[kind])))[0]
    length = decode("i16" if kind == "str" else "i32", stream)
    if length < 0:
        return None
    if isinstance(kind, list):
        return [decode(kind[0], stream) for _ in range(length)]
    return stream.read(length).decode() if kind == "str" else stream.read(length)


def encode(kind, value):
    if isinstance(kind, tuple):
        return b"".join(encode(*pair) for pair in zip(kind, value, strict=True))
    if isinstance(kind, list):
        return encode("i32", len(value)) + b"".join(encode(kind[0], item) for item in value)
    if kind in NUMBERS:
        return struct.pack(NUMBERS[kind], value)
    if kind == "bytes":
        return encode("i32", len(value)) + value
    if value is None:
        return encode("i16", -1)
    return encode("i16", len(value.encode())) + value.encode()


def read_frame(stream):
    """The next request, or None if the client has gone."""
    prefix = stream.read(4)
    size = int.from_bytes(prefix, "big")
    data = stream.read(size)
    return io.BytesIO(data) if len(prefix) == 4 and len(data) == size else None


def crc32c(data):
    remainder = 0xFFFFFFFF
    for byte in data:
        remainder ^= byte
        for _ in range(8):
            remainder = (remainder >> 1) ^ (0x82F63B78 if remainder & 1 else 0)
    return remainder ^ 0xFFFFFFFF


def varint(number):
    """The zigzag encoding of a number that is not negative."""
    groups = [(2 * number >> shift) & 0x7F for shift in range(0, number.bit_length() + 1, 7)]
    return bytes([group | 0x80 for group in groups[:-1]] + groups[-1:])


def header_of(batch):
    return BatchHeader(*BATCH_HEADER.unpack_from(batch))


def make_batch(records, attributes, producer):
    """`records` are pairs of key and value."""
    def sized(data):
        return varint(len(data)) + data

    body = b"".join(sized(bytes(2) + varint(delta) + sized(key) + sized(value) + varint(0))
                    for delta, (key, value) in enumerate(records))
    batch = BATCH_HEADER.pack(*BatchHeader(
        offset=0, length=BATCH_HEADER.size - 12 + len(body), leader_epoch=0, magic=2, crc=0,
        attributes=attributes, last_delta=len(records) - 1, first_time=1, max_time=1,
        producer=producer, epoch=0, sequence=-1, count=len(records))) + body
    return batch[:CRC_START] + crc32c(batch[CRC_END:]).to_bytes(4, "big") + batch[CRC_END:]


def make_marker(producer, committed):
    record = encode(schema("i16 i16"), (0, committed)), encode(schema("i16 i32"), (0, 0))
    return make_batch([record], TRANSACTIONAL | CONTROL, producer)
