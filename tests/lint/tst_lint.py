"""The lint step fails on an error in a new file, and ignores the same error in an old one."""
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
CLEAN = {"src/a.cpp": '#include "src/a.h"\n\nint twice(int value) { return 2 * value; }\n',
         "src/a.h": "#pragma once\n\nint twice(int value);\n"}
NULL_READ = "int first()\n{\n    int* none = nullptr;\n    return *none;\n}\n"
COPY = "#include <string>\n\nbool isEmpty(std::string text) { return text.empty(); }\n"
UNTYPED = "def twice(value):\n    return 2 * value\n"
PLANTED = (("src/a.cpp", "int  twice(int value) { return value; }\n", "clang-format-violations"),
           ("src/a.cpp", "int Twice(int value) { return value; }\n", "identifier-naming"),
           ("src/a.cpp", NULL_READ, "clang-analyzer-core.NullDereference"),
           ("src/a.cpp", COPY, "performance-unnecessary-value-param"),
           ("src/b.h", "#pragma once\n\nint Thrice(int value);\n", "identifier-naming"),
           ("tests/tst_a.py", "import os\n", "F401"),
           ("src/tool.py", UNTYPED, "no-untyped-def"),
           ("src/tool", "#!/bin/sh\nrm $1\n", "SC2086"))


class Lint(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.root = cls.folder / "project"

    def setUp(self):
        for cached in self.folder.glob("foreshard-lint/*"):
            cached.unlink()

    def lint(self, files, old=(), flags="", options=()):
        shutil.rmtree(self.root, ignore_errors=True)
        commands = [{"file": str(self.root / "src/a.cpp"),
                     "command": f"c++ -I{self.root} -std=c++23 {flags} -c src/a.cpp"}]
        settings = {name: (ROOT / name).read_text() for name in (".clang-format", ".clang-tidy")}
        for name, text in {**CLEAN, **settings, **files,
                           ".ci/unlinted.txt": "".join(f"{path}\n" for path in old),
                           "build/compile_commands.json": json.dumps(commands)}.items():
            (self.root / name).parent.mkdir(parents=True, exist_ok=True)
            (self.root / name).write_text(text)
        return self.run_lint(*options)

    def run_lint(self, *options):
        return subprocess.run([sys.executable, "-B", ROOT / ".ci/lint.py", self.root, "build", "2",
                               *options],
                              env={**os.environ, "XDG_CACHE_HOME": str(self.folder),
                                   "FORESHARD_BASE": "HEAD"},
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)

    def test_an_error_fails_only_in_a_new_file(self):
        for path, text, finding in PLANTED:
            with self.subTest(path=path, finding=finding):
                old = self.lint({path: text}, old=[path])
                self.assertEqual(old.returncode, 0, old.stdout)
                new = self.lint({path: text})
                self.assertEqual(new.returncode, 1, new.stdout)
                self.assertIn(finding, new.stdout)

    def test_errors_are_found_with_precompiled_headers(self):
        done = self.lint({"src/a.cpp": f"{COPY}\n{NULL_READ}"}, flags="-fPIC")
        self.assertTrue(list(self.root.glob("build/lint/*.pch")))
        self.assertIn("performance-unnecessary-value-param", done.stdout)
        self.assertIn("clang-analyzer-core.NullDereference", done.stdout)

    def test_a_shared_header_is_precompiled_only_for_units_that_do_not_check_it(self):
        header = "engine/common/model/message.h"
        source = f'#include "{header}"\n\n{NULL_READ}'
        files = {header: "#pragma once\n\nint Thrice(int value);\n", "src/a.cpp": source}
        done = self.lint(files, old=[header], flags="-fPIC")
        self.assertIn("clang-analyzer-core.NullDereference", done.stdout)
        self.assertIn(header, next(self.root.glob("build/lint/*.hpp")).read_text())

        files = {header: '#pragma once\n\n#include "src/a.h"\n', "src/a.cpp": source,
                 "src/a.h": "#pragma once\n\nint Thrice(int value);\n"}
        self.assertIn("identifier-naming", self.lint(files, old=[header], flags="-fPIC").stdout)

    def test_the_bounded_analyzer_finds_errors_and_does_not_stand_in_for_the_full_one(self):
        done = self.lint({"src/a.cpp": NULL_READ}, options=["--bounded"])
        self.assertIn("clang-analyzer-core.NullDereference", done.stdout)
        self.assertIn("2 passed", self.lint({}, options=["--bounded"]).stdout)
        self.assertIn("1 passed, 1 cached", self.lint({}).stdout)

    def test_an_old_header_is_ignored_in_a_new_source(self):
        done = self.lint({"src/a.h": "#pragma once\n\nint Twice(int value);\n"}, old=["src/a.h"])
        self.assertEqual(done.returncode, 0, done.stdout)

    def test_tests_need_no_type_annotations(self):
        done = self.lint({"tests/tst_a.py": UNTYPED})
        self.assertEqual(done.returncode, 0, done.stdout)

    def test_a_result_is_cached_until_an_included_header_changes(self):
        self.assertIn("2 passed, 0 cached", self.lint({}, old=["src/a.h"]).stdout)
        self.assertIn("0 passed, 2 cached", self.lint({}, old=["src/a.h"]).stdout)
        changed = self.lint({"src/a.h": "#pragma once\n"}, old=["src/a.h"])
        self.assertIn("1 passed, 1 cached", changed.stdout)

    def test_only_changed_files_are_tidied_on_request_unless_the_rules_have_changed(self):
        self.assertEqual(self.lint({"src/a.cpp": NULL_READ}).returncode, 1)
        for step in ("init", "-q"), ("add", "."), ("commit", "-qm", "Begin"):
            subprocess.run(["git", "-c", "user.name=A", "-c", "user.email=a@example.com", *step],
                           cwd=self.root, check=True)
        (self.root / "src/b.h").write_text("#pragma once\n\nint Thrice(int value);\n")
        printed = self.run_lint("--changed").stdout
        self.assertIn("identifier-naming", printed)
        self.assertNotIn("NullDereference", printed)
        with open(self.root / ".clang-tidy", "a") as rules:
            rules.write("# changed\n")
        self.assertIn("NullDereference", self.run_lint("--changed").stdout)

    def test_an_exemption_for_a_missing_file_fails(self):
        done = self.lint({}, old=["src/moved.cpp"])
        self.assertEqual(done.returncode, 1)
        self.assertIn("src/moved.cpp", done.stdout)


if __name__ == "__main__":
    unittest.main()
