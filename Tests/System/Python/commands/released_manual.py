"""Runs the command lines of an earlier release's manual. released_manual.txt has them, and explains its format.

Each scene is one shell in namespaces of its own. Its only network is loopback, and it has its own /etc, /run and /var/lib.
"""

import re
import shutil
import subprocess
import tempfile
import unittest
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from pathlib import Path

from every_feature import CLIENT_TIMEOUTS
from harness import PEERS, PROGRAMS

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[3]
SCENE_SECONDS = 380
# These scenes put a load on their member, which would starve those of other scenes.
LOAD_SCENES = ("check perf", "check datascale")


@dataclass
class Step:
    number: int
    marker: str
    line: str
    codes: list[int] = field(default_factory=lambda: [0])
    patterns: list[str] = field(default_factory=list)

    @property
    def script(self) -> str:
        if self.marker == "&":
            return f'output=$RESULTS/{self.number}; (exec {self.line}) >"$output" 2>&1 &\nrunning=$!'
        return f'{{ {self.line}\n}} >"$RESULTS/{self.number}" 2>&1; echo $? >"$RESULTS/{self.number}.code"'

    def problem(self, results: Path) -> str | None:
        where = f"released_manual.txt:{self.number}: {self.line}"
        output = (results / str(self.number)).read_text(errors="replace")
        if not (results / f"{self.number}.code").exists():
            return f"{where}\ndid not end:\n{output[-1500:]}"

        code = int((results / f"{self.number}.code").read_text())
        if code not in self.codes:
            return f"{where}\nexited with {code}:\n{output[-1500:]}"
        missing = [pattern for pattern in self.patterns if not re.search(pattern, output, re.MULTILINE)]
        return f"{where}\nlacks {missing}:\n{output[-1500:]}" if missing else None


def read_scenes() -> dict[str, list[Step]]:
    scenes: dict[str, list[Step]] = {}
    steps: list[Step] = []
    for number, line in enumerate((HERE / "released_manual.txt").read_text().splitlines(), 1):
        if line.startswith("== "):
            steps = scenes[line[3:]] = []
        elif line.startswith(("$ ", "& ", "% ")):
            steps.append(Step(number, line[0], line[2:]))
        elif line.startswith("  exit "):
            steps[-1].codes = [int(code) for code in line.split()[1:]]
        elif line.startswith("  "):
            steps[-1].patterns.append(line[2:])
        else:
            assert not line or line.startswith("#"), f"line {number} has no marker"
    return scenes


def play(steps: list[Step]) -> list[str]:
    """Runs a scene, and returns its problems."""
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        for part in ("results", "work", "home", "tmp"):
            (folder / part).mkdir()
        shutil.copytree(ROOT / "examples", folder / "work/examples")
        script = folder / "scene"
        script.write_text("\n".join([f". '{HERE}/released_manual.sh'", *(step.script for step in steps)]) + "\n")

        # None of the caller's variables applies, such as a proxy, a kubeconfig or a cloud's credentials.
        environment = {
            "PATH": f"{PROGRAMS}:{PEERS}/bin:{PEERS}/kubernetes/bin:/usr/sbin:/usr/bin:/sbin:/bin",
            "HOME": f"{folder}/home", "TMPDIR": f"{folder}/tmp",
            "RESULTS": f"{folder}/results", "PEERS": str(PEERS), "AWS_EC2_METADATA_DISABLED": "true", **CLIENT_TIMEOUTS}
        # The kernel ends all processes of the scene with its shell.
        shell = subprocess.run(
            ["timeout", "--signal=KILL", str(SCENE_SECONDS), "unshare", "--net", "--mount", "--propagation=private", "--pid",
             "--mount-proc", "--kill-child", "bash", script],
            cwd=folder / "work", env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)

        started = [step for step in steps if (folder / "results" / str(step.number)).exists()]
        problems = [problem for step in started if (problem := step.problem(folder / "results"))]
        if len(started) < len(steps):
            problems.append(f"the scene ended before line {steps[len(started)].number}: {shell.stderr}")
        return problems


class ReleasedManual(unittest.TestCase):
    def check(self, scenes: list[list[Step]]) -> None:
        unchecked = [step.line for steps in scenes for step in steps if step.marker != "%" and not step.patterns]
        self.assertEqual(unchecked, [])

        with ThreadPoolExecutor(3) as pool:
            problems = [problem for found in pool.map(play, scenes) for problem in found]
        self.assertFalse(bool(problems), "\n\n".join(["", *problems]))

    def test_commands(self) -> None:
        self.check([steps for name, steps in read_scenes().items() if name not in LOAD_SCENES])

    def test_load(self) -> None:
        self.check([read_scenes()[name] for name in LOAD_SCENES])


if __name__ == "__main__":
    unittest.main()
