"""Follows a guide of the manual from its first step to its last, as a reader would. page.py says what a step is.

With KEELSON_REWRITE=1, an output that differs is written into the page.
"""

import os
import re
import shlex
import tempfile
import unittest
from pathlib import Path

from machine import CHECKOUT, Machine, Result, prepare
from page import FIRST_MACHINE, Command, File, Page, matches

ERROR = re.compile(r"(?i)error\b")
# The manual says once that it leaves this line out.
SETTINGS_NOTE = "Using the member's settings in "


class Guide(unittest.TestCase):
    """A subclass names a page, and describes the world around it. The keys of its tables are parts of the page's commands."""

    # The page's path below docs.
    page = ""
    # A script that provides what the page says that it needs. machine.sh has functions for it.
    setup = ""
    # Scripts that run before a command, such as a colleague's edit, or a wait for a controller.
    before: dict[str, str] = {}
    # Commands that keep running, each with the text that it prints when it is ready.
    running: dict[str, str] = {}
    # A command must exit with 0, or fail if the page shows an error. These have another code.
    codes: dict[str, int] = {}
    # The placeholders that a reader replaces, in commands and files.
    values: dict[str, str] = {}
    # Regular expressions for further parts of outputs that differ from run to run.
    varying: list[str] = []
    # The sections that cannot run on these machines, each with the test that covers it.
    elsewhere: dict[str, str] = {}
    # A script that checks the result.
    check = ""

    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        prepare(self.folder)
        self.machines: dict[str, Machine] = {}
        self.corrections: list[tuple[Command, list[str]]] = []

    def machine(self, name: str = FIRST_MACHINE) -> Machine:
        if name not in self.machines:
            first = None if name == FIRST_MACHINE else self.machine()
            self.machines[name] = Machine(name, self.folder, first)
            self.addCleanup(self.machines[name].close)
        return self.machines[name]

    def prepare(self) -> None:
        """A test with several machines overrides this."""
        self.machine().must_run(self.setup)

    def test_steps(self) -> None:
        page = Page(CHECKOUT / "docs" / self.page)
        steps = [step for step in page.steps if step.heading not in self.elsewhere]
        self.check_tables(page, steps)

        self.prepare()
        pending = dict(self.before)
        try:
            for step in steps:
                if isinstance(step, File):
                    self.write(step)
                    continue

                for key in [key for key in pending if key in step.text]:
                    self.machine(step.machine).must_run(pending.pop(key))
                self.follow(step)
        finally:
            if self.corrections:
                page.rewrite(self.corrections)
        self.machine().must_run(self.check)

    def check_tables(self, page: Page, steps: list[File | Command]) -> None:
        """Fails if the page has changed so that an entry applies to nothing."""
        self.assertTrue(steps, "the page has no steps")
        self.assertLessEqual(set(self.elsewhere), {step.heading for step in page.steps})
        keys = [*self.before, *self.running, *self.codes, *self.values]
        self.assertEqual([key for key in keys if not any(key in step.text for step in steps)], [])

    def filled_in(self, text: str) -> str:
        for placeholder, value in self.values.items():
            text = text.replace(placeholder, value)
        return text

    def write(self, file: File) -> None:
        redirection = ">>" if file.is_addition else ">"
        text = shlex.quote(self.filled_in(file.text))
        self.machine().must_run(f'mkdir -p "$(dirname {file.name})"\nprintf %s {text} {redirection} {file.name}')

    def follow(self, command: Command) -> None:
        machine = self.machine(command.machine)
        for key, ready in self.running.items():
            if key in command.text:
                machine.keep_running(self.filled_in(command.text), ready)
                return

        result = machine.run(self.filled_in(command.text), stops_at_error=command.shown is None)
        self.judge(command, result)

    def judge(self, command: Command, result: Result) -> None:
        printed = [line for line in result.output.rstrip().splitlines() if not line.startswith(SETTINGS_NOTE)]
        report = f"{self.page}, {command.heading}:\n$ {command.text}\n{result.output}(exit code {result.code})"

        shown = command.shown
        if shown is not None and not matches(shown, printed, self.varying):
            self.assertTrue(os.environ.get("KEELSON_REWRITE") == "1", f"the output differs in {report}")
            self.corrections.append((command, [line.rstrip() for line in printed]))

        codes = [code for key, code in self.codes.items() if key in command.text]
        if codes:
            self.assertTrue(result.code == codes[0], report)
        elif any(ERROR.match(line) for line in shown or []):
            self.assertTrue(result.code > 0, report)
        else:
            self.assertTrue(result.code == 0, report)
