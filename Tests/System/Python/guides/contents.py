"""Checks that the manual as a whole is complete and current. With KEELSON_REWRITE=1, the generated pages are written anew."""

import importlib
import os
import re
import sys
import unittest

import guide
from harness import PROGRAMS, run
from machine import CHECKOUT
from page import Page

DOCS = CHECKOUT / "docs"
# The folder of each part of the manual, and the script with its tests.
PARTS = {"start": "start", "manifests": "manifests", "control-plane": "control_plane", "access": "access", "operate": "operate",
         "develop": "develop"}
# RunbookTests follows this page, with further slips.
RUNBOOK = "operate/recover-a-cluster.md"
# Scripts in ../node follow these pages, on real nodes.
KUBEADM = {f"control-plane/{name}.md" for name in ("run-in-kubeadm", "move-from-etcd", "record-authors", "back-up-and-restore-kubeadm")}


class Contents(unittest.TestCase):
    def test_every_guide_with_steps_has_a_test(self):
        for script in PARTS.values():
            importlib.import_module(script)
        tested = {test.page for test in guide.Guide.__subclasses__()} | {RUNBOOK} | KUBEADM

        pages = {str(path.relative_to(DOCS)) for part in PARTS for path in (DOCS / part).rglob("*.md") if Page(path).steps}
        self.assertGreater(len(pages), 25)
        self.assertEqual(pages - tested, set())

    def test_the_index_names_every_page(self):
        index = (DOCS / "README.md").read_text()
        pages = [str(path.relative_to(DOCS)) for part in [*PARTS, "reference"] for path in (DOCS / part).glob("*.md")]
        self.assertEqual([page for page in pages if f"]({page})" not in index], [])

    def test_troubleshooting_has_every_problem(self):
        source = (CHECKOUT / "Sources/Servers/EtcdAPI/Health/Problem.swift").read_text()
        problems = re.findall(r'case \w+ = "(\w+)"', source)
        self.assertIn("no_leader", problems)

        page = (DOCS / "troubleshooting.md").read_text()
        self.assertEqual([problem for problem in problems if f"`{problem}`" not in page], [])

    def test_generated_pages(self):
        check = [] if os.environ.get("KEELSON_REWRITE") == "1" else ["--check"]
        result = run(sys.executable, CHECKOUT / "scripts/generate/reference-pages", PROGRAMS, *check)
        self.assertEqual(result.returncode, 0, f"{result.stderr}KEELSON_REWRITE=1 writes the pages anew")


if __name__ == "__main__":
    unittest.main()
