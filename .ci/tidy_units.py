"""Groups new C++ files into translation units for clang-tidy.

System headers are expensive to parse, so the new files of one unity build unit are
checked together, with that unit's flags. A new header joins a unit of its folder.
"""
import hashlib
import json
import os
import pathlib
import re
import shlex
import subprocess
import sys
from typing import Iterator, NamedTuple

from lint_check import Check

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "cmake"))
from units import EXPENSIVE_HEADERS, group, unit_text, update  # noqa: E402

INCLUDE = re.compile(r'^#include "([^"]+)"', re.M)
STANDARD = "-std=c++23"
# Clang would otherwise read the standard library of the distribution's older GCC.
GCC_LIBRARY = "--gcc-install-dir=" + os.path.dirname(
    subprocess.check_output(["c++", "-print-libgcc-file-name"], text=True))
# Every check still runs, on fewer paths through each function. The default is 225,000 nodes.
BOUNDED_ANALYZER = ["-Xclang", "-analyzer-config", "-Xclang", "max-nodes=5000"]
STANDARD_HEADERS = ("algorithm array atomic charconv chrono cmath deque functional map memory "
                    "numeric optional set span string variant vector")


class Unit(NamedTuple):
    files: list[str]
    flags: list[str]


def clang_flags(command: str) -> list[str]:
    """Keeps the flags that affect parsing. Compiler warnings are left to the build."""
    words = shlex.split(command)
    return [word for before, word in zip(words, words[1:])
            if word.startswith(("-I", "-D", "-std=", "-isystem", "-fPIC")) or before == "-isystem"]


def build_units(build: pathlib.Path) -> Iterator[Unit]:
    for entry in json.loads((build / "compile_commands.json").read_text()):
        source = pathlib.Path(entry["file"])
        paths = [source]
        if source.parent.name == "units":
            paths = json.loads((source.parent / "units.json").read_text())[source.name]
        yield Unit([os.path.relpath(path) for path in paths], clang_flags(entry["command"]))


def lint_units(files: list[str], build: pathlib.Path) -> list[Unit]:
    built = sorted(build_units(build))
    pending = {path for path in files if path.endswith((".c", ".cpp"))}
    units = []
    for unit in built:
        if sources := [path for path in unit.files if path in pending]:
            pending.difference_update(sources)
            # Most checks skip a name that comes from a macro, so nothing is renamed here.
            units += [Unit(part, unit.flags) for part in group(sources, len(sources), rename=False)]
    # Headers, and sources that this configuration does not build, borrow their folder's flags.
    for path in sorted(pending) + [path for path in files if path.endswith(".h")]:
        folder = os.path.dirname(path)
        near = [unit for unit in units if folder in {os.path.dirname(one) for one in unit.files}]
        if near and path.endswith(".h"):
            near[0].files.append(path)
            continue
        in_folder = [(one, unit.flags) for unit in built for one in unit.files
                     if one.startswith(folder + "/")]
        users = [flags for one, flags in in_folder if path in with_includes([one])]
        flags = next(iter(users + [flags for _, flags in in_folder]), None)
        if flags is None:
            sys.exit(f"lint: {path} has no compiler flags: nothing in its folder is built: "
                     "add it to a CMakeLists.txt")
        units.append(Unit([path], flags))
    return units


def with_includes(paths: list[str]) -> list[str]:
    """The files and every project header that they include, directly or not."""
    found = list(paths)
    for path in found:
        for name in INCLUDE.findall(pathlib.Path(path).read_text()):
            name = name.replace(".capnp.h", ".capnp")
            if name not in found and os.path.isfile(name):
                found.append(name)
    return found


def shared_header(unit: Unit) -> str:
    """The largest expensive header that the unit includes and that contains none of its files."""
    included = with_includes(unit.files)
    return next((header for header in EXPENSIVE_HEADERS.values()
                 if header in included and not set(with_includes([header])) & set(unit.files)), "")


def precompile_command(unit: Unit, build: pathlib.Path) -> tuple[str, ...]:
    """Compiles the headers that the unit shares with others. The last word is the output."""
    if STANDARD not in unit.flags or not {"-fPIC", "-isystem"} & set(unit.flags):
        return ()
    headers, flags = STANDARD_HEADERS.split(), [STANDARD, "-fPIC"]
    if qt := next((os.path.dirname(flag) for flag in unit.flags if flag.endswith("/QtCore")), None):
        headers += ["QtWidgets/QtWidgets" if "-DQT_WIDGETS_LIB" in unit.flags else "QtCore/QtCore"]
        flags += ["-isystem", qt, *sorted(flag for flag in unit.flags
                                          if re.match("-DQT_(NO|STRICT)_", flag))]
    headers += shared_header(unit).split()
    name = hashlib.sha256(repr((headers, flags)).encode()).hexdigest()[:16]
    source = build / "lint" / f"{name}.hpp"
    update(source, "".join(f"#include <{header}>\n" for header in headers))
    return ("clang++-22", GCC_LIBRARY, *flags, f"-I{os.getcwd()}", f"-I{build.resolve()}/generated",
            "-w", "-fpch-instantiate-templates", str(source), "-o", str(source.with_suffix(".pch")))


def tidy_checks(files: list[str], build: pathlib.Path, bounded: bool) -> Iterator[Check]:
    folder = build / "lint"
    folder.mkdir(exist_ok=True)
    for unit in sorted(lint_units(files, build), key=lambda unit: -len(unit.files)):
        # The static analyzer examines included sources only under a name with "UnifiedSource".
        source = folder / ("UnifiedSource-" + unit.files[0].replace("/", "-") + ".cpp")
        source.write_text(unit_text(unit.files, rename=False))
        only_these = json.dumps([{"name": path} for path in unit.files])
        precompile = precompile_command(unit, build)
        loaded = ["-fPIC", "-include-pch", precompile[-1]] if precompile else []
        yield Check(f"clang-tidy on {' '.join(unit.files)}",
                    ["clang-tidy-22", "--quiet", "--config-file=.clang-tidy", "--header-filter=.",
                     f"--line-filter={only_these}", str(source), "--", GCC_LIBRARY,
                     *unit.flags, *loaded, "-I.", "-w", *(BOUNDED_ANALYZER if bounded else [])],
                    [".clang-tidy", str(source), *with_includes(unit.files)], precompile)
