"""Draws rows and queries over all types, in the SQL that Foreshard and PostgreSQL share."""
import re

from random_arrays import ARRAY_COLUMNS, ARRAY_FORMS

UUID = "a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a1"
MOMENTS = ["1969-12-31 23:59:59.999999", "2024-02-29 12:00:00", "2024-02-29 12:00:00.000001",
           "2024-02-29 12:00:00.001", "2021-01-03 00:07:09.125", "2023-10-28 22:30:00"]
# By column: its type and values. Some values are equal in different spellings.
COLUMNS = {
    "flag": ("BOOLEAN", [True, False]),
    "whole": ("BIGINT", [0, 1, -1, 2, 7, -7, 15, 1234]),
    "cents": ("DECIMAL(9, 2)", [0, 0.5, -0.5, 1.1, 2.2, 7, 1234.56]),
    "wide": ("DECIMAL(38, 10)", ["0", "7", "-0.0000000001", "1.1", "123456789012345678901234.5",
                                 "123456789012345678901234.5000000001", "-98765432109876543210"]),
    "exact": ("NUMERIC", ["0", "1.10", "1.1", "-1.1", "7", "100", "0.000000000000000000003",
                          "-1" + "0" * 41]),
    "approx": ("DOUBLE PRECISION", [0, 0.25, -1.75, 2.5, 100]),
    "word": ("TEXT", ["", "a", "a ", "Ab", "a,b", "Grüße", "12"]),
    "code": ("CHAR(4)", ["a", "a ", "a   ", "ab", "B"]),
    "token": ("UUID", [UUID + "1", UUID.upper() + "1", UUID.replace("-", "") + "1", UUID + "2"]),
    "blob": ("BYTEA", ["\\x", "\\x00", "\\x00ff", "\\x00FF", "\\x61", "\\xff"]),
    "dated": ("DATE", ["1969-12-31", "2024-02-29", "2024-01-31", "2021-01-03"]),
    "clock": ("TIME", ["00:00:00", "01:02:03.456789", "01:02:03.456788", "23:59:59.5"]),
    "instant": ("TIMESTAMPTZ", [*MOMENTS, "2024-02-29T13:00:00+01:00"]),
    "wall": ("TIMESTAMP WITHOUT TIME ZONE", MOMENTS),
    "span": ("INTERVAL", ["00:00:00.000001", "1 day", "24:00:00", "-01:30:00", "2 days 03:00:00"]),
    "doc": ("JSONB", [{"a": 1, "b": [2]}, {"b": [2.0], "a": 1}, {"a": "x"}, [1, "a"], {}]),
    "list": ("BIGINT[]", [[], [1], [1, 2], [2, 1, 2], [7, None]]),
}
# A column's name in braces stands for an expression of its type. None of these can fail.
FORMS = {
    "flag": "{flag} AND {flag}; {flag} OR {flag}; NOT {flag}; {whole} < {exact}; {cents} = {wide};"
            "{wide} >= {exact}; {approx} > {whole}; {dated} < {instant}; {word} LIKE 'a%';"
            "{doc} @> {doc}; {doc} ? 'a'; {list} && {list}; {cents} IN (0.5, 7)",
    "whole": "{whole} + {whole}; {whole} % 5; {whole} / 3; abs({whole}); length({word})::bigint;"
             "length({code})::bigint; octet_length({blob})::bigint; ({dated} - {dated})::bigint;"
             "extract(hour FROM {clock})::bigint; extract(microseconds FROM {instant})::bigint;"
             "extract(dow FROM {wall})::bigint; cardinality({list})::bigint; 3::bigint;"
             "({list})[1]",
    "cents": "{cents} + {cents}; {cents} - {whole}; -{cents}; round({cents}, 1); 2.50",
    "wide": "{wide} + {cents}; {wide} - {wide}; {wide} * {whole}; {cents} * {cents}; abs({wide});"
            "round({wide}, 3); floor({wide}); {wide} % 0.7",
    "exact": "{exact} + {wide}; {exact} * {exact}; round({exact} / nullif({cents}, 0), 6);"
             "round({cents} / nullif({whole}, 0), 12); trunc({exact}, 1); ceil({exact});"
             "{whole}::numeric; extract(epoch FROM {instant})::numeric(20, 6)",
    "approx": "{approx} + {approx}; {approx} * 2; {approx} / 4; {whole}::double precision",
    "word": "{word} || {word}; lower({word}); left({word}, 1); {code}::text; {token}::text;"
            "encode({blob}, 'hex'); {doc} ->> 'a'; to_char({wall}, 'YYYY-MM-DD HH24:MI:SS.US');"
            "array_to_string({list}, '/')",
    "code": "{word}::char(4)",
    "token": f"md5({{word}})::uuid; '{UUID.upper()}2'::uuid",
    "blob": "convert_to({word}, 'UTF8'); {blob} || {blob}",
    "dated": "{instant}::date; {wall}::date; {dated} + 30",
    "clock": "{wall}::time; {clock} + {span}",
    "instant": "{instant} + {span}; {instant} - INTERVAL '1' MONTH; date_trunc('week', {instant});"
               "{wall} AT TIME ZONE 'Asia/Kolkata'; date_trunc('milliseconds', {instant})",
    "wall": "{wall} - {span}; {instant} AT TIME ZONE 'Europe/Berlin'; date_trunc('hour', {wall})",
    "span": "{instant} - {instant}; {wall} - {wall}; {clock} - {clock}; {span} + {span}; -{span}",
    "doc": "jsonb_build_object('z', {whole}, 'a', {word}); to_jsonb({list})",
    "list": "ARRAY[{whole}, {whole}]; array_remove({list}, 2::bigint)",
}
# The dialect postgresql adds these columns and forms, and needs no casts to hide a difference.
POSTGRES_COLUMNS = {
    "narrow": ("INT", [0, 1, -3, 7, 150]),
    "single": ("REAL", [0, 0.1, -2.5, 1.2345678, 100]),
    "wall": ("TIMESTAMP", [*MOMENTS, "2024-02-29T12:00:00+01:00"]),
}
POSTGRES_FORMS = {
    "flag": "{doc} < {doc}; {single} > {cents}; {single} = {approx}; code LIKE 'a %';"
            "{wall} <= {instant}; {word} SIMILAR TO '(a|A)_%'",
    "narrow": "{narrow} + {narrow}; {narrow} * 3; {narrow} / 2; length({word}); octet_length(code);"
              "{dated} - {dated}; cardinality({list}); {single}::int",
    "single": "{single} + {single}; {single} * {single}; -{single}; {cents}::real",
    "whole": "{narrow} + {whole}",
    "exact": "extract(epoch FROM {instant}); extract(month FROM {dated}) / 7; {whole} / 3e1;"
             "extract(second FROM {clock}); extract(milliseconds FROM {wall}); {single}::numeric",
    "approx": "round({approx}); date_part('day', {instant}) / 4; floor({narrow}) / 2;"
              "sign({approx}) / 2",
    "word": "{instant}::text; {wall}::text; {clock}::text; {single}::text; concat({flag}, code);"
            "substring({word} FROM 'a|a,b'); ({doc} -> 'a')::text",
    "clock": "{clock}::time(3)",
    "instant": "{dated}::timestamp AT TIME ZONE 'Europe/Madrid'; {wall} AT TIME ZONE '+05:30';"
               "{instant}::timestamptz(2); date_trunc('month', {dated})",
    "wall": "{instant}::timestamp; {wall}::timestamp(0); {dated} + {clock}; {dated} + {span}",
    "doc": "jsonb_build_array({instant}, {wall}, {single}) - 1",
}
POSTGRES_AGGREGATES = """sum({whole}) / nullif(count(*), 0); sum({narrow}) / nullif(count(*), 0);
    avg({whole}); avg({narrow}); variance({narrow}); stddev({whole}); var_pop(cents);
    stddev_pop(DISTINCT {whole})"""
UNORDERED = ("doc",)
WITHOUT_EXTREMES = ("flag", "token", "blob")
AGGREGATES = """count(*); count({any}); count(DISTINCT {any}); min({extreme}); max({extreme});
    sum({whole}); sum({cents}); sum({wide}); sum({exact}); sum({approx}); sum({span});
    round(avg({cents}), 6); bool_or({flag}); sum({exact}) FILTER (WHERE {flag});
    percentile_disc(0.3) WITHIN GROUP (ORDER BY {ordered});
    percentile_cont(0.25) WITHIN GROUP (ORDER BY {approx});
    string_agg({word}, '/' ORDER BY id DESC); array_agg({whole} ORDER BY {ordered}, id)"""
QUERIES = [
    "SELECT id, {any}, {any}, {any}, {any} FROM t",
    "SELECT id, {any} FROM t WHERE {flag}",
    "SELECT {any}, {aggregate}, {aggregate}, {aggregate} FROM t GROUP BY 1",
    "SELECT {aggregate}, {aggregate} FROM t WHERE {flag}",
    "SELECT DISTINCT {any}, {any} FROM t",
    "SELECT a.id, b.n FROM (SELECT id, {same} AS k FROM t) a LEFT JOIN "
    "(SELECT {same} AS k, count(*) AS n FROM t GROUP BY 1) b ON a.k = b.k",
    "SELECT id FROM (SELECT id, row_number() OVER (PARTITION BY {any} ORDER BY {ordered} DESC, id) "
    "AS place FROM t) s WHERE place <= 2",
    "SELECT id, sum({wide}) OVER (PARTITION BY {any} ORDER BY {ordered}) FROM t",
    "SELECT {same} FROM t WHERE id % 3 = 0 EXCEPT ALL SELECT {same} FROM t WHERE id % 7 = 1",
    "SELECT id FROM t WHERE {same} IN (SELECT {same} FROM t WHERE id < 4)",
]
# In the dialect postgresql, each of these fails for some values of a column.
FAILING = """1000 / whole; 7 % narrow; narrow * 20000000; (whole * 100)::smallint;
    cents::numeric(3, 1); (CASE WHEN word LIKE 'a%' THEN NULL ELSE word END)::int"""
FAILING_QUERIES = [
    "SELECT id, {failing}, {any} FROM t",
    "SELECT id, {failing} FROM t WHERE {flag}",
    "SELECT id, {any} FROM t WHERE {failing} > 1",
    "SELECT {any}, sum({failing}) FROM t GROUP BY 1",
    "SELECT {any}, 100 / (count(*) - 2) FROM t GROUP BY 1",
    "SELECT n, count(*) FROM (SELECT 100 / (count(*) - 2) AS n FROM t GROUP BY narrow) s "
    "GROUP BY 1",
    "SELECT a.id, 100 / (a.whole - b.n) FROM t a "
    "JOIN (SELECT flag, count(*) AS n FROM t GROUP BY 1) b ON a.flag = b.flag",
    "SELECT a.id, b.id FROM t a LEFT JOIN t b ON a.flag = b.flag AND 9 / (a.narrow + b.whole) > 0",
]
# `f` has the columns of `t` and is much larger, so these become star joins.
KEYED = "(SELECT id, {same} AS k, {any} AS v FROM %s) %s"
STAR_QUERIES = [
    "SELECT a.id, a.v, b.id, b.v FROM %s JOIN %s ON a.k = b.k"
    % (KEYED % ("f", "a"), KEYED % ("t", "b")),
    "SELECT b.v, count(*), count(DISTINCT a.v) FROM %s LEFT JOIN %s ON a.k = b.k GROUP BY 1"
    % (KEYED % ("f", "a"), KEYED % ("t WHERE {flag}", "b")),
    "SELECT a.id, b.v, c.n FROM (SELECT id, {same} AS k, whole FROM f) a JOIN %s ON a.k = b.k "
    "LEFT JOIN (SELECT whole, count(*) AS n FROM t GROUP BY 1) c ON c.whole = a.whole"
    % (KEYED % ("t", "b")),
]


class Grammar:
    """The columns and forms of one dialect, drawn with the random generator `chance`."""

    def __init__(self, chance, is_postgres=False):
        self.chance = chance
        self.columns = COLUMNS | (POSTGRES_COLUMNS | ARRAY_COLUMNS if is_postgres else {})
        self.forms = {name: forms.split(";") for name, forms in FORMS.items()}
        self.aggregates = AGGREGATES.split(";")
        if is_postgres:
            for name, forms in [*POSTGRES_FORMS.items(), *ARRAY_FORMS.items()]:
                self.forms.setdefault(name, []).extend(forms.split(";"))
            self.aggregates += POSTGRES_AGGREGATES.split(";")
        ordered = [name for name in self.columns if name not in UNORDERED]
        self.groups = {"any": list(self.columns), "ordered": ordered,
                       "extreme": [name for name in ordered if name not in WITHOUT_EXTREMES]}

    def declaration(self):
        return "id BIGINT PRIMARY KEY" + "".join(
            f", {name} {kind}" for name, (kind, _) in self.columns.items())

    def row(self, key):
        return {"id": key} | {name: self.chance.choice([None, *values])
                              for name, (_, values) in self.columns.items()}

    def expression(self, column, depth):
        chance, ordered = self.chance, self.groups["ordered"]
        if depth == 0 or chance.random() < 0.3:
            return column
        own = "{" + column + "}"
        forms = [f"coalesce({own}, {own})", f"CASE WHEN {{flag}} THEN {own} ELSE {own} END"]
        if column in ordered:
            forms.append(f"greatest({own}, {own})")
        if column == "flag":
            forms = [f"{{same}} {test} {{same}}" for test in ("=", "IS DISTINCT FROM")]
            forms.append("{0} < {0}".format("{" + chance.choice(ordered) + "}"))
        form = chance.choice(forms if chance.random() < 0.3 else self.forms[column])
        return f"({self.filled(form.strip(), depth - 1)})"

    def filled(self, form, depth=2):
        same = self.chance.choice(list(self.columns))

        def draw(match):
            name = same if match[1] == "same" else match[1]
            if name == "failing":
                return self.chance.choice(FAILING.split(";")).strip()
            if name == "aggregate":
                return self.filled(self.chance.choice(self.aggregates).strip(), 1)
            return self.expression(self.chance.choice(self.groups.get(name, [name])), depth)
        return re.sub(r"{(\w+)}", draw, form)

    def query(self, form):
        """Names the columns c0, c1 and so on."""
        count, level = 1, 0
        for character in form[:form.index(" FROM")]:
            level += (character == "(") - (character == ")")
            count += character == "," and level == 0
        names = ", ".join(f"c{n}" for n in range(count))
        return f"SELECT * FROM ({self.filled(form)}) q ({names})"
