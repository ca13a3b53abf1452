apiVersion: v2
name: keelson
description: A store for Kubernetes that serves the Kubernetes API and the etcd v3 API, as one durable member or a replicated cluster of three or five.
type: application
version: 0.8.0
# The release of Keelson, and so the image's default tag.
appVersion: "0.5.0"
kubeVersion: ">=1.27.0-0"
keywords: [etcd, kubernetes, key-value store, configuration]
annotations:
  category: Database
