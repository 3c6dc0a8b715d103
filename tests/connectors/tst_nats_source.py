"""The source nats:, against a real server."""
import json
import signal
import subprocess
import time
import unittest

from broker_source import (APPENDIX, GAP, KILLS, PAGES, STALE, BrokerSourceTest, messages_of, row,
                           rows)
from brokers import NatsServer
from handbook import run_page


class NatsSource(BrokerSourceTest):
    def serve(self, **stream):
        self.server = NatsServer(self)
        self.nats = self.server.client()
        self.nats.stream("S", "s.*", **stream)
        self.source = f"nats:{self.server.address}/S?refresh=50"

    def unacknowledged(self):
        info = self.nats.api("CONSUMER.INFO.S.C")
        return info["num_ack_pending"] + info["num_pending"]

    def kill_both(self, source):
        """Each KILLS times. By turns the engine lags, and reads on behind the server's return."""
        for kill in range(KILLS):
            lags, some = kill % 2 == 1, rows(kill * 2000, (kill + 1) * 2000)
            self.nats.publish("s.a", *some[:500])
            engine = self.follow(source, "--rate", "2000" if lags else "max")
            self.wait_for_records(1)
            self.nats.publish("s.b", *some[500:1500])
            self.server.kill()
            self.nats.close()
            self.server.start()
            self.nats = self.server.client()
            self.nats.publish("s.a", *some[1500:])
            time.sleep(self.random.random() / 10)
            self.wait_for_status(lambda status: lags or any(
                part["position"] > kill * 2000 + 1500 for part in status["source"]["parts"]))
            self.assertIsNone(engine.poll(), self.read("said"))
            engine.kill()
            engine.wait()
        self.take(source)
        self.assertTrue(self.assert_each_once(range(KILLS * 2000)) == list(range(KILLS * 2000)))

    def test_kills_leave_each_message_once_in_a_replay(self):
        self.serve()
        self.kill_both(self.source)

    def test_kills_leave_each_message_once_with_a_durable_consumer(self):
        self.serve()
        self.kill_both(self.source + "&consumer=C")
        self.follow(self.source + "&consumer=C")
        self.wait_for(lambda: self.unacknowledged() == 0)

    def test_stream_of_interest_keeps_what_is_not_durable_here(self):
        self.serve(retention="interest")
        self.assertIn("consumer=NAME", self.take(self.source, code=2).stderr)
        source = self.source + "&consumer=C"
        self.take(source)
        self.nats.publish("s.a", *rows(2000))
        engine = self.follow(source, "--rate", "20")
        self.assertGreater(self.wait_for_records(5)["source"]["lag"], 0)
        engine.kill()
        engine.wait()
        self.take(source)
        self.assert_each_once(range(2000))
        self.wait_for(lambda: self.unacknowledged() == 0)

    def test_lost_server_is_said_and_a_frozen_one_holds_no_stop_up(self):
        self.serve()
        self.nats.publish("s.a", *rows(5))
        engine = self.follow(self.source)
        self.wait_for_records(5)
        self.server.kill()
        self.wait_for_trouble("is not responding")
        self.server.start()
        self.server.client().publish("s.a", *rows(5, 9))
        self.wait_for_records(9)
        self.wait_for_status(lambda status: [(9, 9)] == [
            (part["position"], part["end"]) for part in status["source"]["parts"]])
        self.server.process.send_signal(signal.SIGSTOP)
        self.stop(engine)
        self.assert_each_once(range(9))

    def test_subject_chooses_and_fields_of_the_message_serve(self):
        self.serve()
        source = self.source + "&subject=s.a"
        job = ("--key", "_subject,_header.Via", "--value", "_offset")
        for subject in ("s.b", "s.a", "s.b", "s.a", "s.b"):
            self.nats.publish(subject, "{}", headers={"Via": "web"})
        self.take(source, *job)
        self.nats.api("STREAM.PURGE.S")  # of nothing that was still to be read
        self.take(source, *job)
        self.assertEqual(self.results()[1][-4:], ["2", "6", "2", "4"])
        self.assertEqual(json.loads(self.rebuilt()[0]),
                         {"_subject": "s.a", "_header.Via": "web", "_offset": 2})

    def test_lines_are_read_by_a_pattern(self):
        self.serve()
        for values in (["WARN a\n  at b", "INFO c", ""], ["WARN d"]):
            self.nats.publish("s.a", *values)
            self.take(self.source + "&format=lines", "--pattern", r"^(?<key>\w+)")
        self.assertEqual(self.counts(), {"INFO": 1, "WARN": 2})

    def test_more_than_the_queues_hold_arrives(self):
        self.serve()
        self.nats.publish("s.a", *(row(n) + " " * 900_000 for n in range(30)))
        self.take(self.source, "--value", "n", "--rate", 60)
        self.assert_each_once(range(30))

    def test_removed_messages_are_named_wherever_they_were(self):
        self.serve()
        self.nats.publish("s.a", *rows(1, 4))
        self.take(self.source)
        self.nats.publish("s.a", *rows(4, 21))
        self.nats.api("STREAM.PURGE.S", seq=6)
        for sequence in (9, 20):
            self.nats.api("STREAM.MSG.DELETE.S", seq=sequence)
        self.assertIn("offsets 4 to 5 of S were deleted", self.take(self.source, code=GAP).stderr)
        self.take(self.source + "&on-loss=skip")
        self.assertEqual([line.split(" of ")[0] for line in self.rebuilt() if "deleted" in line],
                         ["offsets 4 to 5", "offsets 9 to 9", "offsets 20 to 20"])
        self.assert_each_once(set(range(1, 20)) - {4, 5, 9})

    def test_stream_made_anew_is_noticed_at_once_and_later(self):
        self.serve()
        self.nats.publish("s.a", *rows(3))
        engine = self.follow(self.source + "&consumer=C")
        self.wait_for_records(3)
        self.nats.api("STREAM.DELETE.S")
        self.wait_for_trouble("it does not exist")
        self.nats.stream("S", "s.*")
        self.assertEqual(engine.wait(60), STALE)
        self.nats.publish("s.a", *rows(3, 9))
        self.assertIn("S is not the log that was read", self.take(self.source, code=STALE).stderr)
        self.take(self.source + "&on-loss=reread")
        self.assert_each_once(range(9))

    def test_login_over_tls_is_used_and_kept_nowhere(self):
        self.serve()
        self.nats.publish("s.a", *rows(3))
        subprocess.run("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes "
                       "-subj /CN=localhost -keyout key -out cert".split(),
                       cwd=self.folder, check=True, capture_output=True)
        self.server.kill()
        self.server.arguments = ("--user", "ann", "--pass", "hunter2/", "--tls", "--tlscert",
                                 self.folder / "cert", "--tlskey", self.folder / "key")
        self.server.start()
        self.append("login", "auth.user=ann", "auth.password=hunter2/", "tls.ca=cert")
        at = f"localhost:{self.server.port}/S"
        for source, code in ((f"tls://ann:hunter2%2F@{at}", 2), (f"ann:hunter2/@{at}", 2),
                             (f"ann:hunter2@{at}?tls.ca=cert", 2), (f"{at}?settings=login", 0),
                             (f"tls://ann:hunter2%2F@{at}?tls.ca=cert", 0)):
            done = self.take("nats:" + source, code=code)
            self.assert_nowhere("hunter2", done.stdout, done.stderr)
        self.assert_each_once(range(3))

    def test_what_cannot_be_read_exactly_is_refused(self):
        self.serve()
        self.nats.stream("W", "w", retention="workqueue")
        self.nats.api("CONSUMER.DURABLE.CREATE.S.C", stream_name="S",
                      config={"durable_name": "C", "ack_policy": "explicit"})
        for rest, code, words in (("W", 2, "work queue"), ("S?consumer=C", 2, "ack policy"),
                                  ("T", 1, "it does not exist"), ("s.a", 2, "?subject=")):
            self.assertIn(words, self.take(f"nats:{self.server.address}/{rest}", code=code).stderr)

    def test_stored_message_that_looks_like_a_status_is_a_message(self):
        self.serve()
        for n, source in enumerate((self.source, self.source + "&consumer=C")):
            self.nats.publish("s.a", row(n))
            for status in (100, 404, 408, 409, 503):
                self.nats.publish("s.a", "", headers={"Status": status})
            self.assertEqual(json.loads(self.take(source).stdout)["source"]["blank"], 5)
        self.assertEqual(self.counts(), {"k0": 1, "k1": 1})

    def test_consumer_that_is_deleted_again_and_again_loses_nothing(self):
        self.serve()
        engine = self.follow(self.source)
        for n in range(KILLS):
            self.nats.publish("s.a", row(n))
            self.wait_for_records(n + 1)
            for name in self.nats.api("CONSUMER.NAMES.S")["consumers"]:
                self.nats.api(f"CONSUMER.DELETE.S.{name}")
        self.stop(engine)
        self.assert_each_once(range(KILLS))

    def test_last_message_is_known_again_whatever_its_subject(self):
        self.serve()
        for n in range(2):
            self.nats.publish("s.\u2028", row(n))
            self.take(self.source)
        self.assert_each_once(range(2))

    def test_other_subjects_that_pass_through_a_short_stream_are_no_loss(self):
        self.serve(max_msgs=100)
        source = self.source + "&subject=s.a"
        self.nats.publish("s.a", row(0))
        engine = self.follow(source)
        self.wait_for_records(1)
        for last in range(41, 202, 40):
            self.nats.publish("s.b", *rows(40))
            self.wait_for_status(lambda status: any(
                part["position"] >= last for part in status["source"]["parts"]))
        self.stop(engine)
        self.take(source)
        self.assert_each_once([0])

    def test_mistyped_address_is_not_echoed_with_its_password(self):
        self.append("a.csv", "key,n", "a,1")
        for uri in ("tls://u:hunter2@h/S", "NATS://u:hunter2@h/S", "hunter2@h:1/S",
                    "h/S?auth.password=hunter2", "nats:h/S&auth.password=hunter2",
                    "kafka:h/t&sasl.password=hunter2", "kafka:h/t;sasl.password=hunter2",
                    "nats:h/S?format=json?auth.password=hunter2"):
            for words in ((uri,), ("csv:a.csv", "--sink", uri)):
                with self.subTest(words):
                    done = self.take(*words, code=2)
                    self.assert_nowhere("hunter2", done.stdout, done.stderr)

    def run_with_messages_of_the_guide(self, page):
        self.serve()
        self.nats.stream("ORDERS", "orders.*")
        self.nats.publish("orders.web", *messages_of(PAGES / page.name))
        run_page(self, page, NATS=self.server.address)

    def test_page_of_the_handbook(self):
        self.run_with_messages_of_the_guide(PAGES / "nats_source.md")

    def test_page_of_the_appendix(self):
        self.run_with_messages_of_the_guide(APPENDIX / "nats_source.md")


if __name__ == "__main__":
    unittest.main()
