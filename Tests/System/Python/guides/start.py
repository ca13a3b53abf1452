"""The first pages of the manual."""

import unittest

import guide


class Readme(guide.Guide):
    page = "../README.md"
    setup = """
        ln -s "$CHECKOUT/examples" examples
        "$CHECKOUT/scripts/build/run-with-samples" /usr/local/bin "$PWD/data" > /run/samples.log 2>&1 &
        eventually grep 'Press Ctrl-C' /run/samples.log
        eval "$(grep '^ *export ' /run/samples.log)"
        """
    elsewhere = {"Build, run, test": ".ci/run, and SessionTests for what `make run` starts"}


class Install(guide.Guide):
    page = "start/install.md"
    # The machine has no account for its reader.
    setup = "USER=root"
    elsewhere = {
        "On Debian": "packages/distributions.py", "Without root": "commands/installing.py, and PackageTests for krew's archive",
        "On other Linux systems": "PackageTests", "In a container": "node/image.py, with containerd",
        "The tools in a container": "node/image.py", "From source": "PackageTests", "Check a download": "none: it needs GitHub"}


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
