"""What the sinks of a job must contain after a sequence of changes. Uses nothing of the engine.

The job has three outputs, each with its own threshold on an order's total.
"""
import collections
import copy

OUTPUTS = ("totals", "events", "lines")  # a keyed table, a topic and a file
TOTAL_MAX = 13
SHOPS = 4
Order = collections.namedtuple("Order", "n shop total")


def rows_of(output, orders, threshold):
    """For `totals`, the count and the sum of each shop; otherwise each order's occurrences."""
    rows = collections.Counter()
    for order in orders:
        if order.total < threshold:
            continue
        if output == "totals":
            rows.update({(order.shop, "count"): 1, (order.shop, "sum"): order.n})
        else:
            rows[order.n] += 1
    return rows


class Model:
    def __init__(self, job):
        self.job = job  # the threshold of each output, and the topic
        self.sent = []
        self.retained = 0  # the source has sent[retained:]
        self.counted = 0  # the user has given up sent[:counted]
        self.rows = {output: collections.Counter() for output in OUTPUTS}

    def add(self, orders):
        self.sent += orders
        for output in OUTPUTS:
            self.rows[output] += rows_of(output, orders, self.job[output])

    def since(self, first, output):
        return rows_of(output, self.sent[first:], self.job[output])

    def save(self):
        return copy.deepcopy(self)

    def continued(self, saved, output):
        """The rows if the job of `saved` had kept running."""
        return saved.rows[output] + rows_of(output, self.sent[len(saved.sent):], saved.job[output])

    def restore(self, saved):
        """The table converges, and the other sinks get the later orders once more."""
        self.job = saved.job
        self.rows["totals"] = self.continued(saved, "totals")
        for output in ("events", "lines"):
            self.rows[output] += self.since(len(saved.sent), output)
