"""Installs or upgrades the release `front` in the namespace `shop` with Helm's engine, and prints its revision.

Usage: KUBECONFIG=FILE helm_shop.py install|upgrade CHART
"""

import sys

import helm_python as helm

command: str = sys.argv[1]
chart: str = sys.argv[2]
config = helm.Config(namespace="shop")
if command == "install":
    print(config.install(chart, "front", {}, create_namespace=True, timeout=30)["revision"])
else:
    print(config.upgrade(chart, "front", {"replicas": 3}, timeout=30)["revision"])
config.close()
