kind: Pod
metadata: {name: a}
