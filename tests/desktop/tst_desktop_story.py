"""The README's tour of a cluster, with pointer and keyboard only."""
import json
import re
import subprocess
import time
import unittest

from brokers import NatsServer
from desktop import HEIGHT, WIDTH, start_desktop
from program import PROGRAM, ProgramTest

SECONDS = range(40)
SHOPS = ("north", "south", "south")


def time_of(second):
    return f"2026-01-05 10:00:{second:02}"


def paid_orders(*shops):
    """Per shop and window of 10 s. Every seventh order has no payment."""
    return [[shop, time_of(start), time_of(start + 10),
             str(sum(SHOPS[i % 3] == shop and i % 7 > 0 for i in range(start, start + 10)))]
            for shop in shops for start in SECONDS[::10]]


class DesktopStory(ProgramTest):
    def setUp(self):
        super().setUp()
        self.broker = NatsServer(self)
        client = self.broker.client()
        client.stream("ORDERS", "orders")
        client.stream("PAYMENTS", "payments")
        client.publish("orders", *(json.dumps({"id": i, "shop": SHOPS[i % 3], "ts": time_of(i)})
                                   for i in SECONDS))
        client.publish("payments", *(json.dumps({"order_id": i, "ts": time_of(i)})
                                     for i in SECONDS if i % 7 > 0))
        self.user = start_desktop(self.addCleanup, self.folder)
        self.addCleanup(self.call, "stop", "--data", "foreshard/clusters/shop",
                        code=None)

    def open_console(self):
        console = subprocess.Popen([PROGRAM.with_name("foreshard-console"), "--language", "en",
                                    "--size", f"{WIDTH}x{HEIGHT}"])
        self.addCleanup(console.wait)
        self.addCleanup(console.kill)
        self.user.program = console
        return console

    def page(self, name):
        self.user.click(name + "$", "check box")

    def confirm(self, button, version):
        user = self.user
        user.click(button, within=user.find(button, "dialog"))
        user.wait(lambda: f"Job v{version}" in user.find("shop$", "table cell").description,
                  f"version {version}")

    def expect_rows(self, *shops):
        self.page("Results")
        self.user.wait(lambda: sorted(self.user.rows("Results by key")) == paid_orders(*shops),
                       f"the rows of {shops}")

    def create_cluster(self):
        self.user.click("New cluster")
        self.user.fill("Cluster name", "shop")
        self.user.click("Create")
        self.user.click("Write its job")

    def declare(self, table):
        def has_begun():
            """On a busy machine, the two clicks can be too far apart."""
            self.user.click(table.upper(), "table cell", times=2)
            time.sleep(1)
            return any(self.user.matching(rf".*(Reading the data|rows, {table}\.ts)", "label"))
        self.user.wait(has_begun, f"the declaration of {table}")
        self.user.find(table + "$", "table cell")

    def deploy_join(self):
        user = self.user
        user.click("Add server")
        user.choose("Kafka", "NATS")
        user.fill("Server address", self.broker.address)
        user.click("Test and add")
        for table in ("orders", "payments"):
            self.declare(table)
        user.click("Build a query")
        user.choose("No join", "payments")
        user.fill("Group by", "shop")
        user.fill("Window size", "10s")
        user.click("Write SQL")
        user.wait(lambda: sorted(user.rows("Rows of the query")) == paid_orders("north", "south"),
                  "the preview")
        user.click("Deploy")
        self.confirm("Deploy", 1)

    def drag_and_undo(self):
        user = self.user
        self.page("Shards")
        card = user.find(r"shard 0\.1 .*join on m\d.*live")
        owner = re.search(r" on (m\d)", card.name)[1]
        column = user.find(rf"(?!{owner})m\d,", "table column header")
        user.drag(user.centre(card), (user.centre(column)[0], user.centre(card)[1]))
        user.find(rf"shard 0\.1 .* on {column.name[:2]}.*live")
        user.click("Undo")
        user.find(rf"shard 0\.1 .* on {owner}.*live")

    def kill_leader(self):
        self.page("Cluster")
        self.user.click("Machines", "page tab")
        self.user.click("leader", "table cell")
        self.user.click("Kill$")
        question = self.user.find("Kill machine", "label").name
        self.user.click("Kill the machine")
        return re.search(r"m\d", question)[0]

    def expect_failure_on_timeline(self, machine):
        self.page("Checkpoints")
        mark = self.user.find(f"{machine} failed, recovered in")
        self.assertRegex(mark.description, rf"Detected after.*Resumed on: (?!{machine})")

    def trace_key(self):
        self.page("Correlation")
        self.user.fill("Key to find", "north")
        self.user.click("Find records")
        source = self.user.find("orders: ORDERS offset")
        order = json.loads(source.description.splitlines()[0])
        self.assertEqual(order["shop"], "north")
        self.assertEqual(source.name, f"orders: ORDERS offset {order['id'] + 1}")
        self.assertRegex(self.user.find("orders_payments: join").description,
                         r"buffer box \d.* shard \d\.\d+ on m\d")
        self.user.find("View orders_payments")

    def change_query(self):
        self.page("Overview")
        self.user.click("Edit…")
        self.user.click("SQL statements", "text")
        self.user.press("ctrl+End", "Up", "Home")
        self.user.type("WHERE shop = 'north' ")
        self.user.click("Deploy")
        self.confirm("Deploy", 2)

    def roll_back(self):
        self.page("Overview")
        self.user.click("Versions", "page tab")
        self.user.find(r"2 \(current\)", "table cell")
        self.user.click("First version", "table cell")
        self.user.click("Roll back")
        self.confirm("Roll back", 3)

    def test_a_cluster_is_created_and_operated_without_a_shell(self):
        console = self.open_console()
        self.create_cluster()
        self.deploy_join()
        self.expect_rows("north", "south")
        self.drag_and_undo()
        leader = self.kill_leader()
        self.expect_failure_on_timeline(leader)
        console.terminate()
        self.assertEqual(console.wait(), 0)

        self.open_console()
        self.expect_failure_on_timeline(leader)
        self.trace_key()
        self.change_query()
        self.expect_rows("north")
        self.roll_back()
        self.expect_rows("north", "south")


if __name__ == "__main__":
    unittest.main()
