"""The migrations of a PostgreSQL source, with the servers that `./dev test --all` installs."""
import os
import subprocess
import sys
import unittest

from program import ROOT

FOLDERS = os.environ.get("FORESHARD_POSTGRES_VERSIONS", "").splitlines()


@unittest.skipUnless(FOLDERS, "./dev test --all installs other versions, if it finds micromamba")
class Versions(unittest.TestCase):
    def test_migrations(self):
        for seed, folder in enumerate(FOLDERS, 3):
            with self.subTest(folder):
                done = subprocess.run(
                    [sys.executable, "-B",
                     ROOT / "tests/connectors/databases/tst_postgres_migrations.py"],
                    env=dict(os.environ, FORESHARD_POSTGRES=folder,
                             FORESHARD_SEEDS=f"{seed}..{seed}"), capture_output=True, text=True)
                self.assertEqual(done.returncode, 0, done.stderr)


if __name__ == "__main__":
    unittest.main()
