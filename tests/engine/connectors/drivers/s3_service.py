"""Starts an S3 server, and prints its port and login. When standard input is closed, it exits with
the number of stored objects."""
import os
import sys
import unittest

from parquet_peers import Lake

owner = unittest.TestCase()
try:
    lake = Lake(owner)
    print(lake.server_port, os.environ["AWS_ACCESS_KEY_ID"], os.environ["AWS_SECRET_ACCESS_KEY"],
          os.environ["AWS_SESSION_TOKEN"], flush=True)
    sys.stdin.read()
finally:
    owner.doCleanups()
sys.exit(len(lake.objects))
