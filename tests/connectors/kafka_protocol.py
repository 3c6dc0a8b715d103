"""One client connection of the test broker: the requests that librdkafka sends."""
import collections
import contextlib
import socketserver

from kafka_wire import decode, encode, header_of, read_frame, schema

OFFSET_OUT_OF_RANGE, UNSUPPORTED_VERSION, TOPIC_ALREADY_EXISTS = 1, 35, 36
UNKNOWN_TOPIC_OR_PARTITION = 3
POLICY_VIOLATION, SASL_AUTHENTICATION_FAILED = 44, 58
API_VERSIONS = 18
EARLIEST = -2
NO_THROTTLE = 0

Api = collections.namedtuple("Api", "version request response handler")
APIS = {}


def api(key, version, request, response):
    """Registers a handler. Clients use the highest version offered, so only that one exists."""
    def register(handler):
        APIS[key] = Api(version, schema(request), schema(response), handler)
        return handler
    return register


def per_partition(topics, handler):
    """Maps [(topic, [(index, ...)])] to the same shape, with the handler's fields."""
    def answer(topic, item):
        fields = item if isinstance(item, tuple) else (item,)
        return fields[0], *handler(topic, *fields)
    return [(topic, [answer(topic, item) for item in items]) for topic, items in topics]


class Connection(socketserver.StreamRequestHandler):
    disable_nagle_algorithm = True

    def handle(self):
        self.broker = self.server.broker
        with contextlib.suppress(ConnectionError):
            while frame := read_frame(self.rfile):
                key, version, correlation, _ = decode(schema("i16 i16 i32 str"), frame)
                body = encode(APIS[key].response, self._dispatch(key, version, frame))
                self.wfile.write(encode("bytes", encode("i32", correlation) + body))

    def _dispatch(self, key, version, frame):
        entry = APIS[key]
        if key == API_VERSIONS and version != entry.version:
            return UNSUPPORTED_VERSION, [(key, 0, entry.version)]
        assert version == entry.version, (key, version)
        with self.broker.changed:
            self.broker.requests[entry.handler.__name__] += 1
            response = entry.handler(self, *decode(entry.request, frame))
            if entry.handler is not Connection.fetch:
                self.broker.changed.notify_all()
        self.broker.before_response(entry.handler.__name__)
        return response

    @api(API_VERSIONS, 0, "", "i16 [i16 i16 i16]")
    def api_versions(self):
        return 0, [(key, 0, entry.version) for key, entry in APIS.items()]

    @api(17, 1, "str", "i16 [str]")
    def sasl_handshake(self, _mechanism):
        return 0, ["OAUTHBEARER"]

    @api(36, 0, "bytes", "i16 str bytes")
    def sasl_authenticate(self, message):
        token = message.decode().partition("auth=Bearer ")[2].rstrip("\x01")
        self.broker.tokens.append(token)
        if token == "wrong":
            return SASL_AUTHENTICATION_FAILED, "the audience differs", b""
        return 0, None, b""

    @api(3, 4, "[str] i8",
         "i32 [i32 str i32 str] str i32 [i16 str i8 [i16 i32 i32 [i32] [i32]]]")
    def metadata(self, names, _auto_create):
        broker = self.broker
        nodes = [node for node, _, _ in broker.nodes]
        if names is None:
            names = sorted(set(broker.topics) - broker.forbidden)
        topics = []
        for name in names:
            error, _ = broker.find(name, 0)
            if broker.denials[name] > 0:
                broker.denials[name] -= 1
                error = UNKNOWN_TOPIC_OR_PARTITION
            topics.append((error, name, False, [
                (0, index, nodes[index % len(nodes)] if one.has_leader else -1, nodes, nodes)
                for index, one in enumerate([] if error else broker.topics[name])]))
        return NO_THROTTLE, [(*node, None) for node in broker.nodes], "test", nodes[0], topics

    @api(19, 4, "[str i32 i16 [i32 [i32]] [str str]] i32 i8", "i32 [str i16 str]")
    def create_topics(self, topics, _timeout, _validate_only):
        if reason := self.broker.topic_policy:
            return NO_THROTTLE, [(name, POLICY_VIOLATION, reason) for name, *_ in topics]
        results = []
        for name, partitions, _replicas, _assignments, config in topics:
            exists = name in self.broker.topics
            if not exists:
                self.broker.create(name, max(partitions, 1), dict(config))
                self.broker.denials[name] = self.broker.announced_after
            results.append((name, TOPIC_ALREADY_EXISTS if exists else 0, None))
        return NO_THROTTLE, results

    @api(32, 0, "[i8 str [str]]", "i32 [i16 str i8 str [str str i8 i8 i8]]")
    def describe_configs(self, resources):
        results = []
        for kind, name, _keys in resources:
            error, config = self.broker.describe(name)
            entries = [(key, value, False, False, False) for key, value in config.items()]
            results.append((error, None, kind, name, entries))
        return NO_THROTTLE, results

    @api(0, 3, "str i16 i32 [str [i32 bytes]]", "[str [i32 i16 i64 i64]] i32")
    def produce(self, transactional_id, _acks, _timeout, topics):
        def append(topic, index, batch):
            error, partition = self.broker.find(topic, index)
            if not error and transactional_id:
                producer = self.broker.producer(transactional_id)
                error = producer.check_write(header_of(batch).epoch, partition)
            return error, -1 if error else partition.append(batch), -1
        return per_partition(topics, append), NO_THROTTLE

    @api(1, 4, "i32 i32 i32 i32 i8 [str [i32 i64 i32]]",
         "i32 [str [i32 i16 i64 i64 [i64 i64] bytes]]")
    def fetch(self, _replica, wait_ms, _bytes_min, _bytes_max, read_committed, topics):
        def has_news(topic, index, offset, _):
            error, partition = self.broker.find(topic, index)
            return error or partition.end(read_committed) > offset

        def read(topic, index, offset, bytes_max):
            error, partition = self.broker.find(topic, index)
            if error or not partition.start <= offset <= partition.high_watermark:
                return error or OFFSET_OUT_OF_RANGE, -1, -1, [], b""
            return (0, partition.high_watermark, partition.end(read_committed=True),
                    *partition.read(offset, bytes_max, read_committed))

        self.broker.changed.wait_for(
            lambda: any(has_news(topic, *item) for topic, items in topics for item in items),
            wait_ms / 1000)
        return NO_THROTTLE, per_partition(topics, read)

    @api(2, 2, "i32 i8 [str [i32 i64]]", "i32 [str [i32 i16 i64 i64]]")
    def list_offsets(self, _replica, read_committed, topics):
        def look_up(topic, index, time):
            error, partition = self.broker.find(topic, index)
            if error:
                return error, -1, -1
            return 0, -1, partition.start if time == EARLIEST else partition.end(read_committed)
        return NO_THROTTLE, per_partition(topics, look_up)

    @api(21, 1, "[str [i32 i64]] i32", "i32 [str [i32 i64 i16]]")
    def delete_records(self, topics, _timeout):
        def delete(topic, index, offset):
            error, partition = self.broker.find(topic, index)
            error = error or self.broker.trim_error
            if error or offset > partition.high_watermark:
                return -1, error or OFFSET_OUT_OF_RANGE
            partition.start = max(partition.start, offset)
            return partition.start, 0
        return NO_THROTTLE, per_partition(topics, delete)

    @api(10, 1, "str i8", "i32 i16 str i32 str i32")
    def find_coordinator(self, _key, _kind):
        return NO_THROTTLE, 0, None, *self.broker.nodes[-1]

    @api(8, 2, "str i32 str i64 [str [i32 i64 str]]", "[str [i32 i16]]")
    def offset_commit(self, _group, _generation, _member, _retention, topics):
        return (per_partition(topics, lambda *_: (0,)),)

    @api(22, 0, "str i32", "i32 i16 i64 i16")
    def init_producer_id(self, transactional_id, _timeout):
        producer = self.broker.producer(transactional_id)
        return NO_THROTTLE, producer.initialise(), producer.number, producer.epoch

    @api(24, 0, "str i64 i16 [str [i32]]", "i32 [str [i32 i16]]")
    def add_partitions_to_txn(self, transactional_id, _producer, epoch, topics):
        def add(topic, index):
            error, partition = self.broker.find(topic, index)
            return (error or self.broker.producer(transactional_id).add(epoch, partition),)
        return NO_THROTTLE, per_partition(topics, add)

    @api(26, 0, "str i64 i16 i8", "i32 i16")
    def end_txn(self, transactional_id, _producer, epoch, committed):
        return NO_THROTTLE, self.broker.producer(transactional_id).end(epoch, committed)
