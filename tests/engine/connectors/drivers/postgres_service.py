"""Starts a PostgreSQL server, prints its CONNINFO, and stops it when standard input is closed."""
import sys
import unittest

from postgres import Postgres

try:
    print(Postgres(unittest.TestCase).conninfo, flush=True)
    sys.stdin.read()
finally:
    unittest.TestCase.doClassCleanups()
