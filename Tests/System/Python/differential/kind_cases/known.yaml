# The cases among the first 1,000 of kind_differential.py in which a member differs from kube-apiserver, as "KIND: SIGNATURE".
# `--first=NUMBER --cases=1 --verbose` shows one. A change of the examples or of the generator changes the numbers.

# Ownership and generation.
44: "NetworkPolicy: stored managedFields.(Apply ).spec.egress"
202: "Node: stored managedFields.(Update status).status.allocatable"
301: "NetworkPolicy: stored managedFields.(Update ).spec.ingress"
737: "MutatingWebhookConfiguration: stored metadata.generation"
832: "LimitRange: stored managedFields.(Apply )"

# Only kube-apiserver rejects these.
374: "FlowSchema: status 500/200 map: map[message:a=b reason:] does not contain dec"
830: "DaemonSet: status 422/201 missing cause POD.containers[].volumeMounts[].name NotFound"

# Both reject these, and the member names more causes.
831: "StatefulSet: extra cause POD.containers[].resources.requests[] Invalid"
935: "PersistentVolumeClaim: extra cause spec Forbidden"
