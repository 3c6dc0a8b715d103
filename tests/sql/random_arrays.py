"""The array columns and forms that random_sql.py draws in the dialect postgresql."""

# Ordered as texts, or compared as written, these values would give other rows.
ARRAY_COLUMNS = {
    "list": ("BIGINT[]", [[], [1], [1, 2], [2, 1, 2], [7, None], [7, 15], [15], [-1], [None]]),
    "prices": ("DECIMAL(9, 2)[]", [[], [0.5], ["0.50"], [7, 1.1], [7.0, 1.1], [10, None], [-2.2]]),
    "words": ("TEXT[]", [[], [""], ["a"], ["a", "Ab"], ["a "], ["a,b", None], ["null", 'q"\\'],
                         ["Grüße", "12"]]),
    "moments": ("TIMESTAMPTZ[]", [[], ["2024-02-29 12:00:00"], ["2024-02-29T13:00:00+01:00"],
                                  ["2024-02-29 12:00:00.000001", None], ["1969-12-31 23:59:59"]]),
    "grid": ("BIGINT[][]", [[], [[1, 2]], [[1, 2], [7, 0]], [[15, None]], [[2, 1], [1, 2]]]),
}
ARRAY_FORMS = {
    "flag": "{whole} = ANY({list}); {whole} <> ALL({list}); {cents} < ANY({list});"
            "{whole} >= ALL({prices}); {word} = ANY({words}); {word} <> ALL(ARRAY['a', '12']);"
            "{instant} > ANY({moments}); {whole} = ANY({grid}); {list} @> {list};"
            "{prices} <@ {list}::numeric[]; {words} && {words}; {grid} @> {list};"
            "{word} LIKE ANY(ARRAY['a_', 'G%']); {moments} @> ARRAY[{instant}]",
    "whole": "({list})[{narrow}]; ({grid})[2][1]; ({grid})[1]",
    "narrow": "cardinality({grid}); array_length({grid}, 2); array_position({prices}, {cents})",
    "cents": "({prices})[1]::numeric(12, 2)",
    "word": "({words})[1]; {list}::text; {words}::text; {grid}::text; {moments}::text;"
            "array_to_string({grid}, '-'); ARRAY[{flag}]::text",
    "instant": "({moments})[1]",
    "list": "{list} || {list}; {list} || {whole}; {whole} || {list}; ({list})[2:];"
            "{prices}::bigint[]; {list}::text::bigint[]; {list}::text[]::bigint[]",
    "prices": "ARRAY[{cents}, {whole}]; {list}::numeric(12, 1)[]; {prices} || {cents};"
              "array_remove({prices}, 0.5); {prices} || {prices}",
    "words": "string_to_array({word}, ','); string_to_array({word}, NULL); ARRAY[{word}, 'b'];"
             "{list}::text[]; array_append({words}, {word}); {words}::text::text[]",
    "moments": "ARRAY[{instant}]; array_prepend({instant}, {moments});"
               "ARRAY[{dated}]::timestamptz[]",
    "grid": "ARRAY[ARRAY[{whole}, {whole}]]; ({grid})[2:2][1:2]; {grid} || {grid}",
}
