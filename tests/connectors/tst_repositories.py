"""Checkpoints in dir:, jetstream: and s3:. FORESHARD_LONG adds what waits for timers of half a
minute and for the elections of three NATS servers."""
import collections
import json
import os
import shutil
import unittest

from counting import CountingTest
from program import ROOT
from repositories import S3, Folder, JetStream, Peer, nats_cluster

takes_long = unittest.skipUnless(os.environ.get("FORESHARD_LONG"), "needs FORESHARD_LONG")
REVIEWS = ROOT.parent / "shared/data/streams/reviews.csv"


def reviews():
    """Vendor and rating of public data that is no part of the project; else made up."""
    if not REVIEWS.exists():
        return ((str(i * i % 997), i % 5 + 1) for i in range(200_000))
    rows = (line.split(",") for line in REVIEWS.read_text().splitlines()[1:])
    return ((row[1], int(row[2])) for row in rows)


class RepositoryTest(CountingTest):
    def setUp(self):
        super().setUp()
        self.place = self.PLACE(self)
        self.reviews = reviews()
        self.expected = collections.Counter()
        self.fed = 0
        self.write("in", "k,v\n")

    def words(self, *more):
        return self.flags("csv:in", "--policy", "fixed:50", *more)

    def engine(self, *more):
        return self.start(*self.words(*more))

    def feed(self, count=2000):
        rows = [next(self.reviews) for _ in range(count)]
        for key, value in rows:
            self.expected[key] += value
        self.fed += count
        self.write("in", "".join(f"{key},{value}\n" for key, value in rows), "ab")

    def newest(self, status):
        return {one["shard"]: one for one in sorted(status["checkpoints"]["recent"],
                                                    key=lambda one: one["id"])}

    def saved(self, count=2000):
        """Feeds so many more, and waits for a checkpoint of the last one."""
        self.feed(count)
        self.wait_applied(self.fed)
        return self.wait_until(
            lambda status: any(one["offset"] > self.fed for one in self.newest(status).values()))

    def said(self, text):
        return self.wait_until(lambda status: text in json.dumps(status["events"]))

    def lose_the_node(self, engine):
        engine.kill()
        engine.wait()
        shutil.rmtree(self.folder / "data/checkpoint")

    def assert_exact(self):
        shutil.rmtree(self.folder / "data/checkpoint")
        self.assertEqual(self.sums(), dict(self.expected))


class OfEveryPlace:
    def test_objects_are_read_as_written_until_removed_and_only_in_their_cluster(self):
        peer, other = Peer(self, self.place.uri), Peer(self, self.place.uri, cluster=8)
        sizes = {f"small-{i}": i for i in range(120)} | {"chunk": 512 << 10, "large": 2_500_000}
        for name, size in list(sizes.items()) + [("large", 2_500_000)]:
            peer.put(name, size)
        other.put("other", 1)
        self.assertEqual((peer.ask("wait"), other.ask("wait")), ("ok 0", "ok 0"))
        self.assertEqual(peer.ask("list").split(), ["ok"] + sorted(sizes))
        self.assertRegex(other.ask("get", "large"), "^not.found")
        for name, size in sizes.items():
            self.assertEqual(peer.ask("get", name), f"ok {size}")
            self.assertEqual([peer.ask("remove", name) for _ in range(2)], ["ok", "ok"])
        self.assertRegex(peer.ask("get", "large"), "^not.found")
        self.assertEqual((peer.ask("list"), other.ask("list")), ("ok", "ok other"))

    def test_an_empty_disk_goes_on_from_the_repository_once_that_is_back(self):
        engine = self.engine("--checkpoints", self.place.uri)
        self.saved()
        self.saved()
        self.feed()
        self.lose_the_node(engine)
        self.place.away()
        self.assertNotIn("sesame", self.call("verify", "--data", "data", code=1).stderr)
        engine = self.engine()
        self.assertNotIn("sesame", json.dumps(self.said("checkpoints are waiting for the repository")))
        self.place.back()
        self.assertNotIn("invalidated", json.dumps(self.saved()))
        self.stop(engine)
        self.assert_exact()
        self.call("verify", "--data", "data")

    def test_a_damaged_object_is_found_though_the_node_has_a_sound_copy(self):
        engine = self.engine("--checkpoints", self.place.uri)
        self.saved()
        self.saved()
        self.stop(engine)
        name = max(self.place.names(), key=lambda name: int(name.split("-")[4]))
        self.place.damage(name)
        self.assertIn(name, self.call("verify", "--data", "data", code=4).stderr)
        shutil.rmtree(self.folder / "data/checkpoint")
        engine = self.engine()
        self.said("is invalid")
        self.saved()
        self.stop(engine)
        self.assert_exact()

    @takes_long
    def test_garbage_is_collected_and_nothing_else(self):
        engine = self.engine("--checkpoints", self.place.uri)
        for _ in range(40):
            self.saved(200)
        before = self.place.names()
        self.wait_for(lambda: self.place.names() < before)
        self.stop(engine)
        self.assert_exact()
        self.call("verify", "--data", "data")


class InAFolder(OfEveryPlace, RepositoryTest):
    PLACE = Folder

    def test_a_chain_from_the_cache_is_read_again_before_its_next_delta_is_verified(self):
        engine = self.engine("--checkpoints", self.place.uri)
        for _ in range(3):
            self.saved()
        self.stop(engine)
        self.place.damage(max(self.place.names(), key=lambda name: int(name.split("-")[4])))
        self.engine()
        self.saved()

        def is_judged(status):
            verified = {one["shard"] for one in status["checkpoints"]["recent"]
                        if one["offset"] >= self.fed - 100 and one["state"] == "verified"}
            return len(verified) == 2 or "is invalid" in json.dumps(status["events"])
        self.assertIn("is invalid", json.dumps(self.wait_until(is_judged)["events"]))

    def test_records_are_applied_while_checkpoints_wait(self):
        engine = self.engine("--checkpoints", self.place.uri)
        self.saved()
        self.place.away()
        self.feed()
        self.wait_applied(self.fed)
        status = self.said("checkpoints are waiting for the repository")
        self.assertLess(max(one["offset"] for one in self.newest(status).values()), self.fed)
        self.place.back()
        self.said("the repository is available again")
        self.stop(engine)
        self.assert_exact()

    def test_a_folder_that_is_not_mounted_at_a_start_is_not_made_anew(self):
        self.feed()
        self.finish(*self.words("--checkpoints", self.place.uri))
        self.place.away()
        self.feed()
        self.engine("--checkpoints", self.place.uri)
        self.wait_applied(self.fed)
        self.said("checkpoints are waiting for the repository")
        self.assertFalse(self.place.path.exists())

    def test_shards_are_split_and_set_back_without_files_of_their_own(self):
        engine = self.engine("--checkpoints", self.place.uri, "--keep-checkpoints", "9")
        self.saved()
        self.assertEqual(self.ctl("split", 1).returncode, 0)
        self.saved()
        self.lose_the_node(engine)
        engine = self.engine("--keep-checkpoints", "9")
        older = self.wait_for(lambda: self.newest(self.saved()).get(0))
        self.saved()
        self.assertEqual(self.ctl("rewind", 0, older["id"]).returncode, 0)
        self.saved()
        self.stop(engine)
        self.assert_exact()
        self.call("verify", "--data", "data")

    def test_a_data_directory_keeps_to_where_its_checkpoints_are(self):
        self.feed()
        self.finish(*self.words("--checkpoints", "dir:kept/"))
        self.finish(*self.words("--checkpoints", self.place.uri))
        refused = self.finish(*self.words("--checkpoints", "dir:other"), code=2)
        self.assertIn(self.place.uri, refused.stderr)
        note = self.read("data/stream.repository")
        self.write("data/stream.repository", note[:8] + "01"[note[8] == "0"] + note[9:])
        self.assertIn("is damaged", self.call("results", "--data", "data", code=4).stderr)
        shutil.rmtree(self.folder / "data")
        self.finish(*self.words())
        self.assertIn("already has local checkpoints", self.finish(*self.words("--checkpoints", "dir:x"), code=2).stderr)

    def test_a_uri_that_is_not_understood_is_refused_and_not_quoted(self):
        for uri in ("sesame", "dir:", "dir:a\nsesame", "jetstream:", "jetstream:nats://sesame@a/b",
                    "jetstream:a?sesame=1", "s3:ftp://a/sesame", "s3:http://a:sesame@b/c",
                    "s3:http://sesame", "s3:http://a/b/../sesame", "s3:http://a/b?key=sesame"):
            said = self.finish(*self.words("--checkpoints", uri), code=2).stderr
            self.assertIn("invalid", said)
            self.assertNotIn("sesame", said)


class InJetStream(OfEveryPlace, RepositoryTest):
    PLACE = JetStream

    @takes_long
    def test_any_of_three_servers_may_die(self):
        servers = nats_cluster(self)
        peer = Peer(self, "jetstream:" + ",".join(f"nats://{one.address}" for one in servers))
        peer.put("first", 1)
        peer.ask("wait")
        sizes = {}
        for turn in range(3):
            info = self.wait_for(lambda: self.info_when_current(servers[0]))
            self.assertEqual(info["config"]["num_replicas"], 3)
            leader = servers[int(info["cluster"]["leader"][1:])]
            for i in range(200):
                sizes[f"{turn}-{i}"] = 700_000 if i % 50 == 0 else 100 + i
                peer.put(f"{turn}-{i}", sizes[f"{turn}-{i}"])
            leader.kill()
            self.assertRegex(peer.ask("get", "first"), "^(ok 1|unavailable)")
            self.assertEqual(peer.ask("wait"), "ok 0")
            for name, size in sizes.items():
                answer = self.wait_for(
                    lambda: not (one := peer.ask("get", name)).startswith("unavailable") and one)
                self.assertEqual(answer, f"ok {size}")
            leader.start()

    @staticmethod
    def info_when_current(server):
        try:
            client = server.client()
            client.socket.settimeout(2)
            info = client.api("STREAM.INFO.FORESHARD_CK_0000000000000007")
        except (OSError, AssertionError, ValueError):
            return None
        others = info["cluster"].get("replicas", [])
        return info if sum(one["current"] for one in others) == 2 else None


class InS3(OfEveryPlace, RepositoryTest):
    PLACE = S3

    def test_a_refusal_is_no_loss(self):
        self.assertRegex(Peer(self, self.place.uri.replace("bucket", "other")).ask("get", "a"),
                         "^unavailable .*404 NoSuchBucket")
        os.environ["AWS_SECRET_ACCESS_KEY"] = "wrong"
        self.assertRegex(Peer(self, self.place.uri).ask("get", "a"), "^unavailable .*403 Signature")
        del os.environ["AWS_SECRET_ACCESS_KEY"]
        self.assertIn("set AWS_ACCESS_KEY_ID", Peer(self, self.place.uri).opened)

    def test_what_waits_for_a_server_that_is_away_is_bounded(self):
        peer = Peer(self, self.place.uri)
        self.place.away()
        peer.put("first", 1)
        self.wait_for(lambda: "no reply" in peer.ask("trouble"))
        for i in range(5):
            peer.put(f"small-{i}", 1)  # one for each thread, so that the large one only waits
        peer.put("large", 256 << 20)
        peer.put("more", 1)
        self.wait_for(lambda: peer.ask("refused") == "ok 1")

    def test_the_end_does_not_wait_for_a_server_that_says_nothing(self):
        peer = Peer(self, self.place.uri)
        self.place.awake.clear()
        for i in range(100):
            peer.put(i, 1)
        peer.process.stdin.close()
        self.assertEqual(peer.process.wait(30), 0)


if __name__ == "__main__":
    unittest.main()
