"""Reads includes and declared names from C++ sources. It relies on the project's format."""
import functools
import os
import pathlib
import re

INCLUDE = re.compile(r'^#include ([<"][^>"]+[>"])', re.M)
NOT_CODE = re.compile(r'//.*|/\*[\s\S]*?\*/|R"(\w*)\([\s\S]*?\)\1"|"(?:\\.|[^"\\\n])*"'
                      r"|(?<!\w)'(?:\\.|[^'\\])'|\[\[[^]]*\]\] ")
TYPE = re.compile(r"^(?:class|struct|enum class|enum) (\w+)[^\w:;]", re.M)
FUNCTION_OR_VALUE = re.compile(r"^(?!namespace|template|class|struct|enum)"
                               r"[A-Za-z](?:[^\n=({<]|<[^\n=]*?>)* (\w+)(?: =|[\[;({])", re.M)
CONSTANT = re.compile(r"\bconst(?:expr)? [^\n=(]*?[ >*&](k[A-Z]\w*)(?: =|[\[{(])")
UNSCOPED_ENUM = re.compile(r"^enum (?!class)[^{;]*\{([^}]*)\}", re.M)
ANONYMOUS = re.compile(r"^namespace \{$.*?^\}  // namespace$", re.M | re.S)


@functools.cache
def text(path: str) -> str:
    return pathlib.Path(path).read_text(encoding="utf-8")


@functools.cache
def code(path: str) -> str:
    """The text without comments, literals and attributes."""
    return NOT_CODE.sub("", text(path))


@functools.cache
def includes(path: str) -> list[str]:
    """The unconditional includes, with their quotes or angle brackets."""
    unconditional = re.sub(r"^#if.*?^#endif", "", text(path), flags=re.M | re.S)
    return [name for name in INCLUDE.findall(unconditional) if not name.endswith('.moc"')]


@functools.cache
def headers(path: str) -> frozenset[str]:
    """Every project header that the file includes, directly or not."""
    direct = {name[1:-1] for name in includes(path) if os.path.isfile(name[1:-1])}
    return frozenset(direct).union(*map(headers, direct))


def names_in(source: str) -> set[str]:
    enumerators = re.findall(r"(?:^|,)\s*(\w+)", ",".join(UNSCOPED_ENUM.findall(source)))
    names = {*TYPE.findall(source), *FUNCTION_OR_VALUE.findall(source), *enumerators}
    return names - {"operator", "main"}


@functools.cache
def declared(path: str) -> set[str]:
    """Names at namespace level and, in a source, local constants, which could shadow those."""
    return names_in(code(path)).union([] if path.endswith(".h") else CONSTANT.findall(code(path)))


@functools.cache
def mentioned(path: str) -> set[str]:
    """Every word that could name a function, a type or a constant."""
    return declared(path).union(re.findall(r"\b(?:k?[A-Z]\w*|\w+(?=[(<]))", code(path)))


@functools.cache
def imported(path: str) -> set[str]:
    """The names that the file's headers declare."""
    return {name for header in headers(path) for name in declared(header)}


@functools.cache
def local(path: str) -> set[str]:
    """The names in anonymous namespaces, and the constants."""
    names = names_in(NOT_CODE.sub("", "\n".join(ANONYMOUS.findall(text(path)))))
    return names.union(CONSTANT.findall(code(path)))


@functools.cache
def private(path: str) -> set[str]:
    """The local names that mean nothing else in the file, so that a macro can rename them."""
    names = local(path).difference(re.findall(r"(?:\.|->|::)(\w+)", code(path)))
    for header in headers(path):
        names = names - mentioned(header)
    return names
