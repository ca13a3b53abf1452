"""The README's session, for programs that are installed elsewhere."""

import re
from collections.abc import Callable

from manual import code_blocks

SESSION = "".join(block for blocks in code_blocks("README.md", "console").values() for block in blocks)
STEPS = re.findall(r"(?m)^\$ (.*)\n((?:[^$].*\n)*)", SESSION)
MARK = "== next command =="


def check_session(bash: Callable[[str], str], data: str, documents: str) -> None:
    """Runs the session beside a new member. `bash` runs a script in an empty folder, and returns its output."""
    lines = [f"ln -s {documents}/examples examples && mkdir data && ln -s {data} data/keelson",
             "export HOME=$PWD KUBECONFIG=data/keelson/kube/admin.kubeconfig",
             "keelsonctl kube apply -f examples/manifests > /dev/null || exit"]
    for command, _ in STEPS:
        lines += [f"echo {MARK}", f"{{ {command}; }} 2>&1"]
    outputs = bash("\n".join(lines)).split(MARK + "\n")[1:]

    assert len(outputs) == len(STEPS) > 5, outputs
    for (command, shown), output in zip(STEPS, outputs, strict=True):
        pattern = re.escape(shown).replace(re.escape("…\n"), r"(?:.*\n)*")
        # The manual says once that it leaves this line out.
        assert re.fullmatch(r"(?:Using the member's settings in .*\n)?" + pattern + r"\n*", output), f"$ {command}\n{output}"
