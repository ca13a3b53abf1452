"""Runs one pod on a single member, prints the sandbox's directory, and waits to be killed."""

import signal
from pathlib import Path

import images
import sandbox
from node import Node, single_member
from processes import get, kubectl, log_tails, until

if __name__ == "__main__":
    sandbox.enter()
    try:
        Node().join(single_member())
        kubectl("run", "sleeper", f"--image={images.BUSYBOX}")
        until("the pod", lambda: get("pod/sleeper")["status"]["phase"] == "Running")
    except AssertionError as error:
        error.add_note(log_tails())
        raise
    print(Path.cwd().parent)
    signal.pause()
