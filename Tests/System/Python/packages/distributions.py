"""Installs the release's files in fresh roots of Debian. Usage: distributions.py [CLASS[.TEST]]..."""

import functools
import http.server
import os
import shutil
import tempfile
import threading
import unittest
from pathlib import Path

from processes import CommandError, run, until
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
    """Runs apt beside the previous release's member, under systemd."""

    def setUp(self):
        super().setUp()
        (self.previous,) = Path(os.environ["KEELSON_PREVIOUS"]).glob("*.deb")
        self.root = Root(self.folder / "12", "bookworm")
        self.root.bash("apt-get update && apt-get install -y --no-install-recommends systemd")
        self.root.install(self.previous)
        self.settings = self.root.path / "etc/keelson/keelson.env"
        self.enterContext(self.root.booted())
        self.names = []

    def start(self):
        self.root.bash("systemctl enable --now keelson")
        self.check_serves(self.previous)

    def install(self, package):
        self.root.install(package, "--allow-downgrades", "-o", "Dpkg::Options::=--force-confold")

    def pid(self):
        return self.root.bash("systemctl show --property=MainPID --value keelson")

    def check_serves(self, package):
        """Checks that the running member is this package's, has all earlier writes, and takes another."""
        self.assertIn(f" {package.name.split('_')[1].split('-')[0]} ", self.root.bash("keelsonctl upgrade status"))
        self.names.append(f"secret/s{len(self.names)}")
        self.root.bash(f"{KUBECTL} create secret generic s{len(self.names) - 1}")
        self.assertEqual(self.root.bash(f"{KUBECTL} get secrets -o name").split(), self.names)

    def check_refused(self, advice):
        before = self.pid()
        with self.assertRaises(CommandError) as refusal:
            self.install(PACKAGE)
        self.assertIn(advice, str(refusal.exception))
        self.assertEqual(self.pid(), before)

    def connect_client(self):
        # A member closes a silent connection after ten seconds, so this one begins HTTP/2.
        (self.root.path / "preface").write_bytes(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + bytes([0, 0, 0, 4, 0, 0, 0, 0, 0]))
        client = "exec 3<> /dev/tcp/127.0.0.1/2379 && cat /preface >&3 && touch /run/connected && sleep 600"
        self.root.bash(f"systemd-run --unit=client bash -c '{client}'")
        until("the client", lambda: self.root.bash("ls /run/connected"))

    def test_unchanged_installation_and_back(self):
        self.start()
        self.install(PACKAGE)
        self.check_serves(PACKAGE)
        for port in 2379, 2380:
            self.assertRaises(CommandError, self.root.bash, f"curl -s http://127.0.0.1:{port}/version", "nobody")
        until("a healthy status", lambda: self.root.bash("keelsonctl status"))

        self.install(self.previous)
        self.check_serves(self.previous)

    def test_connected_client_and_timer_keep_the_old_member(self):
        self.start()
        self.root.bash("systemctl enable keelson-backup.timer")
        with self.assertRaisesRegex(CommandError, "KEELSON_BACKUP_TARGET="):
            self.install(PACKAGE)
        self.root.bash("systemctl disable keelson-backup.timer")
        self.check_serves(self.previous)

        self.connect_client()
        self.check_refused("clients are connected to the etcd API at http://127.0.0.1:2379")
        self.root.bash("systemctl stop client && dpkg --configure keelson")
        self.check_serves(PACKAGE)

    def test_old_mirror_units_keep_the_old_release(self):
        self.start()
        self.root.bash("systemctl enable keelson-mirror")
        with self.assertRaisesRegex(CommandError, "enable --now keelson-etcd-mirror"):
            self.install(PACKAGE)
        self.check_serves(self.previous)

        self.root.bash("systemctl disable --now keelson-mirror keelson-mirror-copy")
        self.install(PACKAGE)
        self.check_serves(PACKAGE)

    def test_client_of_the_default_port_keeps_the_old_member(self):
        self.settings.write_text("KEELSON_LISTEN_KUBE_URLS=https://127.0.0.1:6443\n")
        self.start()
        self.connect_client()
        self.check_refused("clients are connected to the etcd API at http://localhost:2379")

    def test_edited_settings(self):
        edited = self.settings.read_text() + "KEELSON_QUOTA_BACKEND_BYTES=1000000000\n"
        self.settings.write_text(edited)
        self.start()

        line = "KEELSON_ALLOW_UNAUTHENTICATED_ETCD=true"
        self.check_refused(line)
        self.check_serves(self.previous)
        self.assertEqual(self.settings.read_text(), edited)

        self.settings.write_text(f"{edited}{line}\n")
        self.root.bash("dpkg --configure keelson")
        self.check_serves(PACKAGE)
        self.install(self.previous)
        self.check_serves(self.previous)


if __name__ == "__main__":
    unittest.main()
