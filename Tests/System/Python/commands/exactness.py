"""A command that exits with 0 has done what its words say: with these names, at this time, in this store."""

import json
import os
import pty
import re
import shlex
import socket
import ssl
import subprocess
import time
import unittest
from datetime import UTC, datetime

from harness import MAPS, PORTS, TIMEOUT_SECONDS, Member, named, until
from support import Commands, wait_for_archive


class WithMember(Commands):
    def setUp(self):
        super().setUp()
        self.member = self.use(Member(self, "--unsafe-no-fsync", *self.backup_flags()).start())
        self.environment["KEELSONCTL_ENDPOINTS"] = self.member.endpoint
        self.target = f"--backup-target=file://{self.folder}/backups"

    def both(self, line, **options):
        """Runs a command through the Kubernetes API and through the etcd API."""
        return [self.plugin(line, **options), self.command(f"keelsonctl kube {line}", **options)]


class Words(WithMember):
    def test_unknown_names(self):
        for namespace in "billing", "former":
            self.command(f"kubectl create namespace {namespace}")
        self.command("kubectl delete namespace former")
        self.command("kubectl create configmap rates -n billing")
        self.command("kubectl create rolebinding idle -n billing --clusterrole view --user maria")

        for line, meant in [
            ("history --since 1h -n biling", "billing"),
            ("history configmap/rates -n biling", "billing"),
            ("history configmap/ratse -n billing", "rates"),
            ("history --author Maria", "maria"),
            ("history --author maria@example.com", "maria"),
            ("history configmap/rates -n billing --author kubernetes-admn", "kubernetes-admin"),
            ("history --author sa/billing/defualt", "system:serviceaccount:billing:default"),
            ("export out -n biling", "billing"),
            ("usage -n biling", "billing"),
        ]:
            for result in self.both(line, code=1):
                self.assertIn(f'did you mean "{meant}"?', result.stderr, line)

        for line in "history --author maria", "history --author sa/billing/default", "history pods --since 1h -n former", "usage -n former":
            self.assertEqual([result.stdout for result in self.both(line)], ["", ""], line)
        for result in self.both("export out -n former", code=1):
            self.assertIn("--at or --revision", result.stderr)
        for line in "history --since 1h", "export out -A":
            misspelt = f"keelsonctl kube {line} --etcd-prefix /regsitry --endpoints {self.member.endpoint}"
            self.assertIn("no objects under /regsitry/", self.command(misspelt, code=1).stderr)
        self.assertEqual(os.listdir(self.folder / "out"), [])

        self.assertIn("did you mean secrets?", self.plugin("who-can get secrts", code=128).stderr)

        self.command("keelsonctl snapshot save now.db")
        self.assertIn('did you mean "billing"?', self.command("keelsonctl kube usage now.db -n biling", code=1).stderr)
        self.command("keelsonctl kube usage now.db -n former")

    def test_times(self):
        until(lambda: "Restorable" in self.command(f"keelsonctl backup list {self.target}").stdout, "a full backup")
        self.member.create(MAPS, named("rates", data={"k": "good"}))
        second = int(time.time() + 0.3) + 1
        time.sleep(second + 0.01 - time.time())
        self.member.must("PATCH", f"{MAPS}/rates", {"data": {"k": "bad"}})
        wait_for_archive(self.member)

        def values(moment):
            line = f"get configmap rates -o jsonpath={{.data.k}} --at {moment}"
            results = [*self.both(line), self.command(f"keelsonctl kube {line} {self.target}")]
            return {result.stdout.strip() for result in results}

        noted = f"{datetime.fromtimestamp(second, UTC):%Y-%m-%dT%H:%M:%SZ}"
        self.assertEqual(values(noted), {"good"})
        for result in self.both(f"history configmap/rates -o table --until {noted}"):
            self.assertNotIn("modified", result.stdout)

        # A printed time selects its change, as an end and as a start.
        [printed] = {result.stdout.splitlines()[-1].split()[3] for result in self.both("history configmap/rates -o table")}
        self.assertEqual(values(printed), {"bad"})
        for result in self.both(f"history configmaps --since {printed} --until {printed}"):
            self.assertIn("configmaps/rates", result.stdout)
        self.plugin(f"undo configmap/rates --since {printed} --yes")
        self.assertEqual(self.member.get(f"{MAPS}/rates")["data"]["k"], "good")

        wait_for_archive(self.member)
        [listed] = json.loads(self.command(f"keelsonctl backup list {self.target} -o json").stdout)["timelines"][0]["ranges"]
        for end in "from", "to":
            restored = self.command(f"keelsonctl backup restore {self.target} --at {listed[end + 'Time']} --data-dir {end}")
            # Several revisions can have one time, which selects the last of them.
            revision, moment = re.findall(r"restored revision (\d+) of (\S+)", restored.stdout)[0]
            self.assertGreaterEqual(int(revision), listed[end + "Revision"])
            self.assertLessEqual(moment, listed[end + "Time"])

    def test_kubeconfig(self):
        self.member.create(MAPS, named("rates"))
        self.command("keelsonctl snapshot save idle.db")
        opened = self.command("keelson open idle.db -- keelsonctl kube delete configmap rates", code=128)
        self.assertIn("KUBECONFIG names another store", opened.stderr)

        # A user of one namespace cannot list the others.
        self.plugin("user maria -n default --clusterrole view")
        for same in "maria.kubeconfig", os.devnull, "missing":
            self.environment["KUBECONFIG"] = same
            self.command("keelsonctl kube get configmap rates")

        other = self.use(Member(self, "--unsafe-no-fsync", name="other").start())
        for line in "get cm rates", "delete cm rates", "usage", "decode /registry/configmaps/default/rates", "rotate-token-key":
            self.assertIn("KUBECONFIG names another store", self.command(f"keelsonctl kube {line}", code=128).stderr, line)
        self.assertIn("KUBECONFIG names another store", self.command("keelsonctl status", code=2).stderr)
        self.command(f"keelsonctl kube get configmap rates --endpoints {self.member.endpoint}")
        self.command("keelsonctl kube get configmap rates --snapshot idle.db")
        self.command("keelsonctl get key")

        other.process.stop()
        self.assertIn("cannot tell", self.command("keelsonctl kube get configmap rates", code=128).stderr)
        self.assertIn("MEMBER", self.command("keelsonctl status", code=None).stdout)

    def test_groups(self):
        self.plugin("user maria --group billing")
        self.command("kubectl create rolebinding billing --clusterrole edit --group billing")
        question = "can maria delete configmaps"
        self.command(f"keelsonctl kube {question}")
        undecided = self.plugin(question, code=1)
        self.assertEqual(undecided.stdout.split()[0], "unknown")
        self.assertIn("add --group billing", undecided.stderr)
        self.assertIn("cannot tell", self.plugin("rights maria", code=1).stderr)

        for line, code in (f"{question} --group billing", 0), (f"{question} --group staff", 1), ("rights maria --group billing", 0):
            self.assertEqual(len({result.stdout for result in self.both(line, code=code)}), 1, line)

    def test_terminal(self):
        text = "\x1b]0;title\x07\x1b[31m\r"
        self.command("keelsonctl put key", text)
        self.command("kubectl create configmap rates --from-literal", f"k={text}")
        self.command("keelsonctl role add", text)
        for words in ["get", "key"], ["role", "list"], ["kube", "get", "cm/rates", "-o=jsonpath={.data.k}"], ["snapshot", "status", text]:
            primary, terminal = pty.openpty()
            self.addCleanup(os.close, primary)
            self.addCleanup(os.close, terminal)
            line = ["keelsonctl", *words]
            subprocess.run(line, stdout=terminal, stderr=terminal, env=self.environment, timeout=TIMEOUT_SECONDS, check=False)
            shown = os.read(primary, 4096)
            self.assertIn(rb"\u{1b}]0;title\u{7}\u{1b}[31m\u{d}", shown, words)
            self.assertNotIn(b"\x1b", shown, words)

        piped = subprocess.check_output(["keelsonctl", "get", "key"], env=self.environment, timeout=TIMEOUT_SECONDS)
        self.assertEqual(piped, f"key\n{text}\n".encode())


class Bootstrap(Commands):
    def test_odd_words_and_lifetime(self):
        folder, token = self.folder / "it's $HOME", 'a"$(touch ran)`touch ran`\\'
        ports = [next(PORTS) for _ in range(3)]
        member = "m1=127.0.0.1," + ",".join(map(str, ports))
        printed = self.command(f"keelsonctl cluster bootstrap {member} --dir", str(folder), "--initial-cluster-token", token).stdout
        read = self.command("sh -c", '. "$0"; printf %s "$KEELSON_INITIAL_CLUSTER_TOKEN"', str(folder / "m1/keelson.env"))
        self.assertEqual(read.stdout, token)

        def line(part):
            return next(line for line in printed.splitlines() if part in line)

        # The cluster starts without any further setting, and the printed commands reach it.
        self.start(*shlex.split(line("/start").removeprefix("m1: run")), environment=self.environment)
        for part in "endpoint status", "get namespaces":
            until(lambda part=part: self.command("sh -c", line(part), code=None).returncode == 0, part)

        context = ssl.create_default_context(cafile=folder / "client/ca.crt")
        context.load_cert_chain(folder / "client/root.crt", folder / "client/root.key")
        with socket.create_connection(("127.0.0.1", ports[0])) as plain, context.wrap_socket(plain, server_hostname="127.0.0.1") as secure:
            end = ssl.cert_time_to_seconds(secure.getpeercert()["notAfter"])
        self.assertGreater(end - time.time(), 3649 * 86400)


if __name__ == "__main__":
    unittest.main()
