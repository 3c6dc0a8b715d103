"""The test broker's partitions and transaction coordinator. No sockets and no locking."""
import bisect
import collections
import dataclasses

from kafka_wire import CONTROL, TRANSACTIONAL, encode, header_of, make_marker

INVALID_PRODUCER_EPOCH, INVALID_TXN_STATE, CONCURRENT_TRANSACTIONS = 47, 48, 51

StoredBatch = collections.namedtuple("StoredBatch", "first end data")
AbortedRange = collections.namedtuple("AbortedRange", "producer first marker")


class Partition:
    def __init__(self):
        self.batches = []
        self.start = self.high_watermark = 0
        self.open_since = {}
        self.aborted = []
        self.holds_markers = False
        self.loses_markers = 0  # so many of the next ones
        self.has_leader = True
        self.outdated_end = None  # what readers see until the next write
        self._sequenced = {}

    def end(self, read_committed):
        """The last stable offset, or the high watermark."""
        if self.outdated_end is not None:
            return self.outdated_end
        if read_committed and self.open_since:
            return min(self.open_since.values())
        return self.high_watermark

    def append(self, batch):
        """Returns the first offset. A retry by an idempotent producer is stored only once."""
        header, first = header_of(batch), self.high_watermark
        self.outdated_end = None
        if header.sequence >= 0:
            identity = header.producer, header.epoch, header.sequence
            if self._sequenced.setdefault(identity, first) != first:
                return self._sequenced[identity]
        if header.attributes & TRANSACTIONAL and not header.attributes & CONTROL:
            self.open_since.setdefault(header.producer, first)
        self.high_watermark += header.last_delta + 1
        data = encode("i64", first) + batch[8:]
        self.batches.append(StoredBatch(first, self.high_watermark, data))
        return first

    def write_marker(self, producer, committed):
        if self.loses_markers:
            self.loses_markers -= 1
            return
        marker = self.append(make_marker(producer, committed))
        if producer in self.open_since and not committed:
            self.aborted.append(AbortedRange(producer, self.open_since[producer], marker))
        self.open_since.pop(producer, None)

    def read(self, offset, bytes_max, read_committed):
        """Returns aborted ranges and batches. As in Kafka, the client drops aborted messages."""
        data, reached, end = bytearray(), offset, self.end(read_committed)
        first = bisect.bisect_right(self.batches, offset, key=lambda batch: batch.end)
        for batch in self.batches[first:]:
            if batch.first >= end or data and len(data) + len(batch.data) > bytes_max:
                break
            data += batch.data
            reached = batch.end
        return [(one.producer, one.first) for one in self.aborted
                if read_committed and one.first < reached and one.marker >= offset], bytes(data)


@dataclasses.dataclass
class Producer:
    """The coordinator's state for one transactional id. Methods return Kafka error codes."""
    number: int
    epoch: int = -1
    partitions: set = dataclasses.field(default_factory=set)
    outcome: bool | None = None  # of a transaction that has ended but still lacks markers

    def initialise(self):
        """Aborts the open transaction and fences its producer."""
        self.end(self.epoch, committed=False)
        if self.outcome is not None:
            return CONCURRENT_TRANSACTIONS
        self.epoch += 1
        return 0

    def add(self, epoch, partition):
        if epoch != self.epoch:
            return INVALID_PRODUCER_EPOCH
        if self.outcome is not None:
            return CONCURRENT_TRANSACTIONS
        self.partitions.add(partition)
        return 0

    def check_write(self, epoch, partition):
        if epoch != self.epoch:
            return INVALID_PRODUCER_EPOCH
        return 0 if partition in self.partitions and self.outcome is None else INVALID_TXN_STATE

    def end(self, epoch, committed):
        """Succeeds even if some markers cannot be written yet."""
        if epoch != self.epoch:
            return INVALID_PRODUCER_EPOCH
        if self.outcome is None:
            self.outcome = bool(committed)
        self.write_markers()
        return 0

    def write_markers(self):
        if self.outcome is None:
            return
        for partition in [one for one in self.partitions if not one.holds_markers]:
            partition.write_marker(self.number, self.outcome)
            self.partitions.remove(partition)
        if not self.partitions:
            self.outcome = None
