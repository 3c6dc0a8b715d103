"""Combining sources into units keeps their meaning, and ./dev explains itself on other systems."""
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]


def source(name, helper, call, includes=""):
    return (f"{includes}namespace {{\n{helper}\n}}  // namespace\n"
            f"int {name}() {{ return {call}; }}\n")


class BuildScripts(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def build(self, files):
        """Returns the number of units, and 10 * a() + b()."""
        main = "int a();\nint b();\nint main() { return 10 * a() + b(); }\n"
        for name, text in {**files, "main.cpp": main, "targets.txt": "lib;a.cpp;b.cpp\n"}.items():
            (self.folder / name).write_text(text)
        for step in (("plan", ".", "24"), ("write", ".")):
            subprocess.run([sys.executable, "-B", ROOT / "cmake/units.py", *step],
                           cwd=self.folder, check=True)
        units = json.loads((self.folder / "units.json").read_text())
        subprocess.run(["c++", "main.cpp", *units], cwd=self.folder, check=True)
        return len(units), subprocess.run([self.folder / "a.out"]).returncode

    def test_local_functions_of_one_name_do_not_overload_each_other(self):
        self.assertEqual(self.build({
            "a.cpp": source("a", "int pick(int) { return 1; }", "pick(0)"),
            "b.cpp": source("b", "int pick(double) { return 2; }", "pick(0)")}), (1, 12))

    def test_a_local_function_does_not_replace_one_from_another_header(self):
        self.assertEqual(self.build({
            "b.h": "#pragma once\ninline int pick(double) { return 2; }\n",
            "a.cpp": source("a", "int pick(int) { return 1; }", "pick(0)"),
            "b.cpp": source("b", "", "pick(0)", '#include "b.h"\n')}), (1, 12))

    def test_a_local_function_does_not_hide_one_from_a_common_header(self):
        include = '#include "pick.h"\n'
        self.assertEqual(self.build({
            "pick.h": "#pragma once\ninline int pick(double) { return 2; }\n",
            "a.cpp": source("a", "int pick(int) { return 1; }", "pick(0)", include),
            "b.cpp": source("b", "int two() { return pick(0); }", "two()", include)}), (2, 12))

    def test_local_enumerators_of_one_name_keep_their_values(self):
        self.assertEqual(self.build({
            "a.cpp": source("a", "enum Page {\n    kNone,\n    kOwn\n};", "kOwn"),
            "b.cpp": source("b", "enum Tab {\n    kOwn = 2\n};", "kOwn")}), (1, 12))

    def test_a_name_that_is_also_a_method_keeps_sources_apart(self):
        helper, include = "int pick(Box box) {{ return box.pick() + {}; }}", '#include "box.h"\n'
        self.assertEqual(self.build({
            "box.h": "#pragma once\nstruct Box {\n    int pick() { return 0; }\n};\n",
            "a.cpp": source("a", helper.format(1), "pick({})", include),
            "b.cpp": source("b", helper.format(2), "pick({})", include)}), (2, 12))

    def test_dev_names_the_packages_on_a_system_without_apt(self):
        for tool in ("bash", "dirname", "readlink", "paste", "fold", "sed"):
            (self.folder / tool).symlink_to(shutil.which(tool))
        done = subprocess.run([ROOT / "dev", "run"], capture_output=True, text=True,
                              env={"PATH": str(self.folder), "HOME": str(self.folder)})
        self.assertEqual(done.returncode, 1)
        self.assertIn("cmake is not installed", done.stderr)
        for package in ("ninja-build", "qt6-charts-dev", "libzmq3-dev", "libtorch-dev"):
            self.assertIn(package, done.stdout)

    def test_dev_refuses_an_old_tool_before_it_installs_anything(self):
        for tool, printed, advice in (
                ("cmake", "cmake version 3.25.1", "3.25.1: install CMake 4.4"),
                ("c++", "c++ (Debian 12.2.0-14) 12.2.0", "12.2.0: install GCC 16"),
                ("python3", "Python 3.9.2", "3.9.2: install Python 3.14")):
            old = self.folder / tool
            old.write_text(f"#!/bin/sh\necho '{printed}'\n")
            old.chmod(0o755)
            done = subprocess.run([ROOT / "dev", "run"], capture_output=True, text=True, env={
                "PATH": f"{self.folder}:{os.environ['PATH']}", "HOME": str(self.folder)})
            old.unlink()
            self.assertEqual((done.returncode, done.stdout), (1, ""))
            self.assertIn(advice, done.stderr)


if __name__ == "__main__":
    unittest.main()
