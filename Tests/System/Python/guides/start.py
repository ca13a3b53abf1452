"""The first pages of the manual."""

import unittest

import guide


class QuickStart(guide.Guide):
    page = "start/quick-start.md"
    running = {"keelson --data-dir": "ready to serve client requests"}
    before = {
        "kubectl get namespaces": "eventually kubectl get serviceaccount default",
        "backup list": "archived\neventually prints passed keelsonctl backup list",
        "rm -r data": "interrupt",
    }
    codes = {"auth can-i": 1}
    varying = [r"\d+ segments?"]


if __name__ == "__main__":
    unittest.main()
