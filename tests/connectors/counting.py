"""A run that sums the field v by the field k, and what it has counted and rejected."""
import json
import shutil

from program import ProgramTest

SMALL = ("--nodes", "1", "--shards", "2")


def rows(name, count, first=0):
    return "".join(f"{name}{i},1\n" for i in range(first, first + count))


class CountingTest(ProgramTest):
    def write(self, name, data, mode="wb"):
        path = self.folder / name
        path.parent.mkdir(exist_ok=True)
        with open(path, mode) as file:
            file.write(data.encode() if isinstance(data, str) else data)

    def flags(self, source, *more):
        usual = [word for flag, field in (("--key", "k"), ("--agg", "sum(v)")) if flag not in more
                 for word in (flag, field)]
        return ("--source", source, *SMALL, *usual, *more)

    def count(self, source, *more, code=0):
        return self.finish(*self.flags(source, *more), code=code)

    def anew(self, form, data, *more, code=0):
        shutil.rmtree(self.folder / "data", ignore_errors=True)
        self.write("in", data)
        return self.count(f"{form}:in", *more, code=code)

    def sums(self):
        return {key.encode("latin-1").decode(): float(value or 0)
                for key, value in self.results()[1:]}

    def rejects(self):
        return json.loads(self.call("rejects", "--data", "data", "--json").stdout)["rejects"]

    def reasons(self):
        return [(row["line"], row["reason"]) for row in self.rejects()]

    def rebuilt(self):
        return self.call("rebuild", "--data", "data").stdout

    def wait_until(self, condition):
        return self.wait_for(lambda: (status := self.status()) and condition(status) and status)

    def wait_applied(self, records):
        return self.wait_until(lambda status: status["records_applied"] >= records)

    def stop(self, engine):
        engine.terminate()
        self.assertEqual(engine.wait(60), 0)

    def assert_once(self, keys):
        sums = self.sums()
        self.assertEqual((len(sums), set(sums.values())), (keys, {1}))
