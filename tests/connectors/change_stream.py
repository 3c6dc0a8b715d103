"""A random table, and the messages that Debezium writes for it with PostgreSQL's defaults."""
import collections
import json
import random

PLACEHOLDER = "__debezium_unavailable_value"
COLUMNS = "id BIGINT PRIMARY KEY, n BIGINT, a TEXT NOT NULL, b TEXT"
Message = collections.namedtuple("Message", "partition key value headers")


def key_text(key):
    return json.dumps({"id": key})


class ChangeStream:
    def __init__(self, seed, partitions, keys=60):
        self.rows = {}
        self._random, self._keys = random.Random(seed), range(keys)
        self._offsets = [0] * partitions
        self._lsn = self._clock = 1
        self._log = []  # since the last snapshot: the events of each change
        self._messages = []

    def _text(self):
        return f"text {self._random.randrange(10**6)}"

    def _event(self, op, key, after=None, headers=(), **source):
        return key, {"op": op, "before": {"id": key, "a": ""} if op == "d" else None,
                     "after": after and {"id": key} | after,
                     "source": {"table": "t", "lsn": self._lsn, "ts_ms": self._lsn // 5 + 1}
                     | source}, headers

    def _change(self):
        self._lsn += 1
        key, other = self._random.sample(self._keys, 2)
        values = {"n": self._random.randrange(9), "a": self._text(), "b": self._text()}
        if key not in self.rows:
            self.rows[key] = values
            return [self._event("c", key, values)]
        old = self.rows.pop(key)
        if self._random.random() < 0.2:
            return [self._event("d", key)]
        unchanged = [name for name in "ab" if self._random.random() < 0.8]
        after = values | dict.fromkeys(unchanged, PLACEHOLDER)
        new_key = key if other in self.rows else other
        self.rows[new_key] = values | {name: old[name] for name in unchanged}
        if new_key == key:
            return [self._event("u", key, after)]
        return [self._event("d", key, None, [("__debezium.newkey", key_text(new_key))]),
                self._event("c", new_key, after, [("__debezium.oldkey", key_text(key))])]

    def _emit(self, events):
        for key, event, headers in events:
            self._clock += 1
            message = Message((self._clock if key is None else key) % len(self._offsets),
                              None if key is None else key_text(key),
                              event | {"ts_ms": self._clock}, headers)
            self._messages.append(message)
            if event["op"] == "d":
                self._messages.append(message._replace(value=None))

    def change(self, count):
        """Now and then, the connector restarts and repeats its latest events."""
        for _ in range(count):
            self._log.append(self._change())
            repeated = self._random.randrange(150) if self._random.random() < 0.02 else 0
            for events in self._log[-1 - repeated:]:
                self._emit(events)

    def truncate(self):
        self._lsn += 1
        self.rows.clear()
        self._log.append([self._event("t", None)])
        self._emit(self._log[-1])

    def snapshot_again(self):
        """The connector has lost its offsets, and misses some changes."""
        for _ in range(30):
            self._change()
        self._lsn += 1
        self._log.clear()
        last = list(self.rows)[-1]
        self._emit(self._event("r", key, row, sequence=f'[null,"{self._lsn}"]',
                               snapshot="last" if key == last else "true")
                   for key, row in self.rows.items())

    def take(self):
        messages, self._messages = self._messages, []
        return messages

    def take_lines(self):
        """The new messages as a consumer stores them: in random runs of one partition."""
        queues = collections.defaultdict(list)
        for partition, key, value, headers in self.take():
            queues[partition].append(json.dumps(
                {"_key": key, "_partition": partition, "_offset": self._offsets[partition],
                 "_tombstone": value is None}
                | {f"_header.{name}": text for name, text in headers} | (value or {})))
            self._offsets[partition] += 1
        lines = []
        while any(queues.values()):
            queue, count = self._random.choice(list(queues.values())), self._random.randrange(200)
            lines += queue[:count]
            del queue[:count]
        return lines

    def expected(self, *columns):
        return [[str(key), *(str(row[name]) for name in columns)]
                for key, row in sorted(self.rows.items())]
