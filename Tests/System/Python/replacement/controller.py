"""The example controller, whose program is CONTROLLER, works with a member and with a kube-apiserver."""
import os
import signal
import unittest
from pathlib import Path

from harness import CRDS, PEERS, PORTS, PROGRAMS, Case, EnvtestFiles, Member, kubeconfig, must_run, named, until

GREETINGS = "/apis/example.org/v1/namespaces/default/greetings"
CRD = Path(__file__).parents[4] / "examples/controller/crd.yaml"


class ControllerTests(Case):
    def check(self, api, config, restart, forget_history):
        def greet(name, whom):
            body = named(name, apiVersion="example.org/v1", kind="Greeting", spec={"name": whom})
            status, greeting = api.call(
                "PATCH", f"{GREETINGS}/{name}?fieldManager=test", body, {"Content-Type": "application/apply-patch+yaml"})
            self.assertLess(status, 300, greeting)
            return greeting

        def reconciled(greeting):
            name, wanted = greeting["metadata"]["name"], {"observedGeneration": greeting["metadata"]["generation"]}
            controller.wait_until(lambda: api.get(f"{GREETINGS}/{name}").get("status") == wanted)
            found = api.get(f"/api/v1/namespaces/default/configmaps/{name}")
            self.assertEqual(found["data"], {"text": f"Hello, {greeting['spec']['name']}!"})
            self.assertEqual(found["metadata"]["ownerReferences"][0]["uid"], greeting["metadata"]["uid"])

        self.assertEqual(api.call("POST", CRDS, CRD.read_text(), {"Content-Type": "application/yaml"})[0], 201)
        until(lambda: api.status(GREETINGS) == 200 and api.status("/api/v1/namespaces/default") == 200, "the CRD")
        listed = greet("a", "Ann")
        controller = self.start(os.environ["CONTROLLER"], environment={"KUBECONFIG": str(config)})
        reconciled(listed)
        reconciled(greet("b", "Bob"))
        restart()
        reconciled(greet("a", "Amy"))

        controller.child.send_signal(signal.SIGSTOP)
        restart()
        api.must("DELETE", GREETINGS + "/b")
        missed = greet("c", "Cat")
        forget_history(missed["metadata"]["resourceVersion"])
        start = len(controller.log.read_text())
        controller.child.send_signal(signal.SIGCONT)
        reconciled(missed)
        # Another task logs the events, and may lag behind the reconciliation.
        controller.wait_until(lambda: "deleted: b" in controller.log.read_text()[start:])
        self.assertRegex(controller.log.read_text()[start:], r"(?s)status 410.*deleted: b")

    def test_keelson(self):
        member = Member(self).start()
        self.check(
            member, member.kubeconfig, member.restart,
            lambda revision: must_run(PROGRAMS / "keelsonctl", "--endpoints", member.endpoint, "compaction", revision))

    def test_kube_apiserver(self):
        files, port, running = EnvtestFiles(self.folder), next(PORTS), []
        flags = files.flags(port, self.start_etcd(PEERS / "bin/etcd")[1])
        api = files.client(port)

        def restart(path=GREETINGS):
            if running:
                running.pop().kill()
            running.append(self.start(PEERS / "kubernetes/bin/kube-apiserver", *flags))
            running[0].wait_until(lambda: api.status("/readyz") == 200 and api.status(path) == 200)

        restart(CRDS)
        # Its watch cache begins at its start.
        config = kubeconfig(self.folder / "config", port, files.serving_ca.certificate, files.admin)
        self.check(api, config, restart, lambda _: restart())


if __name__ == "__main__":
    unittest.main()
