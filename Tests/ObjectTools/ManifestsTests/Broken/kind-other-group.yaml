apiVersion: v1
kind: Deploymnt
metadata: {name: a}
