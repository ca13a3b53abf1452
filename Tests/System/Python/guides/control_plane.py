"""The guides on backing a control plane, with a real kubeadm, etcd and kube-apiserver."""

import unittest

import guide

KUBEADM = '. "$CHECKOUT/Tests/System/Python/guides/kubeadm.sh"\n'
CREDENTIALS = {"YOUR-KEY-ID": "keelson", "YOUR-SECRET-KEY": "keelson-secret"}
ENDPOINT = "endpoint=http://10.0.0.1:9000"
# The revisions and the sizes in the table of an object's history.
HISTORY_COLUMNS = r"^\d+(?= +[-\d])|(?<=Z) +\d+(?= +(root|<unknown>))"


class RunUnderKubeAPIServer(guide.Guide):
    page = "control-plane/run-under-kube-apiserver.md"
    setup = KUBEADM + "start_s3"
    before = {
        "enable --now": "setting KEELSON_BACKUP_UPLOAD_INTERVAL=100ms",
        "keelsonctl status": "archived\neventually prints passed keelsonctl backup list",
        "kubectl delete": "existed=$(revision)",
    }
    values = {
        **CREDENTIALS, "region=eu-west-1": f"region=eu-west-1&{ENDPOINT}", "sudo kubeadm init": "kubeadm_init",
        "--revision 207": "--revision $existed"}
    varying = [HISTORY_COLUMNS, r"(?<=leader) .*"]
    check = """
        cmp new/client/root.crt /etc/kubernetes/pki/apiserver-etcd-client.crt
        pkill -KILL -x kube-apiserver
        eventually kubectl create configmap renewed -n shop"""


class HoldVolumes(guide.Guide):
    page = "control-plane/hold-volumes.md"
    setup = """
        start_member
        size='{storage: 1Gi}' modes='accessModes: [ReadWriteOnce]'
        uid=$(kubectl create -o 'jsonpath={.metadata.uid}' -f - <<<"---
          {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: orders}, spec: {$modes, resources: {requests: $size}}}")
        kubectl create -f - <<<"---
          {apiVersion: v1, kind: PersistentVolume, metadata: {name: orders-disk}, spec: {$modes, capacity: $size, hostPath: {path: /d},
           persistentVolumeReclaimPolicy: Delete, claimRef: {namespace: default, name: orders, uid: '$uid'}}}\""""
    before = {"keelson status": "eventually prints HELD kubectl keelson status"}
    elsewhere = {"Behind a kube-apiserver": "volumes/erasing.py"}


class MoveAStoppedEtcd(guide.Guide):
    page = "control-plane/move-an-etcd-service.md"
    setup = """
        printf '%s\\n' ETCD_NAME=m1 ETCD_DATA_DIR=/var/lib/etcd ETCD_{LISTEN,ADVERTISE}_CLIENT_URLS=http://127.0.0.1:2379 \\
          ETCD_{LISTEN,INITIAL_ADVERTISE}_PEER_URLS=http://10.0.0.1:2380 > /etc/default/etcd
        start_etcd() {
          env $(cat /etc/default/etcd) etcd >> /run/etcd.log 2>&1 &
          etcd_process=$!
          eventually etcdctl endpoint health
        }
        stop_etcd() { kill $etcd_process; wait $etcd_process || true; }
        start_etcd
        etcdctl put before-move 1"""
    before = {"snapshot save": "eventually keelsonctl put after-move 2"}
    values = {
        "sudo systemctl disable --now etcd": "stop_etcd", "sudo systemctl mask etcd": "", "sudo systemctl unmask etcd": "",
        "sudo systemctl enable --now etcd": "start_etcd", "-R etcd:": "-R root:"}
    elsewhere = {"Move a running etcd": "MoveARunningEtcd"}
    check = """
        [ "$(etcdctl get --prefix '' --print-value-only | xargs)" = '2 1' ]
        [ ! -e /var/lib/keelson/member ]"""


class MoveARunningEtcd(guide.Guide):
    page = "control-plane/move-an-etcd-service.md"
    setup = """
        ip address add 10.0.0.9/24 dev eth0
        etcd --data-dir /run/etcd --listen-client-urls http://10.0.0.9:2379 --advertise-client-urls http://10.0.0.9:2379 \\
          --listen-peer-urls http://10.0.0.9:2380 > /run/etcd.log 2>&1 &
        eventually keelsonctl --endpoints 10.0.0.9:2379 put before-snapshot 1
        keelsonctl --endpoints 10.0.0.9:2379 put another 0"""
    before = {"migrate-from": "keelsonctl --endpoints 10.0.0.9:2379 put after-snapshot 2"}
    varying = [r"\d+ records"]
    elsewhere = dict.fromkeys(["Move a stopped etcd", "Move back to etcd"], "MoveAStoppedEtcd")
    check = "[ \"$(keelsonctl get --prefix '' --print-value-only | xargs)\" = '2 0 1' ]"


class RescueADeadEtcd(guide.Guide):
    page = "control-plane/rescue-a-dead-etcd.md"
    setup = KUBEADM + """
        start_kubeadm_cluster
        kubectl create configmap prices -n shop

        # A log that ends with a sector may have lost further ones.
        is_stopped_within_sector() {
          pkill -CONT -x etcd; sleep 0.2; pkill -STOP -x etcd; sleep 0.2
          python3 -c 'import sys; sys.exit(not 0 < len(sys.stdin.buffer.read().rstrip(bytes(1))) % 512 < 480)' \\
            < /var/lib/etcd/member/wal/*.wal
        }
        eventually is_stopped_within_sector
        truncate --size 8192 /var/lib/etcd/member/snap/db
        mv /etc/kubernetes/manifests/etcd.yaml /run/etcd.yaml
        pkill -KILL -x etcd
        eventually fails pgrep -x etcd"""
    before = {"manifests-stopped": "mv /run/etcd.yaml /etc/kubernetes/manifests"}
    values = {"# Wait until": "pkill -KILL -x kube-apiserver; eventually fails pgrep -x 'etcd|kube-apiserver' #"}
    varying = [r"\d+ keys"]
    check = "eventually kubectl get configmap prices -n shop"


class ReplaceKubeAPIServer(guide.Guide):
    page = "control-plane/replace-kube-apiserver.md"
    setup = KUBEADM + "start_kubeadm_cluster\ntoken=$(kubectl create serviceaccount robot >&2; kubectl create token robot)"
    varying = [r"\d+ objects", r"apiserver-[a-z0-9]{26}"]
    elsewhere = dict.fromkeys(
        ["Start a member", "Start the controller manager and the scheduler", "Join a node", "Run a pod", "Add Services and DNS"],
        "node/joining.py")
    check = """
        kubectl get namespace shop
        prints robot kubectl auth whoami --kubeconfig /dev/null --token "$token" \\
          --server https://10.0.0.1:6443 --certificate-authority pki/ca.crt"""


class RunBesideEtcd(guide.Guide):
    """backups/mirror_guide.py adds a kube-apiserver, encryption and interruptions."""

    page = "control-plane/run-beside-etcd.md"
    setup = KUBEADM + """
        start_s3
        start_local_etcd

        # Starts the unit's command with its settings.
        start_mirror() {
          local unit=$CHECKOUT/deploy/systemd/keelson-etcd-mirror.service
          sed -n 's|^LoadCredential=\\(.*\\):\\(.*\\)|\\2 /run/\\1|p' "$unit" | xargs -L 1 cp
          env $(sed -n '/^Environment=/ { s///; s|%d|/run|g; p; }' "$unit") $(cat /etc/keelson/mirror.env) \\
            KEELSON_BACKUP_UPLOAD_INTERVAL=100ms $(sed -n 's/^ExecStart=//p' "$unit") > /run/mirror.log 2>&1 &
          eventually curl -sf 'http://127.0.0.1:2481/readyz?include=mirror'
        }
        is_backed_up() { keelsonctl kube get "$1" -n shop --backup-target "$KEELSON_BACKUP_TARGET"; }"""
    before = {
        "backup list": """
            kubectl create namespace shop --dry-run=client -o yaml | keelsonctl kube apply -f -
            kubectl create secret generic password --from-literal a=b --dry-run=client -o yaml | keelsonctl kube apply -f - -n shop
            kubectl create configmap prices --dry-run=client -o yaml | keelsonctl kube apply -f - -n shop
            eventually is_backed_up configmap/prices
            eventually prints passed keelsonctl backup list""",
        # The deletions are those of the namespace controller.
        "kube history": """
            moment=$(date -u +%FT%T.%3NZ)
            keelsonctl kube delete namespace shop
            for key in secrets/shop/password configmaps/shop/prices namespaces/shop; do keelsonctl del /registry/$key; done
            eventually fails is_backed_up namespace/shop""",
        "newest.db": "cp /etc/keelson/mirror.key ~",
    }
    values = {
        **CREDENTIALS, "s3://backups/prod": f"s3://backups/prod?{ENDPOINT}", "2027-01-04T16:25:18.5Z": "$moment",
        "systemctl enable --now keelson-etcd-mirror": "start_mirror"}
    varying = [HISTORY_COLUMNS, r"(?<=lag_seconds ).*"]
    elsewhere = {"Start the mirror in a pod": "node/mirror.py"}


class TestControllers(guide.Guide):
    page = "control-plane/test-controllers.md"
    running = {"--secure-port 16443": ""}
    before = {"create namespace": "eventually k get namespace default"}
    codes = {"AlwaysDeny": 2}


class DifferencesFromEtcd(guide.Guide):
    page = "reference/differences-from-etcd.md"
    setup = "sed -i /KEELSON_LISTEN_KUBE_URLS/d /etc/keelson/keelson.env\nsystemctl start keelson"


class DifferencesFromKubeAPIServer(guide.Guide):
    page = "reference/differences-from-kube-apiserver.md"
    setup = "start_member"
    check = "kubectl get secrets"


if __name__ == "__main__":
    unittest.main()
