"""nats: as a sink."""
import json

from brokers import NatsServer
from handbook import run_page
from nats_proxy import NatsProxy
from sinks import APPENDIX, PAGES, OfEveryServer, OfEveryStore, SinkTest, immediate, main


class NatsSink(OfEveryServer, OfEveryStore, SinkTest):
    def setUp(self):
        super().setUp()
        self.server = NatsServer(self, "--auth", "sesame")
        self.sink = f"nats:sesame@{self.server.address}/out.rows"

    def client(self):
        return self.server.client(auth_token="sesame")

    def outputs(self):
        messages = [m for m in self.client().read("out_rows") if m.subject == "out.rows"]
        rows = [json.loads(message.value) for message in messages]
        for message, row in zip(messages, rows):
            self.assertEqual(message.headers["Nats-Msg-Id"].split("@")[0],
                             "{shard}.{n}.{i}".format(**row))
        return rows

    def test_each_output_is_there_once_after_kills_of_the_server(self):
        self.survive(lambda: (self.server.kill(), self.server.start()))

    def test_a_server_that_is_away_is_waited_for(self):
        self.outlast(self.server.kill, self.server.start)
        self.assert_secret("sesame", self.read("said"))

    def test_half_a_frame_in_a_full_stream_is_completed_by_the_next_start(self):
        config = {"name": "out_rows", "subjects": ["out.rows"], "discard": "new"}
        self.client().api("STREAM.CREATE.out_rows", **config, max_msgs=400)
        self.feed(1000)
        self.engine()
        self.until(lambda status: "maximum messages" in status["sink"]["problem"])
        self.replace(lambda: self.client().api("STREAM.UPDATE.out_rows", **config))
        self.complete()
        self.assert_each_once()

    def test_other_subjects_may_share_the_stream_but_nobody_the_subject(self):
        other = self.client()
        other.stream("out_rows", "out.>")
        self.engine()
        for _ in range(3):
            self.delivered(100)
            other.publish("out.other", "x")
        self.assert_each_once()
        other.publish("out.rows", "x")
        self.assert_refused(self.process, "another program publishes")

    def test_messages_may_expire(self):
        client = self.client()
        client.stream("out_rows", "out.rows", max_age=10**9)
        for _ in range(2):
            self.wait_for(lambda: not client.api("STREAM.INFO.out_rows")["state"]["messages"])
            self.feed(100)
            self.complete()
        self.assertEqual(client.api("STREAM.INFO.out_rows")["state"]["last_seq"], 200)

    def cut_a_commit_off(self, subject, keep):
        """After 700 of 1000 rows, of which the stream keeps `keep`. Gives those that are gone."""
        client = self.client()
        config = {"name": "out_rows", "subjects": [subject], "max_age": 3600 * 10**9}
        client.api("STREAM.CREATE.out_rows", **config)
        proxy, subjects = NatsProxy(self, self.server), []

        def drops(published):
            """Everything after row 700, so that the engine cannot record how far it got."""
            subjects.append(published)
            return subjects[:-1].count("out.rows") >= 700
        proxy.drops = drops
        self.feed(1000)
        self.engine(immediate(f"nats:sesame@{proxy.address}/out.rows"))
        self.wait_for(lambda: client.api("STREAM.INFO.out_rows")["state"]["messages"] == 700)
        self.process.kill()
        self.process.wait()
        gone = self.outputs()[:700 - keep]
        self.client().api("STREAM.PURGE.out_rows", keep=keep)  # as its limits would
        return gone

    def test_a_commit_goes_on_behind_its_last_message(self):
        gone = self.cut_a_commit_off("out.>", keep=1)
        self.complete()
        self.assert_each_once(gone)

    def test_a_commit_whose_messages_are_gone_goes_on_in_a_stream_of_its_own(self):
        gone = self.cut_a_commit_off("out.rows", keep=0)
        self.complete()
        self.assert_each_once(gone)

    def test_rows_in_doubt_are_repeated_only_on_request(self):
        gone = self.cut_a_commit_off("out.>", keep=0)
        self.assertIn("on-doubt=repeat", self.complete(code=3).stderr)
        self.sink += "?on-doubt=repeat"
        self.complete()
        self.assertEqual(len({row["offset"] for row in gone + self.outputs()}), self.fed)

    def test_a_stream_name_that_is_taken_is_refused(self):
        self.client().stream("out_rows", "out_rows")
        self.assertIn("has other subjects", self.complete(code=2).stderr)

    def test_retry_says_that_outputs_are_pending(self):
        self.feed(10)
        self.append("in.csv", "k0,$1")
        self.complete()
        self.server.kill()
        self.assertIn("pending outputs", self.retry("--sink", immediate(self.sink)).stderr)

    def test_a_stream_that_was_purged_or_deleted_is_refused_until_resink(self):
        for damage in ("PURGE", "DELETE"):
            self.feed(300)
            self.complete()
            self.assertIn("already has messages", self.resink("--sink", self.sink, code=2).stderr)
            self.client().api(f"STREAM.{damage}.out_rows")
            self.assertIn("foreshard resink", self.complete(code=3).stderr)
            self.resink("--sink", self.sink)
            self.assert_each_once()

    def test_a_stream_that_cannot_keep_the_rows_is_refused(self):
        self.feed(10)
        for config, words in (({"retention": "workqueue"}, "deletes consumed messages"),
                              ({"max_msg_size": 50}, "exceeds the maximum message size")):
            self.client().stream("out_rows", "out.rows", **config)
            self.assertIn(words, self.complete(code=2).stderr)
            self.client().api("STREAM.DELETE.out_rows")

    def test_its_page_runs_as_printed(self):
        server = NatsServer(self)
        run_page(self, PAGES / "nats_sink.md", NATS=server.address)
        self.assertEqual([json.loads(message.value)["customer"]
                          for message in server.client().read("shop_large")], ["bob"])

    def test_its_appendix_runs_as_printed(self):
        run_page(self, APPENDIX / "nats_sink.md", NATS=NatsServer(self).address)


if __name__ == "__main__":
    main()
