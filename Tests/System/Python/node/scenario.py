"""Three members with every feature on are the control plane of a real node, and go through the procedures of the manual.

Pods must keep serving during each step, and start after it. To add a step, write a function with `@step`. Arguments select steps.
"""

import base64
import json
import os
import re
import shutil
import sys
from collections.abc import Callable
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parent.parent))

import autoscaling
import images
import recovery
import rollout
import sandbox
import streams
from balancer import Balancer, is_ready
from every_feature import Cluster, Member
from node import APIServer, Node
from processes import LOGS, create, get, kubectl, log_tails, note, run, until
from workload import Workload, fetch

HOSTS = ["198.51.100.11", "198.51.100.12", "198.51.100.13"]
URL = f"https://{sandbox.ADDRESS}:6443"
# Within the delay, the leader must update the endpoints, and kube-proxy its rules. Each can take a second even on an idle machine.
MEMBER_FLAGS = ["--enable-bootstrap-token-auth", f"--kube-cert-sans={sandbox.ADDRESS}", "--shutdown-delay-duration=9s",
                "--runtime-config=certificates.k8s.io/v1beta1=true,resource.k8s.io/v1alpha3=true"]
# These are on by default in 1.37. With them, the scheduler binds no pod until it has listed the DeviceTaintRules.
GATES = ["ClusterTrustBundle", "ClusterTrustBundleProjection", "DRADeviceTaints"]
# Members recognise a controller manager by its Lease. It exits if it loses that, and nothing here would restart it.
MANAGER_FLAGS = ["--leader-elect=true", "--leader-elect-lease-duration=5m", "--leader-elect-renew-deadline=4m"]


class Site:
    """The members, their load balancer, the node and its pods."""

    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        Balancer(sandbox.ADDRESS, 6443, HOSTS)
        self.api = APIServer(URL, Path("ca.crt").absolute(), Path("admin.kubeconfig").absolute(), self.issue)
        self.copy_credentials()
        self.node = Node()
        self.node.join(self.api, MANAGER_FLAGS, GATES)
        self.node.add_volumes(1)
        self.workload = Workload()
        self.final_checks: list[Callable[[], None]] = []

    def kube(self, *words: str | Path) -> str:
        return self.cluster.members[0].control("kube", *words, f"--encryption-provider-config={self.cluster.encryption_file}")

    def issue(self, user: str, path: Path) -> None:
        path.unlink(missing_ok=True)
        self.kube("user", user, "--server", URL, "--out", path)

    def copy_credentials(self) -> None:
        member = self.cluster.members[0]
        shutil.copy(member.ca_file, self.api.ca_file)
        self.api.admin_kubeconfig.write_text(member.kubeconfig.read_text().replace(member.url, URL))

    def settle(self) -> None:
        """Waits until the running members are ready, and kube-proxy sends pods to exactly these."""
        hosts = {host for host, member in zip(HOSTS, self.cluster.members, strict=True) if member.is_running}
        until("ready members", lambda: all(map(is_ready, hosts)))
        until(f"the endpoints {hosts}", lambda: set(re.findall(r"--to-destination (\S+):6443", run("iptables-save"))) == hosts)


def metrics(member: Member, pattern: str) -> list[str]:
    return re.findall(f"(?m)^{pattern}", fetch(member.endpoint.removeprefix("http://"), "metrics"))


def release_manager_lease() -> None:
    """Spares the next controller manager the wait for the Lease of the stopped one."""
    kubectl("delete", "lease", "--namespace=kube-system", "kube-controller-manager")


Step = Callable[[Site], None]
STEPS: dict[str, Step] = {}


def step(*, interrupts_api: bool = False) -> Callable[[Step], None]:
    """Registers a step. Unless it interrupts the API, no request of a pod may fail during it."""
    def register(action: Step) -> None:
        name = action.__name__.replace("_", "-")

        def perform(site: Site) -> None:
            with site.workload.serving(with_api=not interrupts_api):
                action(site)
                site.settle()
                site.workload.check(name)

        STEPS[name] = perform

    return register


@step()
def deleted_namespace(site: Site) -> None:
    site.final_checks.append(recovery.delete_and_recover(site.node, site.kube))


@step()
def trust_bundle(site: Site) -> None:
    """The kubelet reads the bundle in v1beta1."""
    anchors = site.api.ca_file.read_text()
    source = {"clusterTrustBundle": {"name": "company", "path": "ca.pem"}}
    create({"apiVersion": "certificates.k8s.io/v1", "kind": "ClusterTrustBundle", "metadata": {"name": "company"},
            "spec": {"trustBundle": anchors}},
           {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "trusting"}, "spec": {
               "restartPolicy": "Never", "volumes": [{"name": "trust", "projected": {"sources": [source]}}],
               "containers": [{"name": "main", "image": images.BUSYBOX, "command": ["cat", "/trust/ca.pem"],
                               "volumeMounts": [{"name": "trust", "mountPath": "/trust"}]}]}})
    until("the bundle in the pod", lambda: anchors.splitlines()[1] in kubectl("logs", "trusting"))
    kubectl("delete", "pod", "trusting", "--wait=false")


@step()
def proxying(site: Site) -> None:
    """docs/reference/differences-from-kube-apiserver.md, "Nodes"."""
    server = site.cluster.follower().url
    streams.check(server)
    autoscaling.check(server)


@step()
def failed_rollout(site: Site) -> None:
    """docs/manifests/apply-and-roll-back.md, "Wait until the release is ready"."""
    rollout.check(site.api.admin_kubeconfig)


@step()
def rolling_restart(site: Site) -> None:
    """docs/operate/upgrade.md."""
    for member in sorted(site.cluster.members, key=Member.is_leader):
        member.stop()
        member.start()
        site.settle()
        member.control("endpoint", "health", "--cluster")


@step(interrupts_api=True)
def killed_leader(site: Site) -> None:
    leader = site.cluster.leader()
    leader.kill()
    site.settle()
    site.workload.check("two-members")
    leader.start()


@step(interrupts_api=True)
def lost_disk(site: Site) -> None:
    """docs/operate/recover-a-cluster.md, "Replace a lost disk"."""
    member = site.cluster.follower()
    member.kill()
    shutil.rmtree(member.data)
    member.start()


@step()
def new_ca(site: Site) -> None:
    """docs/access/manage-certificates.md, "Replace the cluster CA"."""
    old = site.api.ca_file.read_text()
    site.kube("rotate-ca")
    until("the new CA", lambda: all(member.ca_file.read_text() != old for member in site.cluster.members))
    site.copy_credentials()

    daemons = site.node.daemons
    daemons["kube-controller-manager"].stop()
    release_manager_lease()
    for program in ("kube-controller-manager", "kube-scheduler", "kube-proxy", "coredns"):
        site.issue(f"system:{program}", Path(f"{program}.kubeconfig"))
        daemons[program].restart()

    daemons["kubelet"].stop()
    certificate = Path("/var/lib/kubelet/pki/kubelet-client-current.pem")
    certificate.unlink()
    Path("kubelet.kubeconfig").unlink()
    daemons["kubelet"].start()
    until("the kubelet's certificate", certificate.exists)

    both = site.api.ca_file.read_text()
    bundles = ["configmaps", "--all-namespaces", "--field-selector=metadata.name=kube-root-ca.crt"]
    until("both CAs in every namespace", lambda: {item["data"]["ca.crt"] for item in get(*bundles)["items"]} == {both})
    until("both CAs in the pod", lambda: fetch(site.workload.resident, "account/ca.crt") == both)
    # A busy member may have rewritten its kubeconfig only after the first copy.
    site.copy_credentials()
    site.kube("rotate-ca", "--finish")
    until("the old CA to go", lambda: all(old not in member.ca_file.read_text() for member in site.cluster.members))
    until("exec with a certificate from the new CA", lambda: kubectl("exec", "deployment/resident", "--", "hostname"))


@step()
def new_token_key(site: Site) -> None:
    """docs/access/manage-certificates.md. The resident keeps its token from the old key."""
    def key_id() -> str:
        return json.loads(base64.urlsafe_b64decode(kubectl("create", "token", "reader").split(".")[0] + "=="))["kid"]

    old = key_id()
    site.kube("rotate-token-key")
    assert key_id() != old


@step()
def new_encryption_key(site: Site) -> None:
    """docs/access/encrypt-secrets.md, "Rotate the key"."""
    def reloads(member: Member) -> int:
        return member.log.read_text().count("the encryption configuration is reloaded")

    def use(*keys: str) -> None:
        before = {member: reloads(member) for member in site.cluster.members}
        site.cluster.set_encryption_keys(*keys)
        until(f"the keys {keys}", lambda: all(reloads(member) > count for member, count in before.items()))

    use("key1", "key2")
    use("key2", "key1")
    revision = re.findall(r"compacted to revision (\d+)", site.kube("reencrypt"))[0]
    site.cluster.leader().control("compaction", revision)
    report = site.kube("reencrypt")
    assert "still needed" not in report, report
    use("key2")


@step(interrupts_api=True)
def restore(site: Site) -> None:
    """docs/operate/restore-a-backup.md. The node has seen later changes, and must forget them."""
    until("the pods of earlier steps to go", lambda: len(get("pods")["items"]) == 1)
    revision = int(site.cluster.leader().call("GET", "/api/v1/namespaces")["metadata"]["resourceVersion"])
    address = site.workload.start("undone")
    # Only the current leader reports it.
    restorable = r"keelson_archive_restorable_revision (\d+)"
    until("the backup", lambda: any(int(metrics(member, restorable)[0]) >= revision for member in site.cluster.members))
    timeline = metrics(site.cluster.leader(), r'keelson_timeline_info{timeline="(\w+)"')[0]

    controllers = [site.node.daemons[program] for program in ("kube-controller-manager", "kube-scheduler")]
    for daemon in controllers:
        daemon.stop()
    for member in site.cluster.members:
        member.kill()
        shutil.rmtree(member.data)
    site.cluster.restore(f"--timeline={timeline}", f"--revision={revision}")
    site.cluster.start()
    release_manager_lease()
    for daemon in controllers:
        daemon.start()

    until("kube-proxy to drop the later Service", lambda: f"{address}/32" not in run("iptables-save"))
    until("the kubelet to stop the later pod", lambda: len(run("busybox", "pidof", "httpd").split()) == 1)


def main() -> None:
    sandbox.enter()
    for host in HOSTS:
        run("ip", "address", "add", host, "dev", "uplink")
    cluster = Cluster(Path(os.environ["KEELSON_PROGRAMS"]), Path("cluster"), [2379, 2380, 6443] * 3, HOSTS, MEMBER_FLAGS)
    for member in cluster.members:
        member.log = LOGS / member.log.name

    try:
        with cluster:
            site = Site(cluster)
            site.settle()
            for name in sys.argv[1:] or STEPS:
                note(name)
                STEPS[name](site)
            for check in site.final_checks:
                check()
            # These members have no peer certificates.
            expected = ['keelson_problem{problem="etcd_unauthenticated"} 1']
            for member in cluster.members:
                until(f"{member.name} to report no other problem", lambda each=member: metrics(each, "keelson_problem.* 1$") == expected)
            note("done")
    except Exception:
        # The error comes last, because a report shows only the end of the output.
        note(log_tails())
        raise


if __name__ == "__main__":
    main()
