"""Renders the mirror's chart without a cluster. `node/mirror.py` installs it."""

import json
import unittest
from pathlib import Path
from typing import Any

import yaml
from harness import PEERS, PROGRAMS, Case, must_run, run

CHART = Path(__file__).parents[4] / "charts/keelson-mirror"
TEMPLATE = [PEERS / "kubernetes/bin/helm", "template", "keelson-mirror", CHART, "--namespace=kube-system", "--kubeconfig=/dev/null"]
TARGET = "--set=backup.target=s3://backups/prod,backup.allowUnencrypted=true"


def render(*flags: str) -> dict[str, Any]:
    return {item["kind"]: item for item in yaml.safe_load_all(must_run(*TEMPLATE, TARGET, *flags)) if item}


class MirrorChart(Case):
    def test_certificates_of_each_distribution(self) -> None:
        for flags, directory, key in (
            ([], "/etc/kubernetes/pki/etcd", "healthcheck-client.key"),
            (["--set=distribution=k3s"], "/var/lib/rancher/k3s/server/tls/etcd", "client.key"),
            (["--set=distribution=rke2", "--set=source.certificates.key=own.key"], "/var/lib/rancher/rke2/server/tls/etcd", "own.key"),
        ):
            workload = render(*flags)["StatefulSet"]
            pod = workload["spec"]["template"]["spec"]
            self.assertIn({"name": "source", "hostPath": {"path": directory, "type": "Directory"}}, pod["volumes"])
            self.assertIn({"name": "KEELSON_SOURCE_KEY", "value": f"/etc/keelson/source/{key}"}, pod["containers"][0]["env"])
            self.assertEqual(pod["containers"][0]["securityContext"]["capabilities"], {"drop": ["ALL"]})
        self.assertEqual(run(PROGRAMS / "keelsonctl", "validate", "-f", "-", stdin=json.dumps(workload)).returncode, 0)

    def test_alerts(self) -> None:
        self.assertNotIn("PrometheusRule", render())
        objects = render("--api-versions=monitoring.coreos.com/v1/PodMonitor", "--set=monitoring.labels.release=stack")
        self.assertEqual(objects["PodMonitor"]["metadata"]["labels"]["release"], "stack")
        rules = objects["PrometheusRule"]["spec"]
        expressions = {rule["alert"]: rule["expr"] for group in rules["groups"] for rule in group["rules"]}
        for alert in ("KeelsonMirrorLags", "KeelsonMirrorIsAbsent", "KeelsonRestoreDrillFailed"):
            self.assertIn('job="kube-system/keelson-mirror"', expressions[alert])
        (self.folder / "rules.json").write_text(json.dumps(rules))
        must_run(PEERS / "bin/promtool", "check", "rules", "--lint=none", self.folder / "rules.json")

    def test_slips(self) -> None:
        for cause, flags in {
            "backup.target is required": [], "one of: k3s, kubeadm, rke2": [TARGET, "--set=distribution=talos"],
            "keysecret": [TARGET, "--set=backup.keysecret=key"],
            "KEELSON_LOG_LEVL, which belongs to no flag": [TARGET, "--set=extraEnv[0].name=KEELSON_LOG_LEVL"],
        }.items():
            self.assertIn(cause, run(*TEMPLATE, *flags).stderr)
        render("--set=extraEnv[0].name=KEELSON_LOG_LEVEL,extraEnv[1].name=KEELSON_SOURCE_USER")


if __name__ == "__main__":
    unittest.main()
