"""Combines sources into translation units, so that their headers are compiled once.

Usage, in the source folder: units.py plan FOLDER SOURCES_MAX, or units.py write FOLDER.
ForeshardUnity.cmake runs both.
`plan` reads FOLDER/targets.txt, with a line "target;source;..." for each target, and chooses the
units. `write` updates the text of these units after a source has changed.
"""
import json
import math
import pathlib
import re
import sys

import source_scan as scan

TESTS_MAX = 12
# A target's precompiled headers are chosen by which of these most of its units include.
EXPENSIVE_HEADERS = {"engine": "engine/job/assembly/engine_parts.h",
                     "model": "engine/common/model/message.h"}
# The includes of moc's output, which must not be read first inside a test's namespace.
MOC_INCLUDES = """#include <QObject>
#include <memory>
#if __has_include(<QtCore/qtmochelpers.h>)
#include <QtCore/qtmochelpers.h>
#include <QtCore/qxptype_traits.h>
#endif"""


def is_test(path: str) -> bool:
    return "/tst_" in path


def stands_alone(path: str) -> bool:
    """These lines would affect the other sources of a unit."""
    return bool(re.search(r"^(#define|#undef|using namespace )", scan.code(path), re.M))


def headers_clash(test: str, other: str) -> bool:
    """Whether a header of `other` would redefine a name of `test`, or make one ambiguous."""
    for header in scan.headers(other) - scan.headers(test):
        names = scan.declared(header) & scan.imported(test)
        if not header.startswith("tests/"):  # the product's functions overload each other
            names = {name for name in names & scan.mentioned(test) if re.match("k?[A-Z]", name)}
        if names:
            return True
    return False


def clashes(one: str, other: str, rename: bool) -> bool:
    if is_test(one) or is_test(other):
        return is_test(one) != is_test(other) or headers_clash(one, other)
    mine, theirs = scan.local(one), scan.declared(other)
    if rename:
        mine, theirs = mine - scan.private(one), theirs - scan.private(other)
    # In the other source's anonymous namespace, a local name would hide one from a header.
    hiding = (mine - scan.imported(one)) | (mine & scan.mentioned(other))
    return bool(mine & theirs or hiding & scan.imported(other))


def group(sources: list[str], most: int, rename: bool = True) -> list[list[str]]:
    """Without `rename`, sources that declare the same name go into different units."""
    alone = [path for path in sources if not is_test(path) and stands_alone(path)]
    most = TESTS_MAX if any(map(is_test, sources)) else most
    size = math.ceil(len(sources) / math.ceil(len(sources) / most)) + 1
    units: list[list[str]] = []
    for path in sorted(set(sources) - set(alone)):
        for unit in units:
            if len(unit) < size and not any(clashes(path, other, rename)
                                            or clashes(other, path, rename) for other in unit):
                unit.append(path)
                break
        else:
            units.append([path])
    return units + [[path] for path in alone]


def test_lines(path: str) -> list[str]:
    """Includes a test inside a namespace of its own, and exports its main() as main_NAME."""
    name = pathlib.PurePath(path).stem
    home = re.search(r"^namespace (foreshard[\w:]*) \{", scan.code(path), re.M)
    scope = f"{home[1]}::{name}" if home else name
    macros = re.findall(r"^#define (\w+)", scan.code(path), re.M)
    return [f"namespace {scope} {{",
            *(["namespace foreshard { using namespace ::foreshard; }"] if home else []),
            f'#include "{path}"', "}", *(f"#undef {macro}" for macro in macros),
            f"int main_{name}(int argc, char** argv) {{ return {scope}::main(argc, argv); }}"]


def source_lines(path: str, taken: set[str]) -> list[str]:
    """Includes a source, with its file name appended to the local names that are taken."""
    names = sorted(scan.private(path) & taken)
    return [*(f"#define {name} {name}_{pathlib.PurePath(path).stem}" for name in names),
            f'#include "{path}"', *(f"#undef {name}" for name in names)]


def unit_text(sources: list[str], rename: bool = True) -> str:
    files = set(sources).union(*map(scan.headers, sources))
    lines = []
    if any(re.search("FORESHARD_(SOURCE|BIN)_DIR", scan.code(path)) for path in files
           if path.startswith("tests/")):
        lines.append('#include "tests/paths.h"')
    if is_test(sources[0]):
        lines.append(MOC_INCLUDES)
    if len(sources) > 1 or is_test(sources[0]):
        lines += dict.fromkeys(f"#include {name}" for path in sources
                               for name in scan.includes(path))
    for path in sources:
        taken = {name for other in files - {path} if rename
                 for name in scan.private(path) & scan.mentioned(other)}
        lines += test_lines(path) if is_test(path) else source_lines(path, taken)
    return "\n".join(lines) + "\n"


def update(path: pathlib.Path, text: str) -> None:
    if not path.exists() or path.read_text() != text:
        path.write_text(text)


def plan(folder: pathlib.Path, most: int) -> None:
    units: dict[str, list[str]] = {}
    script = ""
    for line in (folder / "targets.txt").read_text().splitlines():
        target, *sources = line.split(";")
        own = {f"{target}_{index}.cpp": unit for index, unit in enumerate(group(sources, most))}
        shared = [name for name, header in EXPENSIVE_HEADERS.items()
                  if 2 * sum(any(header in scan.headers(path) for path in unit)
                             for unit in own.values()) >= len(own)]
        script += f'fs_compile_as_units({target} "{";".join(own)}" "{";".join(shared)}")\n'
        units.update(own)
    update(folder / "units.json", json.dumps(units, indent=1))
    update(folder / "units.cmake", script)


def write(folder: pathlib.Path) -> None:
    for name, sources in json.loads((folder / "units.json").read_text()).items():
        update(folder / name, unit_text(sources))


if __name__ == "__main__":
    match sys.argv[1:]:
        case ["plan", name, limit]:
            plan(pathlib.Path(name), int(limit))
        case ["write", name]:
            write(pathlib.Path(name))
        case _:
            sys.exit(__doc__)
