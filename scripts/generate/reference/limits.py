"""The reference of all limits, from the public constants in the files `…Limits.swift`, and their comments."""
import math
import re

from generator import ROOT

from reference.markdown import origin, prose, table

# The sections, in the order of a request's way through a member.
TITLES = {
    "TransportLimits": "Connections", "MemoryLimits": "The memory of requests",
    "ProtocolLimits": "Messages of the etcd API", "EtcdLimits": "The etcd API",
    "IdentityLimits": "Users of the etcd API", "BatchLimits": "Batches", "KubernetesLimits": "The Kubernetes API",
    "ObjectLimits": "Webhooks and audit events", "WorkLimits": "The work of a request", "ExpressionLimits": "CEL expressions",
    "CRDLimits": "CRDs", "ProxyLimits": "Proxied requests", "ApplyLimits": "Atomic applies", "RecoveryLimits": "Undo and recovery",
    "OperationLimits": "Operations in the history", "AuthorLimits": "Authors behind a kube-apiserver",
    "RescueLimits": "The rescue of an etcd",
    "ReviewLimits": "The access review", "EncryptionLimits": "Encryption at rest", "MemberLimits": "The member",
    "ReplicaLimits": "The write path and storage budgets", "StoreLimits": "The store", "RaftLimits": "Raft", "LogLimits": "The Raft log",
    "PeerLimits": "Peers", "SnapshotLimits": "Snapshot files", "ArchiveLimits": "Backups"}
CONSTANT = re.compile(r"(?m)((?:^ *///.*\n)*)^ *public static let (\w+)(?:: \w+)? = ([0-9_* ]+)$")


def page() -> list[str]:
    blocks = [
        "# All limits",
        "Every queue, buffer and request has a bound. [Limits](limits.md) has the few that users meet, and what to do about them.\n"
        + origin("the constants in the files `…Limits.swift`"),
    ]
    sources = {}
    for file in sorted(ROOT.glob("Sources/**/*Limits.swift")):
        text = file.read_text(encoding="utf-8")
        if declaration := re.search(r"public enum (\w+Limits)", text):
            sources[declaration[1]] = text
    if unknown := sources.keys() ^ TITLES.keys():
        raise SystemExit(f"the titles in {__file__} do not fit these types: {', '.join(sorted(unknown))}")

    for name, title in TITLES.items():
        rows = [row(constant) for constant in CONSTANT.finditer(sources[name])]
        blocks += [f"## {title}", table(["constant", "value", "meaning"], rows)]
    return blocks


def row(constant: re.Match[str]) -> list[str]:
    name = constant[2]
    comment = " ".join(line.strip().removeprefix("/// ") for line in constant[1].splitlines())
    if not comment:
        raise SystemExit(f"the limit {name} has no comment")
    return [f"`{name}`", with_unit(name, math.prod(int(factor) for factor in constant[3].split("*"))), prose(comment)]


def with_unit(name: str, value: int) -> str:
    if "bytes" in name.lower():
        for unit, size in (("GiB", 1 << 30), ("MiB", 1 << 20), ("KiB", 1 << 10)):
            if value >= size and value * 2 % size == 0:
                return f"{value / size:g} {unit}"
        return f"{value:,} bytes"

    if "Milliseconds" in name:
        return f"{value:,} ms"
    return f"{value:,} s" if "Seconds" in name else f"{value:,}"
