"""Commands, daemons and waiting, for tests on a node."""

import http.client
import json
import os
import signal
import subprocess
import sys
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any, TypeVar

CHECKOUT = Path(__file__).resolve().parents[4]
LOGS = Path("/var/log")
Value = TypeVar("Value")
_START = time.monotonic()


class CommandError(AssertionError):
    """A command has exited with an error. The message includes its output."""


def note(text: str) -> None:
    print(f"[{time.monotonic() - _START:4.0f} s] {text}", file=sys.stderr)


def run(*words: object, stdin: str = "", seconds: float = 300, **options: Any) -> str:
    """Returns the standard output of a command, which must succeed."""
    result = subprocess.run(list(map(str, words)), input=stdin, capture_output=True, text=True, timeout=seconds, check=False, **options)
    if result.returncode:
        raise CommandError(f"`{' '.join(result.args)}` exited with {result.returncode}:\n{result.stdout}{result.stderr}")
    return result.stdout


def until(what: str, condition: Callable[[], Value], seconds: float = 180) -> Value:
    """Returns the first true result of `condition`. A failed command or request, or a missing file, counts as false."""
    deadline, pause = time.monotonic() + seconds, 0.1
    while True:
        try:
            if last := condition():
                return last
        except (CommandError, OSError, http.client.HTTPException) as error:
            last = error
        if time.monotonic() > deadline:
            raise AssertionError(f"waited {seconds} s for {what}; the last result: {last}")
        time.sleep(pause)
        pause = min(pause * 1.5, 1)


def kubectl(*words: object, stdin: str = "") -> str:
    return run("kubectl", *words, stdin=stdin)


def get(*words: object) -> Any:
    return json.loads(kubectl("get", "--output=json", *words))


def create(*objects: dict[str, Any]) -> None:
    kubectl("create", "--validate=false", "--filename=-", stdin="\n".join(map(json.dumps, objects)))


def write(path: str | Path, content: str | dict[str, Any]) -> Path:
    """Writes text, or an object as JSON, and returns the absolute path."""
    file = Path(path).absolute()
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(content if isinstance(content, str) else json.dumps(content))
    return file


def inherited() -> dict[str, str]:
    """Returns the environment without the tests' own variables, which would stop a member."""
    return {name: value for name, value in os.environ.items() if not name.startswith("KEELSON_")}


class Daemon:
    """A program that runs until it is stopped or the sandbox ends. Its output is in /var/log/NAME.log."""

    def __init__(self, name: str, *words: object, **options: Any) -> None:
        self.words, self.options, self.log = list(map(str, words)), options, LOGS / f"{name}.log"
        self.start()

    def start(self) -> None:
        with self.log.open("a") as log:
            self.process = subprocess.Popen(self.words, stdout=log, stderr=log, **{"env": inherited(), **self.options})

    def stop(self, how: signal.Signals = signal.SIGTERM) -> int:
        self.process.send_signal(how)
        return self.process.wait(timeout=120)

    def restart(self) -> None:
        self.stop()
        self.start()


def log_tails(pattern: str = "*.log", lines: int = 8) -> str:
    """The ends of the logs, for the report of a failure. Those of containers match `pods/*/*/*.log`."""
    return "\n".join(
        "\n".join([f"--- {log}", *(line[:500] for line in log.read_text(errors="replace").splitlines()[-lines:])])
        for log in sorted(LOGS.glob(pattern)))
