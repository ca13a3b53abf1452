"""Installs the release's files in fresh roots of Debian. Usage: distributions.py [CLASS[.TEST]]..."""

import functools
import http.server
import os
import shutil
import tempfile
import threading
import unittest
from pathlib import Path

from processes import run
from readme import check_session
from roots import Root

FILES = Path(os.environ["KEELSON_TEST_FILES"])
(PACKAGE,) = FILES.glob("*.deb")
DATA = "var/lib/keelson"
KUBECTL = f"kubectl --kubeconfig /{DATA}/kube/admin.kubeconfig --namespace kube-public"


class QuietHandler(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *_):
        pass


class Case(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def write_and_read(self, root, name):
        """Stores an object and a key of this name, and returns the names of all that were stored in this way."""
        with root.service():
            root.bash(f"{KUBECTL} create secret generic {name} --from-literal=a=b")
            root.bash(f"keelsonctl put written/{name} {name}")
            keys = root.bash("keelsonctl get --prefix written/ --print-value-only --sort-by CREATE").split()
            objects = root.bash(f"{KUBECTL} get secrets -o name").split()
        self.assertEqual(objects, sorted(f"secret/{key}" for key in keys))
        return keys


class Installation(Case):
    def test_debian_12_and_13(self):
        old = Root(self.folder / "12", "bookworm")
        new = Root(self.folder / "13", "trixie")
        for root in old, new:
            self.check_installer(root)
            root.install(PACKAGE)
            with root.service():
                check_session(root.bash, f"/{DATA}", "/usr/share/doc/keelson")

        self.write_and_read(old, "first")
        self.move_data(old, new)
        self.assertEqual(self.write_and_read(new, "second"), ["first", "second"])
        self.move_data(new, old)
        old.install(PACKAGE, "--reinstall")
        self.assertEqual(self.write_and_read(old, "third"), ["first", "second", "third"])
        self.check_purge(old)

    def check_installer(self, root):
        handler = functools.partial(QuietHandler, directory=FILES)
        with http.server.ThreadingHTTPServer(("127.0.0.1", 0), handler) as server:
            threading.Thread(target=server.serve_forever, daemon=True).start()
            url = f"http://127.0.0.1:{server.server_port}"
            try:
                root.bash(f"mkdir /tmp/home && curl -fsSO {url}/install.sh && HOME=/tmp/home sh install.sh {url}", "nobody")
            finally:
                server.shutdown()

        prefix = "/tmp/home/.local"
        with root.member(f"{prefix}/bin/keelson --data-dir /tmp/home/data --listen-kube-urls https://127.0.0.1:6443", "nobody"):
            check_session(lambda script: root.bash(f"PATH={prefix}/bin:$PATH\n{script}", "nobody"),
                          "/tmp/home/data", f"{prefix}/opt/keelson/share/doc/keelson")

    def move_data(self, source, target):
        shutil.rmtree(target.path / DATA)
        run("mv", source.path / DATA, target.path / DATA)
        (source.path / DATA).mkdir()
        target.bash(f"chown -R keelson: /{DATA}")

    def check_purge(self, root):
        kept = [root.path / folder / "kept" for folder in ("etc/keelson/pki", "var/lib/keelson-backups", "var/lib/keelson-mirror")]
        for file in kept:
            file.parent.mkdir(exist_ok=True)
            file.touch()

        self.assertIn("/var/lib/keelson is not empty and stays", root.bash("apt-get purge -y keelson"))
        for path in *kept, root.path / DATA / "member":
            self.assertTrue(path.exists(), path)
        self.assertEqual(os.listdir(root.path / "etc/keelson"), ["pki"])
        for path in "usr/lib/keelson", "usr/bin/keelson":
            self.assertFalse((root.path / path).exists(), path)


class Upgrade(Case):
    def test_from_the_previous_package_and_back(self):
        (previous,) = Path(os.environ["KEELSON_PREVIOUS"]).glob("*.deb")
        root = Root(self.folder / "12", "bookworm")
        root.install(previous)
        settings = root.path / "etc/keelson/keelson.env"
        edited = settings.read_text() + "KEELSON_QUOTA_BACKEND_BYTES=1000000000\n"
        settings.write_text(edited)
        self.write_and_read(root, "before")

        for package, names in (PACKAGE, ["before", "upgraded"]), (previous, ["before", "upgraded", "downgraded"]):
            root.install(package, "--allow-downgrades", "--autoremove", "-o", "Dpkg::Options::=--force-confold")
            self.assertIn(f"_{root.bash('keelsonctl --version').strip()}-", package.name)
            self.assertEqual(self.write_and_read(root, names[-1]), names)
            self.assertEqual(settings.read_text(), edited)


if __name__ == "__main__":
    unittest.main()
