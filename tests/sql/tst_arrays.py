"""Arrays and ROW values keep the types of their parts."""
import json
import shutil
import unittest

from postgres import Postgres
from program import FLINK, ProgramTest

SETTING = "SET dialect = 'postgresql';"
COLUMNS = """id BIGINT, line TEXT, ids BIGINT[], prices DECIMAL(9, 2)[], tags TEXT[],
    times TIMESTAMPTZ[], grid BIGINT[][]"""
TABLE = f"CREATE TABLE t ({COLUMNS}) WITH (path = 't.jsonl');"
ROWS = [
    {"id": 1, "line": "10,9", "ids": [10, 9], "prices": [1.5, 2], "tags": ["a b", "", "null"],
     "times": ["2026-03-01T01:00:00+01:00"], "grid": [[1, 2], [3, 4]]},
    {"id": 9, "line": "7", "ids": [9], "prices": ["1.50", 2.0], "tags": ["a", None, 'q"\\'],
     "times": ["2026-03-01 00:00:00Z"], "grid": [[10, None]]},
    {"id": 10, "line": "", "ids": [9, None], "prices": [10], "tags": [],
     "times": ["2026-03-01 10:00:00.5"], "grid": []},
    {"id": 11, "ids": []}, {"id": 12},
]
EXPRESSIONS = """string_to_array(line, ',')::int[] @> ARRAY[10]; prices::int[]; ids::text[];
    ARRAY[1.4, 2.5]::int[]; '{1, NULL}'::text[]; '{t,no}'::boolean[]; tags::varchar(1)[];
    string_to_array(line, NULL); string_to_array(line, ',', '9'); (string_to_array(line, ','))[1];
    ids < ARRAY[10::bigint]; ids >= '{9,1}'; greatest(ids, '{9,5}'); prices = '{1.5,2}';
    prices = '{1.501,2}'; id <> ALL(ids); id < ANY(ids); id <> ALL('{1,9}'); id = ANY('{1,NULL}');
    NULL::int = ANY(ids); line LIKE ANY(ARRAY['1%', 'x']); 2 = ANY(prices); 3 = ANY(grid);
    ids || id; ids || '{3}'; prices || 0.125; array_remove(prices, 2); grid[2][1];
    times @> '{2026-03-01T00:00:00Z}'; array_position(times, '2026-03-01 00:00Z'); times::date[];
    ARRAY[ARRAY[id]] || ARRAY[2::bigint]; '{"{\\"a\\": 1.0}"}'::jsonb[]; (ARRAY[id, 2])[1] < 9.5"""
ONLY_POSTGRES = """ids::text; tags::text; prices::text; times::text; grid::text; concat(ids, '!');
    ARRAY[id > 5]::text; cardinality(grid); grid[1]; grid[1:2][2:2]; grid @> '{4,1}';
    array_to_string(grid, '-'); array_to_string(times, '-'); (ARRAY[id, '2'])[1] / 2;
    to_jsonb(times); ('{{1},{2}}'::int[])[2][1]; ARRAY['2026-07-01 12:00']::timestamptz[]::text"""
QUERIES = """SELECT id, rank() OVER (ORDER BY ids) AS a, rank() OVER (ORDER BY tags DESC) AS b
        FROM t;
    SELECT min(ids) AS a, max(ids) AS b, max(prices) AS c, count(DISTINCT times) AS d FROM t;
    SELECT prices, count(*) AS n FROM t GROUP BY 1;
    SELECT a.id, b.id AS other FROM t a JOIN t b ON string_to_array(a.line, ',')::bigint[] = b.ids;
    SELECT sum(x) AS a, max(x) AS b FROM (SELECT ids || id AS l FROM t) s, unnest(l) x;
    SELECT max(l) AS a FROM (SELECT array_agg(id ORDER BY id) AS l FROM t GROUP BY id > 9) s;
    SELECT prices FROM t UNION SELECT ids FROM t;
    SELECT (SELECT tags FROM t WHERE id = 9)[1] AS a"""
SALES = """CREATE TABLE sales (item ROW<Price DECIMAL(9, 2) NOT NULL 'net', `json` STRING,
        odd MULTISET<INT>, unknown VARIANT, box ROW(sizes ARRAY<INT>)>,
    lines ARRAY<ROW<n INT, at TIMESTAMP(3) WITH LOCAL TIME ZONE>>) WITH (path = 'sales.jsonl');"""


class Arrays(ProgramTest):
    def setUp(self):
        super().setUp()
        self.append("t.jsonl", *map(json.dumps, ROWS))
        self.append("sales.jsonl", *map(json.dumps, [
            {"item": {"price": 10.1, "json": "x", "box": {"sizes": [1, 2]}}, "lines": [{"n": 3}]},
            {"item": {"price": 9.2, "json": "y"}, "lines": [{"n": 10}, {}]}]))

    def views(self, head, queries, errors=False):
        """The rows of each query, as lists."""
        shutil.rmtree(self.folder / "data", ignore_errors=True)
        report = self.finish("--shards", "1", "--query", head + "".join(
            f"CREATE MATERIALIZED VIEW v{n} AS {query};" for n, query in enumerate(queries)))
        found = [stage["first_value_error"] for stage in json.loads(report.stdout)["stages"]]
        self.assertEqual(any(found), errors, found)
        return [self.values(self.call("results", "--data", "data", "--view", f"v{n}",
                                      "--format", "jsonl").stdout) for n in range(len(queries))]

    @staticmethod
    def values(lines):
        return [list(json.loads(line).values()) for line in lines.splitlines()]

    def test_answers_are_those_of_postgresql(self):
        postgres = Postgres(type(self))
        zone = "SET TIME ZONE 'Asia/Tokyo';"
        table = f"""{zone} CREATE TEMP TABLE t ({COLUMNS.replace('TEXT[]', 'TEXT[] COLLATE "C"')});
            INSERT INTO t SELECT * FROM json_populate_recordset(NULL::t, $${json.dumps(ROWS)}$$);"""
        for setting in ("", SETTING):
            names = ["id", *EXPRESSIONS.split(";"), *(ONLY_POSTGRES.split(";") if setting else [])]
            selected = ", ".join(f"{name} AS c{n}" for n, name in enumerate(names))
            queries = [f"SELECT {selected} FROM t ORDER BY 1", *QUERIES.split(";")]
            queries += ["SELECT x FROM t, unnest(grid) x"] if setting else []
            found = self.views((setting or FLINK) + zone + TABLE, queries)
            wanted = [self.values(postgres.sql(f"{table} SELECT to_json(q) FROM ({query}) q"))
                      for query in queries]
            for name, ours, theirs in zip(names, zip(*found[0]), zip(*wanted[0]), strict=True):
                with self.subTest(name, setting=setting):
                    self.assertEqual(ours, theirs)
            for query, ours, theirs in zip(queries[1:], found[1:], wanted[1:]):
                with self.subTest(query, setting=setting):
                    self.assertCountEqual(ours, theirs)

    def test_flinks_dialect_keeps_the_rules_of_json(self):
        rows, = self.views(FLINK + TABLE, ["""SELECT ids::text,
            ARRAY[id, 'a'], (ARRAY[id])[1] / 2, grid[1],
            (split(line, ','))[1] + 1, (split(line, ','))[2] < 10, 9 = ANY(split(line, ',')),
            cardinality(grid), ids || 'x', (ARRAY[id])[1]::bigint / 2, 2 > ANY('[1]'::json),
            json_typeof((split(line, ','))[1])
            FROM t WHERE (ARRAY[(id = 1)::text])[1]"""])
        self.assertEqual(rows, [["[10,9]", [1, "a"], 0.5, [1, 2], 11, True, True, 2, [10, 9, "x"],
                                 0, True, "string"]])

    def test_members_have_their_declared_types(self):
        for setting, half in ((FLINK, 1.5), ("", 1)):
            self.assertEqual(self.views(setting + SALES, [
                "SELECT sum(item.price)::text, max(item['price']), min(item.json) FROM sales",
                "SELECT p FROM (SELECT item.price AS p FROM sales) ORDER BY p LIMIT 1",
                "SELECT sum(line.n) FROM sales, unnest(lines) line",
                "SELECT sum(size) FROM sales, unnest(item.box.sizes) size",
                "SELECT lines[1].n / 2 FROM sales WHERE item.price = 10.10",
            ]), [[["19.30", 10.1, "x"]], [[9.2]], [[13]], [[3]], [[half]]])

    def test_a_printed_type_can_be_declared(self):
        def types(table):
            job = FLINK + table + "SELECT * FROM sales"
            plan = self.call("explain", "--json", "--query", job).stdout
            return [column["type"] for column in json.loads(plan)["outputs"][0]["columns"]]
        item, lines = types(SALES)
        self.assertEqual(lines, 'ROW<"n" BIGINT, "at" TIMESTAMP>[]')
        table = "CREATE TABLE sales (item {}, lines {}) WITH (path = 'sales.jsonl');"
        self.assertEqual(types(table.format(item, lines)), [item, lines])
        deep = types(table.format("ROW<a " * 50 + "INT" + ">" * 50, "INT" + "[]" * 50))
        self.assertEqual([("JSON" in name, "BIGINT" in name) for name in deep], [(True, False)] * 2)

    def test_an_invalid_element_rejects_its_row_or_fails_its_cast(self):
        self.append("t.jsonl", '{"id": 0, "ids": [1.0, "x"]}', '{"id": -1, "ids": [1.0]}',
                    '{"id": -2, "ids": 7, "line": "2,y"}')
        head = "SET on_error = 'skip';" + TABLE
        self.assertEqual(self.views(head, ["SELECT ids FROM t WHERE id <= 0"]), [[[[1]]]])
        self.assertEqual(self.views(head, ["SELECT split(line, ',')::int[] FROM t WHERE id = -2"],
                                    True), [[[[2, None]]]])

    def test_long_arrays_keep_their_rows(self):
        self.append("t.jsonl", *(json.dumps({"id": n, "ids": list(range(3000))})
                                 for n in (2999, 3000, 2998)))
        rows, = self.views(TABLE, [f"""SELECT id, id = ANY(ids), (ids::text[])[id],
            id = ANY(ARRAY{list(range(2800, 2999))}) FROM t WHERE id > 99 ORDER BY id"""])
        self.assertEqual(rows, [[2998, True, "2997", True], [2999, True, "2998", False],
                                [3000, False, "2999", False]])

    def test_wrong_uses_are_refused(self):
        for expression, message in (("'{1,x}'::int[]", "is not a valid BIGINT[]"),
                                    ("ids < tags", "arrays of one element type"),
                                    ("id + ANY(ids)", "not BOOLEAN"),
                                    ("times::int[]", "cannot cast TIMESTAMP to BIGINT")):
            done = self.call("explain", "--query", f"{TABLE} SELECT {expression} FROM t", code=2)
            self.assertIn(message, done.stderr)


if __name__ == "__main__":
    unittest.main()
