"""A member with static users, and helpers for roles."""

import itertools
import json
import re
import time

from harness import PROGRAMS, RBAC, Client, Member, must_run, named, run, until

GROUP = "rbac.authorization.k8s.io"
NUMBERS = itertools.count()


def rule(verbs, resources, group="", names=""):
    return {"verbs": verbs.split(), "resources": resources.split(), "apiGroups": [group], "resourceNames": names.split()}


def subject(text):
    """Parses NAME, group/NAME or sa/NAMESPACE/NAME."""
    match text.split("/"):
        case ["sa", namespace, name]:
            return {"kind": "ServiceAccount", "namespace": namespace, "name": name}
        case ["group", name]:
            return {"kind": "Group", "name": name}
    return {"kind": "User", "name": text}


def binding(name, role, *subjects, kind="ClusterRole"):
    return named(name, roleRef={"apiGroup": GROUP, "kind": kind, "name": role}, subjects=[subject(each) for each in subjects])


def rbac(plural, namespace=""):
    return f"{RBAC}/namespaces/{namespace}/{plural}" if namespace else f"{RBAC}/cluster{plural}"


def core(plural, namespace="default"):
    return f"/api/v1/namespaces/{namespace}/{plural}"


def manifest(kind, body):
    return {"apiVersion": f"{GROUP}/v1" if "Role" in kind else "v1", "kind": kind, **body}


class Cluster(Member):
    """`users` maps names to groups. A user's token is the name."""

    def __init__(self, case, *flags, users=None):
        tokens = case.folder / "tokens"
        tokens.write_text(
            "".join(f'{name},{name},1,"{",".join(groups or ["people"])}"\n' for name, groups in (users or {"ann": []}).items())
        )
        super().__init__(case, f"--token-auth-file={tokens}", "--bcrypt-cost=4", "--unsafe-no-fsync", *flags)
        self.environment = {"KEELSONCTL_ENDPOINTS": self.endpoint, "KEELSONCTL_COMMAND_TIMEOUT": "60s", "KEELSONCTL_DIAL_TIMEOUT": "60s"}
        self.start()

    def client(self, token):
        return Client(self.port, token)

    def attempt(self, *words):
        return run(PROGRAMS / "keelsonctl", *words, environment=self.environment)

    def ctl(self, *words):
        return must_run(PROGRAMS / "keelsonctl", *words, environment=self.environment)

    def report(self, *words):
        result = self.attempt("kube", *words, "-o", "json")
        assert result.stdout, result.stderr
        return json.loads(result.stdout)

    def enable_etcd_authentication(self):
        self.ctl("user", "add", "root:secret")
        self.ctl("auth", "enable")
        self.environment["KEELSONCTL_USER"] = "root:secret"

    def grant(self, holder, *rules, namespace="", name=""):
        name = name or f"grant-{next(NUMBERS)}"
        self.create(rbac("roles", namespace), named(name, rules=rules))
        self.create(rbac("rolebindings", namespace), binding(name, name, holder, kind="Role" if namespace else "ClusterRole"))

    def write(self, *objects):
        path = self.case.folder / f"file-{next(NUMBERS)}.yaml"
        path.write_text("\n---\n".join(["# Manifests", *map(json.dumps, objects)]))
        return path

    def config_of(self, token, namespace=""):
        return write_kubeconfig(self.case.folder, f"https://127.0.0.1:{self.port}", self.data / "kube/ca.crt", token, namespace)


def write_kubeconfig(folder, server, ca, token, namespace=""):
    path = folder / f"{next(NUMBERS)}.kubeconfig"
    path.write_text(
        json.dumps(
            {
                "apiVersion": "v1",
                "kind": "Config",
                "current-context": "c",
                "users": [{"name": "u", "user": {"token": token}}],
                "contexts": [{"name": "c", "context": {"cluster": "c", "user": "u", "namespace": namespace}}],
                "clusters": [{"name": "c", "cluster": {"server": server, "certificate-authority": str(ca)}}],
            }
        )
    )
    return path


def archive_and_compact(members, *login):
    """Compacts the whole history, once the backups have it."""
    def control(*words):
        return must_run(PROGRAMS / "keelsonctl", "--endpoints", members[0].endpoint, "--command-timeout=60s", *login, *words)

    def archived(member):
        found = re.search(r"\nkeelson_archive_restorable_revision (\S+)", member.etcd("/metrics").content)
        return float(found[1]) if found else 0

    revision = json.loads(control("put", "k", "v", "-w", "json"))["header"]["revision"]
    until(lambda: max(map(archived, members)) >= revision, "the upload")
    control("compaction", "--physical", str(revision))


def next_second():
    """Waits until earlier and later writes have different times in the history, and returns the Unix time of the later ones."""
    second = int(time.time() + 0.5) + 1
    time.sleep(second + 0.05 - time.time())
    return second


def rfc3339(seconds):
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(seconds))


def audit_flags(folder):
    policy = folder / "policy.json"
    policy.write_text(json.dumps({"apiVersion": "audit.k8s.io/v1", "kind": "Policy", "rules": [{"level": "Metadata"}]}))
    return f"--audit-policy-file={policy}", f"--audit-log-path={folder}/audit.log"
