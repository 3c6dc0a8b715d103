"""One run of a linter."""
from typing import NamedTuple


class Check(NamedTuple):
    name: str
    command: list[str]
    inputs: list[str]  # the files whose contents determine the outcome
    precompile: tuple[str, ...] = ()  # the command that creates the headers that `command` loads
