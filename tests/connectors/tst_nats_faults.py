"""NATS streams with replicas, filters and limits, on whichever nats-server is on PATH."""
import base64
import contextlib
import json
import os
import time
import unittest

from broker_source import GAP, BrokerSourceTest, row, rows
from brokers import NatsServer, nats_version
from nats_proxy import NatsProxy
from program import ProgramTest
from repositories import Peer, nats_cluster
from sinks import SinkTest, main

HAS_FILTER_LISTS = nats_version() >= (2, 10)


class Source(BrokerSourceTest):
    def setUp(self):
        super().setUp()
        self.server = NatsServer(self)
        self.nats, self.proxy = self.server.client(), NatsProxy(self, self.server)
        self.nats.stream("S", "s.*")
        self.source = f"nats:{self.proxy.address}/S?refresh=50"
        self.mirror = self.source.replace("/S?", "/M?")

    def wait_for_position(self, sequence):
        self.wait_for_status(lambda status: any(
            part["position"] >= sequence for part in status["source"]["parts"]))

    def wait_for_mirror(self, count):
        self.wait_for(lambda: self.nats.api("STREAM.INFO.M")["state"]["messages"] == count)

    def test_stale_replica_neither_ends_a_run_early_nor_stops_a_restart(self):
        for first, cluster in ((0, {}), (5, {}), (10, {"leader": "a starting server"})):
            self.nats.publish("s.a", *rows(first, first + 5))
            with self.proxy.leaderless(**cluster):
                engine = self.follow(self.source, "--until-end")
                self.wait_for_trouble("has no leader")
            self.assertEqual(engine.wait(60), 0, self.read("said"))
            self.assert_each_once(range(first + 5))

    def test_request_that_expires_without_a_notice_is_renewed_at_the_next_check(self):
        expiries, checks_after_expiry = [], []

        def drop_first_request(subject):
            if ".MSG.NEXT." in subject:
                expiries.append(time.monotonic() + 1)
                return len(expiries) == 1
            if "CONSUMER.INFO" in subject and len(expiries) == 1 and time.monotonic() > expiries[0]:
                checks_after_expiry.append(subject)
            return False

        self.proxy.drops = drop_first_request
        self.nats.publish("s.a", *rows(5))
        self.take(self.source)
        self.assert_each_once(range(5))
        self.assertGreater(len(expiries), 1)
        self.assertLessEqual(len(checks_after_expiry), 2)  # of the consumer and of its reader

    def test_subject_catches_up_from_the_first_half_of_the_newest_block(self):
        """With its own filter, nats-server 2.9.10 needs minutes for this."""
        source = f"nats:{self.server.address}/S?subject=s.a"
        self.nats.publish("s.b", *["{}"] * 20_000)
        self.nats.publish("s.a", row(0))
        self.take(source)
        for first in range(1, 20_001, 1000):
            self.nats.publish("s.a", *rows(first, first + 1000))
            self.nats.publish("s.b", *["{}"] * 1000)
        self.nats.publish("s.b", *["{}"] * 50_000)
        self.assertEqual(self.follow(source, "--until-end").wait(60), 0, self.read("said"))
        self.assert_each_once(range(20_001))

    def test_consumer_with_a_list_of_filters_is_refused(self):
        filters = {"filter_subjects": ["s.a", "s.b"]}
        self.nats.api("CONSUMER.DURABLE.CREATE.S.C", stream_name="S",
                      config={"durable_name": "C", "ack_policy": "all", **filters})
        if not HAS_FILTER_LISTS:
            self.proxy.edits["consumer_info_response"] = lambda info: info["config"].update(filters)
        self.assertIn("consumer C cannot be used",
                      self.take(self.source + "&consumer=C", code=2).stderr)

    def test_subject_outside_the_stream_is_refused_before_a_consumer_is_created(self):
        self.nats.publish("s.a", row(0))
        self.assertIn("subject z.a cannot be read",
                      self.take(self.source + "&subject=z.a&consumer=C", code=2).stderr)
        self.assertFalse(self.nats.api("CONSUMER.NAMES.S")["consumers"])

    @unittest.skipUnless(HAS_FILTER_LISTS, "needs nats-server 2.10")
    def test_subject_may_be_transformed_or_no_longer_listed(self):
        self.nats.api("STREAM.UPDATE.S", name="S", subjects=["s.*"],
                      subject_transform={"src": "s.>", "dest": "z.>"})
        self.take(self.source + "&subject=z.a")
        self.nats.publish("s.a", *rows(3))
        self.nats.api("STREAM.UPDATE.S", name="S", subjects=["s.*"])
        self.take(self.source + "&subject=z.a")
        self.assert_each_once(range(3))

    def test_position_passes_other_subjects_though_the_consumer_reports_no_progress(self):
        self.proxy.edits["consumer_info_response"] = (
            lambda info: info["delivered"].update(stream_seq=0))
        self.nats.publish("s.a", row(0))
        engine = self.follow(self.source + "&subject=s.a")
        self.nats.publish("s.b", *rows(20))
        self.wait_for_position(21)
        self.nats.api("STREAM.PURGE.S")
        self.nats.publish("s.a", row(1))
        self.wait_for_records(2)
        self.stop(engine)
        self.assert_each_once(range(2))

    def test_pending_count_that_lags_skips_no_message(self):
        # Original replay delivers the second message as much later as it was published.
        self.nats.publish("s.a", row(0))
        self.nats.publish("s.b", *rows(20_000))
        self.nats.publish("s.a", row(1))
        self.nats.api("CONSUMER.DURABLE.CREATE.S.C", stream_name="S", config={
            "durable_name": "C", "ack_policy": "all", "filter_subject": "s.a",
            "replay_policy": "original"})

        def lag(info):
            info["num_pending"] = info["delivered"]["stream_seq"] = 0
        self.proxy.edits["consumer_info_response"] = lag
        self.take(self.source + "&subject=s.a&consumer=C")
        self.assert_each_once(range(2))

    def test_gaps_of_a_filtered_mirror_are_no_loss_but_a_purge_is(self):
        self.nats.stream("M", mirror={"name": "S", "filter_subject": "s.a"})
        engine = self.follow(self.mirror)
        self.wait_for(lambda: self.nats.api("CONSUMER.NAMES.M")["consumers"])
        for n in range(3):
            self.nats.publish("s.b", row(100))
            self.nats.publish("s.a", row(n))
        self.wait_for_records(3)
        self.stop(engine)
        self.assert_each_once(range(3))
        self.nats.publish("s.a", row(3))
        self.wait_for_mirror(4)
        self.nats.api("STREAM.PURGE.M")
        self.assertIn("offsets 7 to 7", self.take(self.mirror, code=GAP).stderr)

    def test_gap_of_an_unfiltered_mirror_is_a_loss(self):
        self.nats.publish("s.a", *rows(3))
        self.nats.stream("M", mirror={"name": "S"})
        self.wait_for_mirror(3)
        self.nats.api("STREAM.MSG.DELETE.M", seq=2)
        self.assertIn("offsets 2 to 2", self.take(self.mirror, code=GAP).stderr)


class Sink(SinkTest):
    def ask(self, question):
        """Repeats the question while the cluster elects leaders."""
        def attempt():
            client = self.server.client()
            client.socket.settimeout(3)
            try:
                return question(client)
            except (OSError, AssertionError, ValueError):
                return None
            finally:
                client.close()
        return self.wait_for(attempt)

    def info(self, stream):
        return self.ask(lambda client: client.api(f"STREAM.INFO.{stream}"))

    def outputs(self):
        return [json.loads(one.value) for one in self.ask(lambda client: client.read("out"))]

    def cluster(self):
        """Starts over if necessary: a new cluster occasionally never admits its third server."""
        for _ in range(3):
            servers = nats_cluster(self)
            self.server = servers[0]
            self.sink = f"nats:{','.join(server.address for server in servers)}/out"
            with contextlib.suppress(AssertionError):
                self.ask(lambda client: client.api("STREAM.CREATE.P", name="P", num_replicas=3))
                return servers
            for server in servers:
                server.kill()
        self.fail("no cluster of three servers has formed")

    def test_stream_and_bucket_have_three_replicas_in_a_cluster(self):
        self.cluster()
        self.feed(300)
        self.complete()
        for stream in ("out", "KV_foreshard"):
            self.assertEqual(self.info(stream)["config"]["num_replicas"], 3)
        self.assertEqual(self.info("out")["state"]["messages"], 300)
        # A restarted replica may have forgotten that id, and would drop the message.
        last = self.ask(lambda client: client.api("STREAM.MSG.GET.out", seq=300))["message"]
        self.assertNotIn(b"Nats-Expected-Last-Msg-Id", base64.b64decode(last["hdrs"]))

    @unittest.skipUnless(os.environ.get("FORESHARD_LONG"), "needs FORESHARD_LONG")
    def test_each_output_is_there_once_after_kills_of_the_engine_and_the_stream_leader(self):
        servers = self.cluster()

        def kill_the_leader():
            name = self.wait_for(lambda: self.info("out")["cluster"].get("leader"))
            leader = servers[int(name[1:])]
            leader.kill()
            self.delivered(100)
            time.sleep(10)  # the stream's duplicate window
            leader.start()
            self.wait_for(lambda: all(
                sum(one["current"] for one in self.info(stream)["cluster"].get("replicas", ())) == 2
                for stream in ("out", "KV_foreshard")))
        self.survive(lambda: self.replace(self.engine))
        self.survive(kill_the_leader)

    def test_stream_without_a_leader_is_waited_for(self):
        self.server = NatsServer(self)
        proxy = NatsProxy(self, self.server)
        self.sink = f"nats:{proxy.address}/out"
        self.engine()
        self.delivered(100)
        with proxy.leaderless():
            self.until(lambda status: "has no leader" in status["sink"]["problem"])
        self.delivered(100)
        self.assert_each_once()


class Repository(ProgramTest):
    def test_listing_of_a_stale_replica_is_not_used(self):
        proxy = NatsProxy(self, NatsServer(self))
        peer = Peer(self, f"jetstream:nats://{proxy.address}")
        peer.put("a", 1)
        self.assertEqual(peer.ask("wait"), "ok 0")
        with proxy.leaderless():
            self.assertRegex(peer.ask("list"), "^unavailable")
        self.wait_for(lambda: peer.ask("list") == "ok a")

    def test_objects_fit_max_payload_and_stay_readable_when_it_changes(self):
        server, sizes = NatsServer(self), {}
        for limit in (1 << 20, 8192, 1 << 18):
            (self.folder / "nats.conf").write_text(f"max_payload: {limit}\n")
            server.kill()
            server.arguments = "-c", self.folder / "nats.conf"
            server.start()
            peer = Peer(self, f"jetstream:nats://{server.address}")
            for size in (limit - 257, limit - 256, limit, 600_000):
                sizes[f"{limit}-{size}"] = size
                peer.put(f"{limit}-{size}", size)
            self.assertEqual(peer.ask("wait"), "ok 0")
        for name, size in sizes.items():
            self.assertEqual(peer.ask("get", name), f"ok {size}")
            self.assertEqual(peer.ask("remove", name), "ok")
        self.assertEqual(peer.ask("list"), "ok")


if __name__ == "__main__":
    main()
