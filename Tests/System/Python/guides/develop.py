"""The guides for developers, and the recipes."""

import unittest

import guide

# The member is no job of the reader's shell, because some sessions wait for all jobs.
NEW_MEMBER = """
    rm -r /etc/keelson
    (keelson --data-dir data > /run/keelson.log 2>&1 &)
    eventually keelsonctl endpoint health
"""


class WriteAController(guide.Guide):
    page = "develop/write-a-controller.md"
    setup = "export KUBECONFIG=$PWD/data/kube/admin.kubeconfig"
    running = {"keelson --data-dir": "ready to serve client requests", "python3 controller.py": ""}


class UseLocksAndElections(guide.Guide):
    page = "develop/use-locks-and-elections.md"
    setup = NEW_MEMBER
    running = {"scheduler 10.0.0.1:8080": "/elections/scheduler/"}
    codes = {"timeout": 124}
    check = "prints done keelsonctl get /backup/state"


class Barriers(guide.Guide):
    page = "develop/recipes/barriers.md"
    setup = NEW_MEMBER


class Discovery(guide.Guide):
    page = "develop/recipes/discovery.md"
    setup = NEW_MEMBER


class Sequences(guide.Guide):
    page = "develop/recipes/sequences.md"
    setup = NEW_MEMBER


class Transactions(guide.Guide):
    page = "develop/recipes/transactions.md"
    setup = NEW_MEMBER


if __name__ == "__main__":
    unittest.main()
