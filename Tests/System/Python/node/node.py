"""A Kubernetes node with a real kubelet, containerd, kube-proxy and CoreDNS, for any API server.

    sandbox.enter()
    node = Node()
    node.join(single_member())
"""

import os
import resource
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import images
import sandbox
from processes import Daemon, create, get, kubectl, note, run, until, write
from sandbox import ADDRESS, HOSTNAME

POD_RANGE = "10.200.0.0/24"
VOLUMES = Path("/var/lib/volumes")
# The default is below /usr, which belongs to the machine.
VOLUME_PLUGINS = "/var/lib/volume-plugins"
# Programs that would lower their OOM score are told to keep this one.
OOM_SCORE = int(Path("/proc/self/oom_score_adj").read_text())

CONTAINERD = f"""
version = 2
# The first would run modprobe, and the second would write to /opt.
disabled_plugins = ["io.containerd.snapshotter.v1.aufs", "io.containerd.internal.v1.opt"]

[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "{images.BUSYBOX}"
cni.bin_dir = "{sandbox.CNI_PLUGINS}"
containerd.runtimes.runc.runtime_type = "io.containerd.runc.v2"
# Keyrings, AppArmor profiles, cgroup controllers and OOM scores concern the whole machine.
containerd.runtimes.runc.options.NoNewKeyring = true
disable_apparmor = true
disable_cgroup = true
restrict_oom_score_adj = true
"""

KUBELET: dict[str, Any] = {
    "apiVersion": "kubelet.config.k8s.io/v1beta1", "kind": "KubeletConfiguration",
    "clusterDNS": [ADDRESS], "clusterDomain": "cluster.local", "resolvConf": "/etc/resolv.conf", "rotateCertificates": True,
    # Changed Secrets and ConfigMaps reach pods sooner than after the default minute.
    "syncFrequency": "5s",
    # Leave the machine's settings and limits alone.
    "protectKernelDefaults": True, "oomScoreAdj": OOM_SCORE, "maxOpenFiles": resource.getrlimit(resource.RLIMIT_NOFILE)[1],
    "cgroupDriver": "cgroupfs", "cgroupsPerQOS": False, "enforceNodeAllocatable": ["none"], "volumePluginDir": VOLUME_PLUGINS,
    # Ignore its swap and its free space. There is no registry from which an image could return.
    "failSwapOn": False, "evictionHard": {"nodefs.available": "0%"}, "imageGCHighThresholdPercent": 100,
}


@dataclass
class APIServer:
    """What a node needs from its API server, which must accept bootstrap tokens and advertise ADDRESS."""

    url: str
    ca_file: Path
    admin_kubeconfig: Path
    # Writes a kubeconfig for the user with this name to this path.
    issue: Callable[[str, Path], object]


def single_member(*flags: str) -> APIServer:
    url, files = f"https://{ADDRESS}:6443", Path("member/kube").absolute()
    Daemon("keelson", "keelson", "--data-dir=member", "--listen-kube-urls=https://0.0.0.0:6443", f"--kube-cert-sans={ADDRESS}",
           "--enable-bootstrap-token-auth", *flags)
    os.environ["KEELSONCTL_ENDPOINTS"] = f"unix://{files.parent}/etcd.sock"
    return APIServer(
        url, files / "ca.crt", files / "admin.kubeconfig",
        lambda user, path: run("keelsonctl", "kube", "user", user, "--server", url, "--out", path))


class Node:
    """A new node runs only containerd. Each daemon that calls the API reads NAME.kubeconfig in the working directory."""

    def __init__(self) -> None:
        sandbox.require_inside()
        self.daemons: dict[str, Daemon] = {}
        write("/etc/cni/net.d/bridge.conf", {
            "cniVersion": "1.0.0", "name": "node", "type": "bridge", "isDefaultGateway": True, "hairpinMode": True,
            "ipam": {"type": "host-local", "ranges": [[{"subnet": POD_RANGE}]]}})
        self.start("containerd", "--config", write("containerd.toml", CONTAINERD))
        until("containerd", lambda: run("ctr", "version"))
        images.load_busybox()

    def start(self, program: str, *flags: object) -> None:
        self.daemons[program] = Daemon(program, program, *flags)

    def join(self, api: APIServer, manager_flags: Sequence[str] = (), gates: Sequence[str] = ()) -> None:
        """Completes a cluster around an API server, and returns when it can run pods. `gates` are for the scheduler and the kubelet."""
        self.use(api)
        self.start(
            "kube-controller-manager", "--kubeconfig", self._kubeconfig("kube-controller-manager"), "--secure-port=0",
            "--leader-elect=false", "--use-service-account-credentials", f"--root-ca-file={api.ca_file}",
            f"--flex-volume-plugin-dir={VOLUME_PLUGINS}", *manager_flags)
        self.start("kube-scheduler", "--kubeconfig", self._kubeconfig("kube-scheduler"), "--secure-port=0", "--leader-elect=false",
                   "--feature-gates=" + ",".join(f"{gate}=true" for gate in gates))
        self._bootstrap_kubelet(gates)
        self.start_addons()

    def use(self, api: APIServer) -> None:
        """Points kubectl and helm to the API server, and waits for it."""
        self.api = api
        os.environ["KUBECONFIG"] = str(api.admin_kubeconfig)
        until("the API server", lambda: api.admin_kubeconfig.exists() and kubectl("get", "--raw=/readyz"))

    def start_addons(self) -> None:
        """Adds Services and DNS to a node whose kubelet runs. They are processes, because kube-proxy's pod would be privileged."""
        kubectl("create", "clusterrolebinding", "coredns", "--clusterrole=view", "--user=system:coredns")
        # It serves the cluster's zone, and forwards nothing.
        zone = f"kubernetes cluster.local in-addr.arpa {{\n kubeconfig {self._kubeconfig('coredns')}\n}}"
        self.start("coredns", "-conf", write("Corefile", f". {{\n bind {ADDRESS}\n {zone}\n}}"))

        until("the node", lambda: kubectl("wait", f"node/{HOSTNAME}", "--for=condition=Ready"))
        # Any other maximum would resize the machine's conntrack table.
        self.start("kube-proxy", "--kubeconfig", self._kubeconfig("kube-proxy"), "--conntrack-max-per-core=0",
                   f"--oom-score-adj={OOM_SCORE}", f"--cluster-cidr={POD_RANGE}")
        until("the API's Service", lambda: run(
            "curl", "-sSf", "--max-time", 2, "--cacert", self.api.ca_file, "https://kubernetes.default.svc.cluster.local/readyz"))
        until("the default service account", lambda: get("serviceaccount/default"))
        note("the node is ready")

    def add_volumes(self, count: int) -> None:
        """Creates volumes for claims without a class, in VOLUMES/NAME. Unlike hostPath volumes, local ones honour fsGroup."""
        first = len(list(VOLUMES.glob("*")))
        folders = [VOLUMES / f"volume-{first + number}" for number in range(count)]
        for folder in folders:
            # A new file system is not empty.
            (folder / "lost+found").mkdir(parents=True)
        here = {"matchExpressions": [{"key": "kubernetes.io/hostname", "operator": "In", "values": [HOSTNAME]}]}
        create(*({"apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": folder.name}, "spec": {
            "local": {"path": str(folder)}, "capacity": {"storage": "10Gi"}, "accessModes": ["ReadWriteOnce", "ReadWriteMany"],
            "nodeAffinity": {"required": {"nodeSelectorTerms": [here]}}}} for folder in folders))

    def _kubeconfig(self, program: str) -> Path:
        path = Path(f"{program}.kubeconfig").absolute()
        self.api.issue(f"system:{program}", path)
        return path

    def _bootstrap_kubelet(self, gates: Sequence[str]) -> None:
        """The kubelet requests its certificate with a token, and the controller manager approves it and its renewals."""
        requests = "system:certificates.k8s.io:certificatesigningrequests"
        for role, group in {"system:node-bootstrapper": "bootstrappers", f"{requests}:nodeclient": "bootstrappers",
                            f"{requests}:selfnodeclient": "nodes"}.items():
            kubectl("create", "clusterrolebinding", f"test:{role}", f"--clusterrole={role}", f"--group=system:{group}")
        token = run("kubeadm", "token", "create", "--kubeconfig", self.api.admin_kubeconfig).strip()
        bootstrap = write("bootstrap.kubeconfig", {
            "apiVersion": "v1", "kind": "Config", "current-context": "node",
            "clusters": [{"name": "node", "cluster": {"server": self.api.url, "certificate-authority": str(self.api.ca_file)}}],
            "users": [{"name": "node", "user": {"token": token}}],
            "contexts": [{"name": "node", "context": {"cluster": "node", "user": "node"}}]})
        settings = KUBELET | {
            "authentication": {"x509": {"clientCAFile": str(self.api.ca_file)}}, "featureGates": dict.fromkeys(gates, True)}
        self.start("kubelet", "--config", write("kubelet.json", settings), "--bootstrap-kubeconfig", bootstrap,
                   "--kubeconfig", Path("kubelet.kubeconfig").absolute())
