"""Writes the description of each struct in foreshard.capnp, for the macros of describe.h.

Usage: describe_schema.py SCHEMA OUTPUT. The annotations are explained in the schema.
"""
import pathlib
import re
import sys
from typing import Iterator

STRUCT = re.compile(r"^struct (\w+)( \$message)? \{(\}|.*?^\})", re.MULTILINE | re.DOTALL)
# A union with its alternatives, or a field with its type. Both may have annotations.
ENTRY = re.compile(r"(\w+) :union([^{]*)\{(.*?)\}|(\w+) @\d+ :(\w+)([^;]*);", re.DOTALL)
HEADER = """#pragma once
#include "engine/common/wire/described_types.h"
namespace foreshard {{
{}}}
"""
FAILURE_PARTS = ("Code", "Reason", "AdviceBytes")


def annotations(text: str) -> dict[str, str]:
    return dict(re.findall(r'\$(\w+)(?:\("?([^")]*)"?\))?', text))


def accessor(field: str) -> str:
    return field[0].upper() + field[1:]


def description(macro: str, name: str, lines: list[str]) -> str:
    return f"{macro}({name})\n{{\n" + "".join(f"    {line};\n" for line in lines) + "}\n"


def variant_descriptions(variant: str, alternatives: str) -> Iterator[str]:
    lines = []
    for *_, field, kind, rest in ENTRY.findall(alternatives):
        alternative, dot, member = annotations(rest).get("alternative", kind).partition(".")
        lines.append(f"FS_CHOICE({alternative}, {accessor(field)}, one{dot}{member})")
        if kind == "Void":
            yield description("FS_DESCRIBE", alternative, [])
    yield description("FS_DESCRIBE", variant, lines)


def struct_descriptions(name: str, is_message: bool, body: str) -> Iterator[str]:
    lines = []
    failure_parts: set[str] = set()
    for union, on_union, alternatives, field, _, on_field in ENTRY.findall(body):
        field, notes = union or field, annotations(on_union + on_field)
        if union:
            yield from variant_descriptions(notes["variant"], alternatives)
        if "failure" in notes:
            failure_parts.update(field + part for part in FAILURE_PARTS)
            lines.append(f"FS_FAILURE({field}, {accessor(field)})")
        elif "version" in notes:
            lines.append(f"FS_VERSION({accessor(field)}, {notes['version']})")
        elif "unused" not in notes and field not in failure_parts:
            macro = "FS_FIELD" if "shown" in notes else "FS_DETAIL"
            lines.append(f"{macro}({notes.get('member', field)}, {accessor(field)})")
    yield description("FS_MESSAGE" if is_message else "FS_DESCRIBE", name, lines)


def descriptions(schema: str) -> str:
    schema = re.sub(r"#.*", "", schema)
    structs = STRUCT.findall(schema)
    if len(structs) != len(re.findall(r"^\s*struct ", schema, re.MULTILINE)):
        sys.exit("describe_schema: a struct is nested, or is not written like the others")
    return "".join(text for name, message, body in structs
                   for text in struct_descriptions(name, bool(message), body))


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    output = pathlib.Path(sys.argv[2])
    generated = HEADER.format(descriptions(pathlib.Path(sys.argv[1]).read_text()))
    if not output.exists() or output.read_text() != generated:
        output.parent.mkdir(parents=True, exist_ok=True)
        output.write_text(generated)
