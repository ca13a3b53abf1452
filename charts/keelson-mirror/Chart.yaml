apiVersion: v2
name: keelson-mirror
description: Continuous backups and undo for the etcd of a Kubernetes cluster.
type: application
version: 0.2.0
# The release of Keelson, and so the image's default tag.
appVersion: "0.5.0"
kubeVersion: ">=1.27.0-0"
keywords: [etcd, kubernetes, backup]
