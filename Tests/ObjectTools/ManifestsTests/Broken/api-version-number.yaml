apiVersion: 1
kind: Pod
metadata: {name: a}
