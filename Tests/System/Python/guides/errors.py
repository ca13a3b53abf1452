"""Makes the slips behind the messages of docs/troubleshooting.md, so that a search for each message keeps finding its remedy."""

import re
import tempfile
import unittest
from pathlib import Path

from machine import CHECKOUT, Machine, prepare

OTHER_PORTS = "--listen-client-urls http://127.0.0.1:12379 --listen-peer-urls http://127.0.0.1:12380"
AS_ANN = "--kubeconfig ann.kubeconfig"
WITHOUT_ROOT = "setpriv --reuid 1000 --regid 1000 --clear-groups"
APPLY = "kubectl keelson apply -n shop"
RESTORE = "keelsonctl backup restore --data-dir restored"


def config_map(name: str, fields: str = "") -> str:
    return f"echo '{{apiVersion: v1, kind: ConfigMap, metadata: {{name: {name}}}{fields}}}'"


# The steps run in order on one machine. A step with a message must fail with it, and the others must succeed.
STEPS = [
    ("cannot connect to 127.0.0.1:2379: connection refused", "keelsonctl get key --dial-timeout 200ms"),
    ("Unable to locate package", "apt-get install --simulate keelson_0.5.0-1_amd64.deb"),
    ("no such file or directory", "kubectl keelson validate -f absent.yaml"),
    ("No such file or directory", "keelson open absent.db"),
    ("permission denied", f"install -m 600 /dev/null private.yaml\n{WITHOUT_ROOT} keelsonctl kube validate -f private.yaml"),
    ("mapping values are not allowed", "printf 'a: b\\n  c: d\\n' | kubectl keelson validate -f -"),
    ("did not find expected", "echo 'a: [b' | kubectl keelson validate -f -"),
    ("found unexpected end of stream", "echo 'a: \"b' | kubectl keelson validate -f -"),
    ("a map cannot be a name in a map", "echo 'name: {{ .Values.name }}' | kubectl keelson validate -f -"),
    ("did you specify the right host or port?", "kubectl get pods"),
    ("it is not a snapshot of etcd or Keelson", "echo 'a: b' > other.yaml\nkeelson open other.yaml"),
    ("cannot use the TLS files", "keelsonctl --endpoints https://127.0.0.1:2379 --cert other.yaml --key other.yaml get key"),
    ("there is no current-context", "kubectl keelson status --kubeconfig other.yaml"),
    ("has no backups", "keelsonctl backup verify --backup-target file:///mnt"),
    ("cannot be resolved", "keelsonctl get key --endpoints m9:2379 --dial-timeout 1s"),
    ("cannot be reached", "AWS_ACCESS_KEY_ID=a AWS_SECRET_ACCESS_KEY=b "
                          "keelsonctl backup list --backup-target 's3://backups/a?endpoint=http://127.0.0.1:9000'"),
    ("belongs to no flag", "KEELSON_LOG_LEVL=debug timeout 2 keelson --data-dir misspelt"),
    ("has no authentication, so every client", f"keelson --data-dir open {OTHER_PORTS} --listen-kube-urls https://127.0.0.1:16443"),
    ("is a flag of kube-apiserver", "keelson --etcd-servers http://127.0.0.1:2379"),
    ("", "etcd --data-dir etcd 2> etcd.log &\necho $! > etcd.pid\neventually etcdctl put key value"),
    ("Keelson cannot join an etcd cluster",
     "keelson --data-dir beside --initial-cluster default=http://127.0.0.1:12380,etcd=http://127.0.0.1:2380"),
    ("", "kill $(cat etcd.pid)\neventually flock --nonblock etcd/member/snap/db true"),
    ("", "keelson --data-dir etcd 2> moved.log &\neventually grep 'ready to serve' moved.log\nkill $!\nwait $!"),
    ("failed to open database", "timeout 20 etcd --data-dir etcd"),
    ("", "start_member\nkubectl create namespace shop\nkubectl keelson user ann --group team -n shop --clusterrole edit"),
    ("damaged:", "keelsonctl snapshot save whole.db\nhead -c 9000 whole.db > part.db\nkeelsonctl snapshot restore part.db"),
    ("", "prints '^Hint: .*member list' keelsonctl member remove 1234"),
    ("it does not exist; check the path", "keelsonctl backup list --backup-target file:///tmp --backup-key-file absent.key"),
    ("", "mkdir -p top/inner\nprints 'add -R' kubectl keelson apply -f top"),
    ("address already in use", "keelson --data-dir second --listen-client-urls http://127.0.0.1:2381"),
    ("is in use by another process", f"keelson --data-dir /var/lib/keelson {OTHER_PORTS}"),
    ("admin.kubeconfig: permission denied", f"{WITHOUT_ROOT} kubectl --kubeconfig /var/lib/keelson/kube/admin.kubeconfig get pods"),
    ("Cannot read the member's settings", f"{WITHOUT_ROOT} keelsonctl backup verify"),
    ("x509: certificate is valid for", "kubectl --tls-server-name store.example.com get pods"),
    ("the certificate is for another name", "kubectl keelson status --tls-server-name store.example.com"),
    ("the connection is closed", "keelsonctl --endpoints 127.0.0.1:6443 --dial-timeout 2s get key"),
    ("", "mkdir /run/read-only\nmount -t tmpfs -o ro tmpfs /run/read-only"),
    ("Read-only file system", f"keelson --data-dir second {OTHER_PORTS} --log-outputs /run/read-only/log"),
    ("", "prints ReadWritePaths keelson --data-dir second --log-outputs /run/read-only/log\n"
         f"prints ReadWritePaths keelson --data-dir /run/read-only/data {OTHER_PORTS}"),
    ("the file system is read-only", "keelsonctl backup create --allow-unencrypted-backups --backup-target file:///run/read-only"),
    ("", "keelsonctl cluster bootstrap other=127.0.0.1,12379,12380,16443 --dir other"),
    ("x509: certificate signed by unknown authority", "kubectl --certificate-authority other/client/ca.crt get pods"),
    ("it does not speak TLS there", "keelsonctl --endpoints https://127.0.0.1:2381 --dial-timeout 2s get key"),
    ("its certificate is not trusted", "keelsonctl --endpoints https://127.0.0.1:6443 --dial-timeout 2s get key"),
    ("", "other/other/start 2> other.log &\neventually grep 'ready to serve' other.log"),
    ("the server wants a client certificate",
     "keelsonctl --endpoints https://127.0.0.1:12379 --cacert other/client/ca.crt --dial-timeout 2s get key"),
    ("cannot read the TLS file", f"{WITHOUT_ROOT} keelsonctl --cacert other/client/ca.crt --cert other/client/root.crt "
                                 "--key other/client/root.key --endpoints https://127.0.0.1:12379 get key"),
    ("flags cannot be placed before plugin name", f"kubectl {AS_ANN} keelson status"),
    ("does not work through the Kubernetes API", "kubectl keelson rotate-ca"),

    ("cannot list resource", f"kubectl {AS_ANN} get secrets -n default"),
    ("is forbidden: User", f"kubectl keelson user eve {AS_ANN}"),
    ('cannot read resource "history"', f"kubectl keelson history --since 1h -n default {AS_ANN}"),
    ("it needs the verb recover", f"kubectl keelson recover configmap/gone --yes {AS_ANN}"),
    ("", "for name in Ann team ann.kubeconfig; do fails keelsonctl kube revoke $name; done"),
    ("You must be logged in to the server", f"keelsonctl kube revoke ann\nkubectl {AS_ANN} get pods"),

    ("", f"mkdir -p app/more\n{config_map('a', ', immutable: true')} > app/a.yaml\n{config_map('b')} > app/more/b.yaml\n"
         f"{APPLY} -R -f app --applyset app"),
    ("", f"{config_map('c', ', data: {k: v}')} > c.yaml\n{APPLY} -f c.yaml --applyset c\n"
         """kubectl patch configmap c -n shop -p '{"data": {"added": "x"}}'\n"""
         f"prints 'removes data.added' {APPLY} -f c.yaml --applyset c --remove-drift"),
    ("it occurs more than once in the input", f"{APPLY} -R -f app -f app/a.yaml --applyset app"),
    ("there is no namespace", "kubectl keelson apply -n absent -f app/a.yaml --applyset app"),
    ("has no apply set", "kubectl keelson rollback ap -n shop --yes"),
    ("", "prints app kubectl keelson applyset list -A"),
    ("--prune needs --selector or --applyset", f"{APPLY} -f app --prune"),
    ("subfolders with manifests were not read", f"{APPLY} -f app --applyset app --prune"),
    ("the file is empty", f": > app/more/b.yaml\n{APPLY} -R -f app --applyset app --prune"),
    ("field is immutable", f"{config_map('a', ', immutable: true, data: {k: v}')} | {APPLY} -f - --applyset app"),
    ("it is part of the apply set", f"{APPLY} -f app/a.yaml --applyset another"),
    ("and no CustomResourceDefinition for the group",
     "echo '{apiVersion: example.com/v1, kind: Foo, metadata: {name: a}}' | kubectl keelson validate -f -"),

    ("", "kubectl create quota storage -n shop --hard keelson.dev/storage=20Ki\nhead -c 30000 /dev/zero > large"),
    ("quantities must match the regular expression", "kubectl create quota wrong -n shop --hard keelson.dev/storage=100MB"),
    ("of its storage budget", "kubectl create configmap large -n shop --from-file large"),
    ("request is too large", "head -c 1900000 /dev/zero | tr '\\0' x | keelsonctl put large"),
    ("history does not reach back that far", "kubectl keelson get configmaps --at 3h"),
    ("has no change by people or their tools that matches", "kubectl keelson undo --since 1h --author nobody --yes"),
    ("--backup-target is needed", "keelsonctl backup list --endpoints 127.0.0.1:1 --dial-timeout 100ms --command-timeout 100ms"),
    ("the server doesn't have a resource type \"backups\"", "kubectl get backups"),

    ("", "start_s3"),
    ("does not exist", "AWS_ACCESS_KEY_ID=keelson AWS_SECRET_ACCESS_KEY=keelson-secret "
                       "keelsonctl backup list --backup-target 's3://absent/a?endpoint=http://127.0.0.1:9000'"),
    # A target that has never worked is not healthy, and is a problem long before its minute of grace has passed.
    ("need a key, because they hold all Secrets", "setting KEELSON_BACKUP_TARGET=file:///run/read-only\nsystemctl restart keelson"),
    ("", "setting KEELSON_ALLOW_UNENCRYPTED_BACKUPS=true\nsystemctl restart keelson\n"
         "eventually prints 'uploads fail' keelsonctl status\nfails keelsonctl status\nstarted=$SECONDS\n"
         "eventually prints 'changes are not backed up' keelsonctl status\n[ $((SECONDS - started)) -lt 45 ]"),
    ("", "grep ReadWritePaths /run/keelson.log"),
    # The service can continue what root has started in its target.
    ("", "install -d -o keelson /mnt/first\nkeelsonctl backup create --allow-unencrypted-backups --backup-target file:///mnt/first\n"
         "[ -z \"$(find /mnt/first -user root)\" ]"),
    ("", "install -d -o keelson /mnt/backups\nopenssl rand -base64 32 > wrong.key\n(umask 77; openssl rand -base64 32 > /etc/keelson/key)\n"
         "setting KEELSON_BACKUP_TARGET=file:///mnt/backups KEELSON_BACKUP_KEY_FILE=/etc/keelson/key"),
    ("permission denied; give the process's user access", "systemctl restart keelson"),
    ("", "chgrp keelson /etc/keelson/key\nchmod g+r /etc/keelson/key\nsystemctl start keelson\narchived\nsystemctl stop keelson"),
    ("member is not empty", "keelsonctl backup restore --data-dir /var/lib/keelson"),
    ("no key file is given", f"KEELSONCTL_MEMBER_SETTINGS= {RESTORE} --backup-target file:///mnt/backups"),
    ("has the wrong key", f"{RESTORE} --backup-key-file wrong.key"),
    ("is before the first backup", f"{RESTORE} --at 3h"),
    ("is after the last archived change", f"{RESTORE} --at 0s"),
    ("", "prints 'does not use default.etcd' keelsonctl backup restore"),
    ("", "rm -r /var/lib/keelson/member\nkeelsonctl backup restore --data-dir /var/lib/keelson\nsystemctl start keelson\narchived"),
    ("there are several timelines", RESTORE),
    ("", f"fails prints 'by mistake' {RESTORE}"),
    ("required revision has been compacted", "keelsonctl get key --rev 1"),

    ("has backups with newer writes", "systemctl stop keelson\nrm -r /var/lib/keelson/member\nsystemctl start keelson"),
    ("", "setting KEELSON_NEW_STORE=true\nstart_member\n"
         "eventually prints 'started by mistake' keelsonctl backup list\neventually sh -c 'ls /mnt/backups/*/marks/new-store'"),
    ("that was started by mistake", RESTORE),
    # After a second empty start, the warning still names the timeline with the data, also in a restore.
    ("", "timelines() { keelsonctl backup list | sed -n 's/^Timeline //p'; }\nwith_data=$(timelines | sed -n 2p)\n"
         "systemctl stop keelson\nrm -r /var/lib/keelson/member /mnt/backups/*/marks/new-store\nstart_member\n"
         "has_four() { [ $(timelines | wc -l) = 4 ]; }\neventually has_four\n"
         f'prints "revision than $with_data" {RESTORE} --timeline $(timelines | tail -n 1)'),

    ("root user does not exist", "keelsonctl auth enable"),
    ("", "keelsonctl user add root:secret\nkeelsonctl auth enable"),
    ("user name is empty", "keelsonctl get key"),
    ("etcdserver: permission denied", "keelsonctl --user root:secret user add bob:secret\nkeelsonctl --user bob:secret get key"),
    ("", "systemctl stop keelson\nrm -r /var/lib/keelson/*\necho KEELSON_QUOTA_BACKEND_BYTES=20000 > /etc/keelson/keelson.env\n"
         "systemctl start keelson"),
    ("database space exceeded", "keelsonctl put large < large"),
]
# These need a cluster with a member that is down, or a cgroup. The tests of membership changes and of memory limits expect them.
ELSEWHERE = {"etcdserver: unhealthy cluster", "the request needs more than the … MiB of memory"}


class Errors(unittest.TestCase):
    def test_every_message_of_the_page_has_a_slip(self):
        page = (CHECKOUT / "docs/troubleshooting.md").read_text().partition("\n## Problems that")[0]
        cells = "".join(re.findall(r"(?m)^\| (`.*?`) \|", page))
        self.assertEqual(set(re.findall(r"`([^`]+)`", cells)), {message for message, _ in STEPS if message} | ELSEWHERE)

    def test_slips(self):
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        prepare(folder)
        machine = Machine("m1", folder, None)
        self.addCleanup(machine.close)

        for message, script in STEPS:
            if not message:
                machine.must_run(script)
                continue

            with self.subTest(message):
                result = machine.run(script)
                self.assertIn(message, result.output)
                self.assertGreater(result.code, 0)


if __name__ == "__main__":
    unittest.main()
