apiVersion: v1
items:
- {apiVersion: v1, kind: ConfigMap, metadata: {name: a}}
kind: Lst
