"""Follows the guides for kubeadm, from etcd to Keelson and back, under a writer and beside a workload. Run one class at a time."""

import json
import os
import time
import unittest

import images
import sandbox
import writer
import yaml
from cluster import UPGRADE_FLAGS, Cluster, keelson_etcd, keelson_image
from manual import follow
from processes import CHECKOUT, CommandError, create, get, kubectl, note, run, until

MOVE, RUN = "docs/control-plane/move-from-etcd.md", "docs/control-plane/run-in-kubeadm.md"
AUTHORS = "docs/control-plane/record-authors.md"
CERTIFICATES = "sha256sum /etc/kubernetes/pki/{etcd/{server,peer,healthcheck-client},apiserver-etcd-client}.crt"
MANIFEST = "/etc/kubernetes/manifests/etcd.yaml"
# Unlike keelsonctl, etcdctl does not see the history that kube-apiserver has compacted.
ETCDCTL = (f"{os.environ['KEELSON_PEERS']}/bin/etcdctl --endpoints https://127.0.0.1:2379 --cacert /etc/kubernetes/pki/etcd/ca.crt"
           " --cert /etc/kubernetes/pki/etcd/healthcheck-client.crt --key /etc/kubernetes/pki/etcd/healthcheck-client.key")


class Case(unittest.TestCase):
    def start(self, *names):
        """Starts a cluster on etcd, with a pod on each node."""
        self.cluster = Cluster()
        self.nodes = [self.cluster.machine(name) for name in names]
        self.cluster.init(self.nodes[0])
        for machine in self.nodes[1:]:
            self.cluster.join(machine)

        for namespace in "shop", writer.NAMESPACE:
            kubectl("create", "namespace", namespace)
        kubectl("create", "configmap", "prices", "--namespace=shop", "--from-literal=currency=EUR")
        create(*({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": name},
                  "spec": {"nodeName": name, "containers": [{"name": "main", "image": images.BUSYBOX}]}} for name in names))
        kubectl("wait", "pods", "--all", "--for=condition=Ready", "--timeout=180s")
        self.containers = {name: self.container_on(name) for name in names}
        self.writer = writer.Writer()
        return self.nodes

    def tearDown(self):
        if not self._outcome.success or self._outcome.result.errors or self._outcome.result.failures:
            note(self.cluster.logs())

    def container_on(self, name):
        pod = until("the pod", lambda: get("pod", name))
        self.assertNotIn("deletionTimestamp", pod["metadata"])
        (status,) = pod["status"]["containerStatuses"]
        return pod["metadata"]["uid"], status["containerID"], status["restartCount"]

    def check(self, step, image):
        """Waits until all nodes serve with an image, and checks the writes, the workload and the members."""
        for machine in self.nodes:
            until(f"{machine.name}'s kube-apiserver", lambda machine=machine: machine.run(
                f"kubectl --server https://{machine.address}:6443 get --raw /readyz"), seconds=400)
            until(f"{machine.name}'s mirror Pod", lambda machine=machine: image == get(
                "pod", f"etcd-{machine.name}", "--namespace=kube-system")["spec"]["containers"][0]["image"])
        until("ready nodes and pods", lambda: kubectl(
            "wait", "--for=condition=Ready", "--timeout=5s", *(f"node/{machine.name}" for machine in self.nodes)) and kubectl(
            "wait", "pods", "--namespace=kube-system", "--selector=tier=control-plane", "--for=condition=Ready", "--timeout=5s"), 400)

        members = json.loads(self.nodes[0].run(f"{ETCDCTL} member list -w json"))["members"]
        self.assertEqual(sorted((member["name"], member.get("isLearner", False)) for member in members),
                         sorted((machine.name, False) for machine in self.nodes))
        for machine in self.nodes:
            if machine.name in self.containers:
                self.assertEqual(self.container_on(machine.name), self.containers[machine.name])
                self.assertRegex(machine.run("ctr --namespace=k8s.io tasks list"),
                                 self.containers[machine.name][1].removeprefix("containerd://") + r" +\d+ +RUNNING")
        note(f"{step}: all {self.writer.check()} acknowledged writes are there")

    def configuration(self):
        return yaml.safe_load(get("configmap", "kubeadm-config", "--namespace=kube-system")["data"]["ClusterConfiguration"])

    def configure(self, **sections):
        patch = {"data": {"ClusterConfiguration": yaml.safe_dump(self.configuration() | sections)}}
        kubectl("patch", "configmap", "kubeadm-config", "--namespace=kube-system", "--patch", json.dumps(patch))

    def upgrade(self):
        follow(self.nodes[0], RUN, "Upgrade", values={"--yes": f"--yes --force {UPGRADE_FLAGS}"})
        for machine in self.nodes[1:]:
            follow(machine, RUN, "Upgrade", 1, values={"upgrade node": f"upgrade node {UPGRADE_FLAGS}"})

    def move(self):
        """Returns how long the API was down."""
        start = time.monotonic()
        outputs = [follow(machine, MOVE, "Move the other nodes" if number else "Move the first node")
                   for number, machine in enumerate(self.nodes)]
        self.assertEqual(["The cluster runs on Keelson" in output for output in outputs], [False] * len(outputs[1:]) + [True])
        outage = self.writer.longest_outage(start)
        note(f"the API was down for {outage:.0f} s in the move")
        self.check("moved", keelson_image())
        return outage

    def delete_prices(self):
        listed = json.loads(kubectl("get", "--raw=/api/v1/namespaces/shop/configmaps"))
        self.last_revision = listed["metadata"]["resourceVersion"]
        kubectl("delete", "configmap", "prices", "--namespace=shop")
        self.deleted_at = time.monotonic()

    def undo(self):
        """Undoes the deletion after ten minutes, and once kube-apiserver has compacted it."""
        def is_compacted():
            try:
                self.nodes[0].run(f"{ETCDCTL} get /registry/configmaps/shop/prices --keys-only --rev {self.last_revision}")
            except CommandError as error:
                return "compacted" in str(error)

        time.sleep(max(0, self.deleted_at + 600 - time.monotonic()))
        until("kube-apiserver's compaction", is_compacted, seconds=700)
        minutes = int(time.monotonic() - self.deleted_at) // 60
        period = f"{time.monotonic() - self.deleted_at + 3:.0f}s"
        follow(self.nodes[0], RUN, "Undo a deletion", values={"15m": period})
        self.assertEqual(get("configmap", "prices", "--namespace=shop")["data"], {"currency": "EUR"})
        note(f"undid a deletion from {minutes} minutes before")

    def undo_helm(self):
        """The history of each node names the user of a Helm command, and one undo restores the release."""
        first, last = self.nodes[0], self.nodes[-1]
        follow(first, AUTHORS, "Turn it on")
        run("helm", "install", "web", CHECKOUT / "Tests/System/Charts/storefront", "--namespace=shop")
        # Only a new time in managedFields shows the tool, and those times are whole seconds.
        time.sleep(1)
        run("helm", "uninstall", "web", "--namespace=shop")

        def operation(machine):
            return json.loads(machine.run("keelsonctl kube history --since 15m --release web -n shop --people -o json"))["items"][-1]

        uninstall = operation(first)
        self.assertRegex(uninstall["summary"], r"^helm uninstall web: \d+ objects deleted$")
        self.assertEqual({change["author"]["user"] for change in uninstall["changes"]}, {"kubernetes-admin"})
        self.assertEqual(operation(last)["changes"], uninstall["changes"])
        follow(first, AUTHORS, "See and undo a user's changes", varying=(r"^\d+-\d+\.\w+", r"\+\d+"))
        follow(last, AUTHORS, "See and undo a user's changes", 1, values={"2558-2584.3a52c2": uninstall["id"]})
        self.assertEqual(json.loads(run("helm", "status", "web", "--namespace=shop", "-o", "json"))["info"]["status"], "deployed")
        run("helm", "uninstall", "web", "--namespace=shop")

    def renew(self):
        for machine in self.nodes:
            before = machine.run(CERTIFICATES).splitlines()
            follow(machine, RUN, "Renew the certificates")
            self.assertEqual(set(before) & set(machine.run(CERTIFICATES).splitlines()), set())

    def replace(self, machine):
        """Resets a node, and lets it join again if it is one of three."""
        follow(machine, RUN, "Replace a node")
        self.nodes.remove(machine)
        self.containers.pop(machine.name, None)
        until("the node's deletion", lambda: kubectl("delete", "node", machine.name))
        until("its pods to go", lambda: kubectl(
            "delete", "pods", "--all-namespaces", f"--field-selector=spec.nodeName={machine.name}", "--force"))

    def join(self, machine):
        self.cluster.join(machine)
        self.nodes.append(machine)

    def move_back(self):
        start = time.monotonic()
        outputs = [follow(machine, MOVE, "Move back to etcd") for machine in self.nodes]
        self.assertIn("The cluster runs on etcd", outputs[-1])
        note(f"the API was down for {self.writer.longest_outage(start):.0f} s on the way back")
        self.check("moved back", self.cluster.etcd_image)
        self.assertEqual(self.configuration()["etcd"], {"local": {"dataDir": "/var/lib/etcd"}})
        self.assertEqual(get("validatingwebhookconfigurations")["items"], [])

    def live_on_keelson(self, visitor):
        """Goes through a cluster's life. `visitor` is a node that joins and leaves, or one that leaves and joins."""
        self.undo_helm()
        self.delete_prices()
        self.configure(etcd={"local": keelson_etcd(".1")["local"] | {"dataDir": "/var/lib/etcd"}})
        self.upgrade()
        self.check("upgraded", keelson_image(".1"))
        self.renew()

        steps = [self.replace, self.join] if visitor in self.nodes else [self.join, self.replace]
        for step in steps:
            step(visitor)
            self.check(step.__name__, keelson_image(".1"))
            until("a healthy status", lambda: self.nodes[0].run("keelsonctl status"), seconds=60)
        self.undo()


class OneNode(Case):
    def test_there_and_back(self):
        (m1,) = self.start("m1")
        self.refuses_an_image_that_is_missing(m1)

        # kubeadm's own upgrade of etcd is the yardstick.
        start = time.monotonic()
        self.configure(etcd={"local": {"dataDir": "/var/lib/etcd", "extraArgs": [{"name": "snapshot-count", "value": "9000"}]}})
        self.upgrade()
        yardstick = self.writer.longest_outage(start)
        note(f"the API was down for {yardstick:.0f} s in kubeadm's upgrade of etcd")
        self.check("etcd upgraded", self.cluster.etcd_image)

        note(f"the move took {self.move() / yardstick:.2f} of that")
        until("a healthy status", lambda: m1.run("keelsonctl status"), seconds=60)
        follow(m1, RUN, "Check the store", varying=(r"(?<=leader) .*", r"(?<=RELEASE) +"))
        self.live_on_keelson(self.cluster.machine("m2"))
        self.move_back()

    def refuses_an_image_that_is_missing(self, machine):
        before = machine.run(f"cat {MANIFEST}"), self.configuration()
        with self.assertRaisesRegex(CommandError, "nothing was changed, because the trial on m1"):
            machine.run("keelsonctl kubeadm move --image localhost/missing/etcd:3.7.1-keelson.0.5.0")
        self.assertEqual((machine.run(f"cat {MANIFEST}"), self.configuration()), before)


class ThreeNodes(Case):
    def test_there_and_back(self):
        m1, _, m3 = self.start("m1", "m2", "m3")
        self.assertIn("waiting for", follow(m1, MOVE, "Move the first node"))
        follow(m1, MOVE, "Move back to etcd")
        self.check("cancelled", self.cluster.etcd_image)

        self.move()
        self.live_on_keelson(m3)
        self.move_back()


class ByUpgrade(Case):
    def test_upgrade_and_rollback(self):
        (m1,) = self.start("m1")
        m1.run(f"cp {MANIFEST} etcd.yaml")
        self.configure(etcd={"local": keelson_etcd()["local"] | {"dataDir": "/var/lib/etcd"}})
        self.upgrade()
        self.check("moved by kubeadm", keelson_image())

        # In the pod, the tools need no flags.
        in_pod = "exec --namespace=kube-system etcd-m1 --".split()
        self.assertIn("The cluster is healthy", until("a healthy status", lambda: kubectl(*in_pod, "keelsonctl", "status"), seconds=60))
        kubectl(*in_pod, "etcdctl", "snapshot", "save", "/tmp/saved.db")
        self.assertIn("totalKey", kubectl(*in_pod, "etcdutl", "snapshot", "status", "/tmp/saved.db", "-w", "json"))

        # A rollback only puts the old manifest back. Both commands lead out of that state.
        for command, image in (f"move --image {keelson_image()}", keelson_image()), ("move-back", self.cluster.etcd_image):
            starts = m1.run("ls -d /var/log/pods/kube-system_etcd-*/etcd/*")
            m1.run(f"cp etcd.yaml {MANIFEST}")
            until("etcd to fail", lambda starts=starts: set(m1.run(
                "grep -l 'failed to open database' /var/log/pods/kube-system_etcd-*/etcd/*").split()) - set(starts.split()), seconds=300)
            m1.run(f"keelsonctl kubeadm {command}", seconds=600)
            self.check(command, image)


if __name__ == "__main__":
    sandbox.enter()
    unittest.main()
