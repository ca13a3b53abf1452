"""Follows run-beside-etcd.md with the mirror's chart, in a cluster that kubeadm has created on a real etcd."""

import base64
import json
import os
import shutil
from pathlib import Path

import images
import kubeadm
import sandbox
from manual import code_blocks
from node import Node
from processes import CHECKOUT, Daemon, get, kubectl, log_tails, note, run, until, write
from sandbox import ADDRESS

GUIDE = code_blocks("docs/control-plane/run-beside-etcd.md")
IN_A_POD = "Start the mirror in a pod"
PEERS = Path(os.environ["KEELSON_PEERS"])
PKI = Path("/etc/kubernetes/pki/etcd")
ETCD = f"https://{ADDRESS}:2379"
TARGET = f"s3://backups/prod?endpoint=http://{ADDRESS}:9000"
POD = ["--namespace=kube-system", "keelson-mirror-0"]
VERSION = run("sed", "-n", r's/^appVersion: "\(.*\)"/\1/p', CHECKOUT / "charts/keelson-mirror/Chart.yaml").strip()
# The directories and file names that the two distributions document.
RANCHER = {name: Path(f"/var/lib/rancher/{name}/server/tls/etcd") for name in ("k3s", "rke2")}


def recipe(heading: str, index: int = 0) -> str:
    return run("bash", "-ec", GUIDE[heading][index].replace("s3://backups/prod", TARGET), seconds=400)


def start_etcd() -> Daemon:
    etcd = Daemon(
        "etcd", PEERS / "bin/etcd", "--data-dir=etcd", f"--listen-client-urls={ETCD}", f"--advertise-client-urls={ETCD}",
        "--client-cert-auth", f"--trusted-ca-file={PKI}/ca.crt", f"--cert-file={PKI}/server.crt", f"--key-file={PKI}/server.key")
    until("etcd", lambda: run(
        "keelsonctl", f"--endpoints={ETCD}", f"--cacert={PKI}/ca.crt", f"--cert={PKI}/healthcheck-client.crt",
        f"--key={PKI}/healthcheck-client.key", "get", "any") == "")
    return etcd


def start_cluster() -> Daemon:
    node = Node()
    images.load_keelson(f"docker build -t keelson:{VERSION} .")
    settings = write("certificates.yaml", {
        "apiVersion": "kubeadm.k8s.io/v1beta4", "kind": "ClusterConfiguration", "encryptionAlgorithm": "ECDSA-P256",
        "kubernetesVersion": run("kubeadm", "version", "--output=short").strip()})
    for certificate in ("etcd-ca", "etcd-server", "etcd-healthcheck-client", "apiserver-etcd-client"):
        run("kubeadm", "init", "phase", "certs", certificate, "--config", settings)
    etcd = start_etcd()
    client = PKI.parent / "apiserver-etcd-client"
    kubeadm.init(node, {"external": {
        "endpoints": [ETCD], "caFile": f"{PKI}/ca.crt", "certFile": f"{client}.crt", "keyFile": f"{client}.key"}})
    return etcd


def start_bucket() -> None:
    os.environ.update(AWS_ACCESS_KEY_ID="tester", AWS_SECRET_ACCESS_KEY="test-secret", AWS_EC2_METADATA_DISABLED="true")
    Path("objects/backups").mkdir(parents=True)
    settings = {"MINIO_ROOT_USER": "tester", "MINIO_ROOT_PASSWORD": "test-secret", "MINIO_UPDATE": "off", "MINIO_BROWSER": "off"}
    Daemon("minio", PEERS / "minio/bin/minio", "server", f"--address={ADDRESS}:9000", "objects", env=os.environ | settings)
    until("MinIO", lambda: run("curl", "-sSf", f"http://{ADDRESS}:9000/minio/health/ready") == "")


def timelines() -> list[dict[str, list[dict[str, str]]]]:
    return json.loads(kubectl("exec", *POD, "--", "keelsonctl", "backup", "list", "-w", "json"))["timelines"]


def await_backup(*words: str, exists: bool = True) -> None:
    """Waits until the newest state in the bucket has an object, or lacks it."""
    listing = ["keelsonctl", "kube", "get", *words[:-1], "-o", "name", "--backup-target", TARGET,
               f"--backup-key-file={Path.home()}/mirror.key"]
    until(f"the backup of {words}", lambda: (f"/{words[-1]}\n" in run(*listing)) == exists)


def await_new_pod(old_uid: str) -> None:
    until("the new pod", lambda: get("pod", *POD)["metadata"]["uid"] != old_uid)
    kubectl("wait", "pod", *POD, "--for=condition=Ready", "--timeout=180s")


def check_undo() -> None:
    kubectl("create", "namespace", "shop")
    kubectl("create", "secret", "generic", "password", "--namespace=shop", "--from-literal=text=swordfish")
    uid = get("namespace/shop")["metadata"]["uid"]

    note("the pod is deleted")
    pod = get("pod", *POD)["metadata"]["uid"]
    kubectl("delete", "pod", *POD)
    await_new_pod(pod)
    assert "resuming after" in kubectl("logs", *POD)
    await_backup("secrets", "--namespace=shop", "password")

    note("the namespace is deleted")
    kubectl("delete", "namespace", "shop")
    await_backup("namespaces", "shop", exists=False)
    write("encryption.yaml", {"apiVersion": "apiserver.config.k8s.io/v1", "kind": "EncryptionConfiguration",
                              "resources": [{"resources": ["secrets"], "providers": [{"identity": {}}]}]})
    recipe(IN_A_POD, 2)
    assert get("namespace/shop")["metadata"]["uid"] == uid
    assert base64.b64decode(get("secret/password", "--namespace=shop")["data"]["text"]) == b"swordfish"
    assert len(timelines()) == 1


def check_other_distributions() -> None:
    kubectl("label", "nodes", "--all", "node-role.kubernetes.io/etcd=true")
    for name, directory in RANCHER.items():
        note(name)
        directory.mkdir(parents=True)
        for own, other in (("server-ca.crt", "ca.crt"), ("client.crt", "healthcheck-client.crt"), ("client.key", "healthcheck-client.key")):
            shutil.copy(PKI / other, directory / own)
        pod = get("pod", *POD)["metadata"]["uid"]
        run("helm", "upgrade", "keelson-mirror", "charts/keelson-mirror", "-n", "kube-system", "--reuse-values",
            f"--set=distribution={name}")
        await_new_pod(pod)
    assert len(timelines()) == 1


def main() -> None:
    sandbox.enter()
    Path("charts").symlink_to(CHECKOUT / "charts")
    try:
        etcd = start_cluster()
        start_bucket()
        recipe(IN_A_POD)
        until("the first drill", lambda: "Last drill: passed" in recipe(IN_A_POD, 1))
        check_undo()
        check_other_distributions()

        note("the cluster is gone")
        await_backup("secrets", "--namespace=shop", "password")
        etcd.stop()
        recipe("Restore the whole etcd")
        assert "secret/password" in run("keelsonctl", "kube", "get", "secrets", "--namespace=shop", "-o", "name", "--snapshot=newest.db")
        note("done")
    except Exception:
        note(log_tails() + log_tails("pods/*/*/*.log"))
        raise


if __name__ == "__main__":
    main()
