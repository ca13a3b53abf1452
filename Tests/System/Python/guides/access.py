"""The guides on controlling access, and their reference pages."""

import base64
import unittest

import guide
from machine import Result
from page import Command, File

STORE_NAME = "echo 10.0.0.1 store.example.com >> /etc/hosts\n"
OPEN_TO_NETWORK = STORE_NAME + "setting KEELSON_LISTEN_KUBE_URLS=https://0.0.0.0:6443 KEELSON_KUBE_CERT_SANS=store.example.com\n"
TEAM = """
kubectl create namespace shop
kubectl create rolebinding shop-team -n shop --clusterrole edit --group shop-team
kubectl keelson user ann --group shop-team -n shop
eventually kubectl get configmap kube-root-ca.crt -n shop
"""
AUDIT_LOG = "/var/log/keelson/audit.log"


def add_colleague(test: guide.Guide) -> None:
    """Adds the machine m2, which has no member, and reaches that of m1 by its name."""
    for name in ("m1", "m2"):
        test.machine(name).must_run(STORE_NAME)
    test.machine("m2").must_run("rm -r /etc/keelson")


class AddUsersAndTeams(guide.Guide):
    page = "access/add-users-and-teams.md"
    setup = "systemctl start keelson"
    before = {"kubectl keelson user ann": "eventually kubectl get configmap/kube-root-ca.crt serviceaccount/default -n shop"}
    codes = {"can bob": 1}
    # The ID of an operation.
    varying = [r"^\d+\.[0-9a-f]{6}"]
    # The reader of a test is root.
    values = {
        '"$USER"': "root",
        "undo 231.4e07a1": "undo $(kubectl keelson history --since 15m configmaps -n shop -o json | jq -r '.items[-1].id')",
    }
    check = """
        kubectl get namespaces
        fails setpriv --reuid 1000 keelsonctl --endpoints unix:///var/lib/keelson/etcd.sock --dial-timeout 1s get /registry/ --prefix
        prints Forbidden kubectl --kubeconfig bob.kubeconfig get configmaps
        test "$(stat -c %a keelson.kubeconfig ann.kubeconfig ci.kubeconfig | sort -u)" = 600
    """

    def prepare(self) -> None:
        add_colleague(self)
        super().prepare()


class SignInWithOIDC(guide.Guide):
    page = "access/sign-in-with-oidc.md"
    setup = OPEN_TO_NETWORK + r"""
        echo 127.0.0.1 login.example.com >> /etc/hosts
        openssl req -x509 -newkey rsa:2048 -nodes -keyout /run/issuer.key -out /run/issuer.crt -subj /CN=login.example.com \
          -addext subjectAltName=DNS:login.example.com
        cat /run/issuer.crt >> /etc/ssl/certs/ca-certificates.crt
        printf '#!/bin/sh\nexec python3 %s "$@"\n' "$CHECKOUT/Tests/System/Python/guides/issuer.py" > /usr/local/bin/kubectl-oidc_login
        chmod +x /usr/local/bin/kubectl-oidc_login
        kubectl oidc-login serve > /run/issuer.log 2>&1 &
        kubectl oidc-login token other > other.token
        start_member
        kubectl create namespace shop
        eventually curl -f https://login.example.com/keys
    """
    check = "kubectl keelson usage -n shop"


class AddEtcdUsers(guide.Guide):
    page = "access/add-etcd-users.md"
    setup = "start_member"
    check = """
        unset KEELSONCTL_USER
        export KEELSONCTL_ENDPOINTS=https://127.0.0.1:2379 KEELSONCTL_CACERT=pki/ca.crt
        as() { keelsonctl --cert pki/client-$1.crt --key pki/client-$1.key "${@:2}"; }
        as kube-apiserver get /registry/namespaces/default
        fails as storefront get /storefront/theme
        kubectl get namespaces
    """

    def prepare(self) -> None:
        add_colleague(self)
        super().prepare()


class ReviewAccess(guide.Guide):
    page = "access/review-access.md"
    setup = "start_member"
    running = {"keelson ui": "127.0.0.1:2390"}
    codes = {"check-access": 1, "diff -f": 1}

    def judge(self, command: Command, result: Result) -> None:
        # The same command has findings at first, and none in the end.
        if "No findings." in (command.shown or []):
            self.assertEqual((result.code, result.output.splitlines()[0]), (0, "No findings."))
        else:
            super().judge(command, result)


class KeepAnAuditLog(guide.Guide):
    page = "access/keep-an-audit-log.md"
    setup = "start_member"
    before = {
        "create secret": TEAM,
        "responseStatus.code": f"eventually grep kube-system/secrets {AUDIT_LOG}",
    }
    codes = {"grep -c": 1}
    check = f"kubectl delete namespace shop --wait=false\ngrep RequestReceived {AUDIT_LOG}"


class ManageCertificates(guide.Guide):
    page = "access/manage-certificates.md"
    setup = STORE_NAME + """
        keelsonctl cluster bootstrap m1=10.0.0.1 --dir new --install /etc/keelson
        cp new/m1/* /etc/keelson
        chown -R keelson /etc/keelson
        setting KEELSON_KUBE_CERT_SANS=store.example.com
        start_member
        export KUBECONFIG=~/.kube/config
        kubectl create token default
        keelsonctl pki ca --common-name Company
        keelsonctl pki server store.example.com 10.0.0.1
        cp pki/ca.crt company-ca.crt
        cp pki/server.crt store.crt
        cp pki/server.key store.key
    """ + TEAM
    before = {
        "rotate-ca --finish": """
            cmp <(openssl s_client -connect 10.0.0.1:2379 2>/dev/null | openssl x509) <(openssl x509 -in new/m1/server.crt)
            kubectl --kubeconfig ann-renewed.kubeconfig get configmaps
        """,
    }
    codes = {"ann-renewed.kubeconfig get": 1}
    check = """
        cp /var/lib/keelson/kube/admin.kubeconfig ~/.kube/config
        kubectl keelson user bob -n shop --clusterrole view
        kubectl --kubeconfig bob.kubeconfig get configmaps
    """


class EncryptSecrets(guide.Guide):
    page = "access/encrypt-secrets.md"
    setup = "start_member\nkubectl create secret generic earlier --from-literal password=swordfish\narchived"
    values = {name: base64.b64encode(name.encode().ljust(32)).decode() for name in ("FIRST_KEY", "SECOND_KEY")}
    before = {"kube reencrypt": "archived", "--dry-run": 'keelsonctl compaction "$(revision)"'}
    check = """
        sed -i /key1/d /etc/keelson/encryption.yaml
        systemctl restart keelson
        kubectl get secrets earlier database
        fails prints swordfish keelsonctl get /registry/secrets/ --prefix
    """
    reloads = 0

    def write(self, file: File) -> None:
        super().write(file)
        if file.heading == "Rotate the key":
            self.reloads += 1
            self.machine().must_run(f"eventually prints ^{self.reloads}$ grep -c 'configuration is reloaded' /run/keelson.log")


class RespondToALeak(guide.Guide):
    """Each credential works until its section begins, and at neither port after it."""

    page = "access/respond-to-a-leak.md"
    setup = OPEN_TO_NETWORK + r"""
        keelsonctl pki ca
        keelsonctl pki server 127.0.0.1
        keelsonctl pki client root
        keelsonctl pki client other
        install -m 640 -g keelson pki/ca.crt pki/server.* pki/client-root.* /etc/keelson
        setting KEELSON_{LISTEN,ADVERTISE}_CLIENT_URLS=https://127.0.0.1:2379 KEELSON_CLIENT_CERT_AUTH=true \
          KEELSON_CERT_FILE=/etc/keelson/server.crt KEELSON_KEY_FILE=/etc/keelson/server.key KEELSON_TRUSTED_CA_FILE=/etc/keelson/ca.crt \
          KEELSONCTL_CERT=/etc/keelson/client-root.crt KEELSONCTL_KEY=/etc/keelson/client-root.key KEELSON_ENABLE_BOOTSTRAP_TOKEN_AUTH=true
        start_member
        export KUBECONFIG=~/.kube/config
        cat /var/lib/keelson/kube/ca.crt >> /etc/keelson/ca.crt
        keelsonctl user add root --no-password
        keelsonctl user add storefront:weak
        keelsonctl user grant-role storefront root
        keelsonctl auth enable

        # The snapshot is taken during a rotation, so that it has the keys of two CAs.
        keelsonctl kube rotate-ca
    """ + TEAM + r"""
        kubectl keelson user bob
        cp /var/lib/keelson/kube/admin.kubeconfig old.kubeconfig
        kubectl --kubeconfig ann.kubeconfig create serviceaccount backdoor
        kubectl create serviceaccount ci -n shop
        kubectl create token ci -n shop > ci.token
        kubectl create token default > signed.token
        echo abcdef.0123456789abcdef > bootstrap.token
        kubectl -n kube-system create secret generic bootstrap-token-abcdef --type bootstrap.kubernetes.io/token \
          --from-literal token-id=abcdef --from-literal token-secret=0123456789abcdef --from-literal usage-bootstrap-authentication=true
        echo '{apiVersion: v1, kind: Secret, type: kubernetes.io/service-account-token,
          metadata: {name: stored, annotations: {kubernetes.io/service-account.name: default}}}' | kubectl create -f -
        kubectl wait '--for=jsonpath={.data.token}' secret/stored

        keelsonctl snapshot save leaked.db
        grep -aoP '\{"certificate":[^{}]*"successor":.*?"token":"\w+"\}' leaked.db | head -n 1 > authority.json
        for field in certificate key token; do jq -r .$field authority.json > leaked.$field; done
        openssl req -x509 -nodes -newkey rsa:2048 -keyout forged.key -out forged.crt -subj /CN=root/O=system:masters \
          -CA leaked.certificate -CAkey leaked.key -addext basicConstraints=CA:FALSE
        keelsonctl kube decode --snapshot leaked.db /registry/secrets/default/stored | sed -n 's/^  token: //p' | base64 -d > stored.token

        # The clients skip the server's certificate, so that only their own credentials decide.
        api() { curl -fsk https://127.0.0.1:6443/api "$@"; }
        token() { api -H "Authorization: Bearer $(cat "$1.token")"; }
        kubeconfig() { kubectl --insecure-skip-tls-verify --kubeconfig "$1.kubeconfig" get --raw /api; }
        etcd_user() { keelsonctl get key --cert pki/client-other.crt --key pki/client-other.key --user "storefront:$1"; }
        in_backup=(
          'token '{leaked,stored,signed,bootstrap} 'kubeconfig '{bob,old} {api,'keelsonctl get key'}' --cert forged.crt --key forged.key'
          'etcd_user weak')
    """
    before = {
        "revoke ann": "kubeconfig ann",
        "delete serviceaccount": "fails kubeconfig ann\nkubeconfig ann-new\ntoken ci",
        "type=bootstrap": 'fails token ci\nfor attempt in "${in_backup[@]}"; do echo "$attempt"; $attempt; done',
    }
    varying = [r"(?<=Z) +\d+"]
    check = """
        for attempt in "${in_backup[@]}"; do echo "$attempt"; fails $attempt; done
        etcd_user "$(cat storefront.password)"
        kubectl create token ci -n shop > ci.token
        token ci
    """


class Permissions(guide.Guide):
    page = "reference/permissions.md"
    setup = """
        install -d -o keelson /var/backups/keelson
        openssl rand -base64 32 | install -m 640 -g keelson /dev/stdin /etc/keelson/backup.key
        setting KEELSON_BACKUP_TARGET=file:///var/backups/keelson KEELSON_BACKUP_KEY_FILE=/etc/keelson/backup.key
        export KEELSONCTL_ENDPOINTS=unix:///var/lib/keelson/etcd.sock
        start_member
    """ + TEAM + "kubectl --kubeconfig ann.kubeconfig create configmap settings"
    before = {"rolebinding shop-history": "prints forbidden kubectl keelson history configmap/settings --kubeconfig ann.kubeconfig"}
    check = """
        kubectl create configmap release --dry-run=client -o yaml > release.yaml
        export KUBECONFIG=ann.kubeconfig
        kubectl keelson apply -f release.yaml --applyset shop --wait
        kubectl keelson usage -n shop
        for command in status 'usage -A' 'undo --since 1m -n default' 'recover cm/settings' 'user bob' check-access; do
          prints forbidden kubectl keelson $command
        done

        eventually kubectl --kubeconfig .kube/config get clusterrole keelson:backup-viewer
        kubectl --kubeconfig .kube/config create clusterrolebinding viewer --clusterrole keelson:backup-viewer --user ann
        prints leader kubectl keelson status
        kubectl keelson usage -A
    """


class Authentication(guide.Guide):
    page = "reference/authentication.md"
    setup = OPEN_TO_NETWORK + "start_member"
    before = {"get csr carol": "kubectl wait csr/carol '--for=jsonpath={.status.certificate}'"}
    check = """
        api() { curl -fs --cacert /var/lib/keelson/kube/ca.crt "https://store.example.com:6443$1" "${@:2}"; }
        api /api --cert carol.crt --key carol.key
        api /openid/v1/jwks
        fails api /api
    """


class AuditEvents(guide.Guide):
    page = "reference/audit-events.md"
    setup = f"""
        install -d -o keelson /var/log/keelson
        echo '{{apiVersion: audit.k8s.io/v1, kind: Policy, omitStages: [RequestReceived],
          rules: [{{level: Metadata}}]}}' > /etc/keelson/policy
        setting KEELSON_AUDIT_POLICY_FILE=/etc/keelson/policy KEELSON_AUDIT_LOG_PATH={AUDIT_LOG}
        start_member
        kubectl create configmap settings --dry-run=client -o yaml > settings.yaml
    """
    before = {
        '"settings"': f"eventually grep keelson.dev/v1/apply {AUDIT_LOG}",
        "startswith": f"eventually grep etcdserverpb.KV {AUDIT_LOG}",
    }


if __name__ == "__main__":
    unittest.main()
