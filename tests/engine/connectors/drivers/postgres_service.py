"""Starts a PostgreSQL server, prints its CONNINFO, and stops it when standard input is closed."""
import sys
import unittest

from postgres import Postgres


class Owner(unittest.TestCase):
    """Collects the cleanups of the server."""


try:
    print(Postgres(Owner, "wal_level=logical").conninfo, flush=True)
    sys.stdin.read()
finally:
    Owner.doClassCleanups()
