"""The make targets and scripts that the manual names still start, also those that CI does not run."""
import importlib
import os
import re
import subprocess
import sys
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[4]
PAGES = [*ROOT.glob("*.md"), *ROOT.glob("docs/**/*.md"), ROOT / "scripts/generate/tables/README.md", ROOT / "Makefile"]
MANUAL = "".join(page.read_text() for page in PAGES if page.name != "CHANGELOG.md")
# Like a user's shell, this has none of the variables of the tests.
ENVIRONMENT = {"PATH": os.environ["PATH"], "PYTHONDONTWRITEBYTECODE": "1"}
TESTED_GENERATORS = re.compile("generate/(additions|default-roles|protocol|reference-pages|schema|views)")
REPOSITORY_PATH = re.compile(r"(?<![\w/$}).-])(?:scripts|Sources|Tests|examples|deploy|charts)/[\w./+-]*\w(?![\w./+-]*[*$…{])")


class EntryPoints(unittest.TestCase):
    def start(self, *command, **variables):
        done = subprocess.run(command, cwd=ROOT, env=ENVIRONMENT | variables, text=True, capture_output=True, timeout=120)
        self.assertEqual(done.returncode, 0, done.stderr)
        return done.stdout

    def check_paths(self, commands):
        self.assertEqual([path for path in REPOSITORY_PATH.findall(commands) if not (ROOT / path).exists()], [])

    def test_make_targets(self):
        targets = set(re.findall(r'(?:^|[`"]|\$ )make ([a-z][a-z-]+)', MANUAL, re.MULTILINE))
        self.assertIn("bench", targets)
        # make accepts a name in .PHONY even if it has no rule.
        rules = re.findall(r"^([a-z][a-z -]*):", (ROOT / "Makefile").read_text(), re.MULTILINE)
        self.assertEqual(targets - set(" ".join(rules).split()), set())
        commands = self.start("make", "--dry-run", *targets)
        self.check_paths(commands)

        folders = {folder.name for folder in ROOT.glob("Sources/*/*")}
        modules = {name if "keelson" in name.lower() else "Keelson" + name for name in folders}
        self.assertLessEqual(set(re.findall(r"--(?:target|product) (\S+)", commands)), modules)

    def test_scripts(self):
        names = {path for path in REPOSITORY_PATH.findall(MANUAL) if re.fullmatch(r"scripts/\w+/[\w-]+", path)}
        self.assertIn("scripts/library/check-package", names)
        for name in sorted(name for name in names if not (ROOT / name).is_dir() and not TESTED_GENERATORS.search(name)):
            with self.subTest(name):
                text = (ROOT / name).read_text()
                interpreter = text.partition("\n")[0]
                if "python" in interpreter:
                    self.check_python_script(name, text)
                elif interpreter.startswith("#!"):
                    self.assertTrue(os.access(ROOT / name, os.X_OK), "the script is not executable")
                    self.start("bash", "-n", name)
                    self.check_paths(text)
                    self.check_python_tests(text)

    def check_python_script(self, name, text):
        done = subprocess.run([ROOT / name, "--help"], env=ENVIRONMENT, text=True, capture_output=True, timeout=120)
        first_words = re.findall(r'"""(\S+ \S+)', text)[0]
        self.assertIn(first_words, done.stdout + done.stderr)
        self.assertNotIn("Traceback", done.stderr)

        # The benchmarks print their usage before they import the harness of the tests.
        self.check_paths("\n".join(re.findall(r"^sys\.path.*", text, re.MULTILINE)))
        for module, names in re.findall(r"^from (\w+) import (.+?)  # noqa: E402", text, re.MULTILINE):
            if module in ("harness", "http_client"):
                self.assertLessEqual(set(names.split(", ")), set(dir(importlib.import_module(module))))

    def check_python_tests(self, script):
        """A script that runs a Python test must let it find its modules."""
        variables = {name: os.environ[name] for name in ("PROGRAMS", "PEERS", "FIRST_PORT")}
        for path, test in re.findall(r"(?:PYTHONPATH=(\S+) )?\S*python3 -B (Tests/\S+)", script):
            self.start(sys.executable, test, "--help", PYTHONPATH=path, **variables)


if __name__ == "__main__":
    unittest.main()
