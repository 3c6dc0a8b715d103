"""Logins, limits, and views that change under their readers."""
import collections
import concurrent.futures
import json
import os
import socket
import struct
import subprocess
import unittest
import unittest.mock

import psycopg
from hosts import has_namespaces
from postgres import BIN
from program import PROGRAM
from serving import ServingTest, Subscription, connect, conninfo

JOB = """CREATE TABLE t (n BIGINT, payer BIGINT, payee BIGINT) WITH (path = 't.csv');
    CREATE MATERIALIZED VIEW transfers AS SELECT * FROM t;
    CREATE MATERIALIZED VIEW balances AS SELECT account, sum(n) AS balance FROM (
        SELECT payer AS account, -n AS n FROM t
        UNION ALL SELECT payee, sum(n) FROM t GROUP BY payee) GROUP BY account;"""
ENDLESS = "SELECT count(*) FROM transfers a, transfers b WHERE md5(a.n || 'x' || b.n) = ''"


class Server(ServingTest):
    def setUp(self):
        super().setUp()
        self.append("t.csv", "n,payer,payee")
        self.sent, self.balances = 0, collections.Counter()

    def send(self, count):
        rows = [(n, n * n % 499, n % 307) for n in range(self.sent, self.sent + count)]
        self.sent += count
        for n, payer, payee in rows:
            self.balances[payer] -= n
            self.balances[payee] += n
        self.append("t.csv", *(",".join(map(str, row)) for row in rows))

    def await_all(self):
        self.await_rows("SELECT count(*) FROM transfers", [(self.sent,)])
        self.await_rows("SELECT * FROM balances ORDER BY 1", sorted(self.balances.items()))

    def refusal(self, **options):
        with self.assertRaises(psycopg.OperationalError) as raised:
            psycopg.connect(conninfo(self.port), **options).close()
        return str(raised.exception)

    def certificate(self):
        subprocess.run("openssl req -x509 -newkey ed25519 -nodes -keyout key.pem -out cert.pem "
                       "-subj /CN=127.0.0.1".split(), cwd=self.folder, check=True,
                       capture_output=True)
        return "--pg-cert", "cert.pem", "--pg-key", "key.pem"

    def test_reads_and_subscriptions_are_whole_through_faults(self):
        self.send(500)
        report = self.finish("--query", JOB, "--keep-open", "--nodes", 2).stdout
        last = max(shard["id"] for shard in json.loads(report)["shards"])  # of balances
        for new in last + 1, last + 2:
            self.serve(JOB)
            changes = Subscription(connect(self, self.port), "balances")
            for command in (("split", last), ("drill", "kill-node", 0),
                            ("merge", last, new), ("drill", "kill-node", 1)):
                self.wait_for(lambda words=command: self.ctl(*words).returncode == 0)
                for _ in range(20):
                    self.send(20)
                    self.assertEqual(self.rows("SELECT sum(balance) FROM balances"), [(0,)])
            self.await_all()
            while (rows := changes.next_commit()) != sorted(self.balances.items()):
                self.assertEqual(sum(balance for _, balance in rows), 0)
            self.send(500)
            self.engine.kill()
            self.engine.wait()

    def test_keys_are_looked_up_without_a_scan(self):
        self.serve(JOB + """CREATE MATERIALIZED VIEW pairs AS
            SELECT 'p' || payer AS payer, payee, min(n) FROM t GROUP BY 1, 2""")
        self.assertEqual(self.rows("TABLE balances"), [])
        self.send(1000)
        self.await_all()
        for account, balance in self.balances.items():
            self.assertEqual(self.rows("SELECT balance FROM balances WHERE account = %s", account),
                             [(balance,)])
        for condition, access, rows in (
                ("payee = 3 AND payer = 'p9'", "Key lookup in", [(3,)]),
                ("payer IN ('p9', 'q') AND 1 + 2 = payee AND min > 0", "Key lookup in", [(3,)]),
                ("payee = 3.4 AND payer = 'p9'", "Key lookup in", []),
                ("payee = 3 AND payee = 4", "Scan of", [])):
            query = f"SELECT min FROM pairs WHERE {condition}"
            self.await_rows(query, rows)
            self.assertEqual(self.rows("EXPLAIN " + query), [(f"{access} pairs",)])

    def test_logins(self):
        verifier = ("SCRAM-SHA-256$4096:W22ZaJ0SNY7soEsUEjb6gQ==$WG5d8oPm3OtcPnkdi4Uo7BkeZkBFzpcXku"
                    "LmtbsT4qY=:wfPLwcE6nTWhTAmQ7tl2KeoiWGPlZqQxSrmfPwDl2dU=")  # RFC 7677's example
        self.append("users", "# readers", "ann:a:b c\r", "", f"bob:{verifier}")
        self.serve(JOB, "--pg-users", "users", "--pg-connections", 3, *self.certificate())
        self.assertIn("authentication failed", self.refusal(password="wrong"))
        self.assertIn("authentication failed", self.refusal(user="cy"))
        for _ in range(40):  # more than the server keeps
            self.enterContext(socket.create_connection(("127.0.0.1", self.port)))
        for user, password in ("ann", "a:b c"), ("bob", "pencil"):
            self.db = connect(self, self.port, user=user, password=password, sslmode="verify-full",
                              sslrootcert=str(self.folder / "cert.pem"))
            self.assertEqual(self.rows("SELECT current_user"), [(user,)])
        self.assertIn("too many connections", self.refusal())
        self.engine.terminate()
        self.assertEqual(self.engine.wait(60), 0)

    def test_unusable_options_are_refused_before_the_job_starts(self):
        self.append("users", "ann:x", "hunter2")
        here = ("--pg-listen", f"127.0.0.1:{self.port}")
        self.certificate()
        (self.folder / "key.pem").rename(self.folder / "other.pem")
        certificate = (*here, *self.certificate()[:2])
        for flags, advice in ((("--pg-listen", "5433"), "invalid address"),
                              ((*certificate, "--pg-key", "other.pem"), "does not belong"),
                              ((*certificate, "--pg-key", "users"), "unencrypted PEM"),
                              ((*here, "--pg-users", "users"), "line 2: the name or password"),
                              ((*here, "--pg-cert", "users", "--pg-key", "users"), "PEM")):
            self.assertIn(advice, self.finish("--query", JOB, *flags, code=2).stderr)
        with unittest.mock.patch.dict(os.environ, FORESHARD_PG_PASSWORD=""):
            self.assertIn("needs a login", self.finish("--query", JOB, *here, code=2).stderr)
        self.assertFalse((self.folder / "data").exists())

    @unittest.skipUnless(has_namespaces(), "needs a network namespace")
    def test_other_addresses_than_loopback_need_tls(self):
        done = subprocess.run(["unshare", "-n", "bash", "-c", f"""
            PATH={BIN}:$PATH:/usr/sbin; ip link set lo up; db='{conninfo(5433)}'
            timeout 60 "$@"
            "$@" {' '.join(self.certificate())} &
            while ! pg_isready -qd "$db" && kill -0 $!; do sleep 0.1; done
            for mode in disable require; do psql -XAt "$db sslmode=$mode" -c "SELECT '$mode'"; done
            kill $!; wait""", "-", PROGRAM, "run", "--data", "data", "--predictor", "off",
                               "--query", JOB, "--follow", "--pg-listen", "0.0.0.0:5433"],
                              cwd=self.folder, capture_output=True, text=True)
        self.assertIn("add --pg-cert", done.stderr)
        self.assertIn("requires TLS", done.stderr)
        self.assertEqual(done.stdout, "require\n")

    def test_queries_are_cancelled_and_limited(self):
        self.send(20_000)
        self.serve(JOB, "--pg-query-memory", "16MiB")
        self.await_all()
        for query in ENDLESS, "SUBSCRIBE balances":
            with concurrent.futures.ThreadPoolExecutor() as pool:
                failed = pool.submit(self.assert_fails, "57014", query)
                self.wait_for(lambda ended=failed.done: ended() or self.db.cancel())
            self.assertIn("user request", failed.result())
        self.assertIn("timeout", self.assert_fails(
            "57014", f"SET LOCAL statement_timeout = 50; {ENDLESS}"))
        self.assert_fails("53200", "SELECT * FROM transfers a, transfers b")
        self.assertEqual(len(self.rows("SELECT * FROM transfers ORDER BY n")), 20_000)
        self.assert_fails("54000", "".join(f"DECLARE c{n} CURSOR FOR SELECT 1;" for n in range(33)))
        long = b"SELECT '" + b"x" * 1_000_000 + b"'"
        errors = [self.db.pgconn.prepare(b"s%d" % n, long).error_message for n in range(6)]
        self.assertIn(b"too many prepared statements", errors[-1])
        with socket.socket(fileno=os.dup(self.db.fileno())) as raw:
            raw.settimeout(60)
            raw.sendall(b"Q" + struct.pack("!I", 3 << 20))
            self.assertIn(b"a message has more than", raw.recv(1000))

    def test_the_server_limits_time_and_the_size_of_views(self):
        self.send(20_000)
        self.finish("--query", JOB, "--keep-open")
        self.serve(JOB, "--pg-view-memory", "300kB")
        self.assertIn("--pg-view-memory", self.psql("TABLE transfers", code=1))
        self.engine.kill()
        self.engine.wait()
        self.serve(JOB, "--pg-timeout", 1)
        self.assertIn("--pg-timeout",
                      self.assert_fails("57014", f"SET statement_timeout = '1h'; {ENDLESS}"))

    def test_a_client_that_does_not_read_delays_nobody(self):
        self.serve(JOB + "CREATE MATERIALIZED VIEW wide AS SELECT n, repeat('x', 20000) FROM t",
                   "--pg-query-memory", "1MiB")
        self.send(1)
        stalled = connect(self, self.port).cursor().stream("SUBSCRIBE wide")
        self.assertEqual(next(stalled)[1:4], (1, True, 0))
        for _ in range(12):
            self.send(100)
            self.await_rows("SELECT count(*) FROM wide", [(self.sent,)])
        with self.assertRaisesRegex(psycopg.Error, "reads more slowly"):
            for _ in range(self.sent - 1):
                next(stalled)


if __name__ == "__main__":
    unittest.main()
