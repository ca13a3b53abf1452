# Controllers usually create these objects: pods on their nodes, and the addresses of a service. Only a kubelet changes the
# status of a pod. So these pods are Pending, as in a kube-apiserver.
apiVersion: v1
kind: Pod
metadata:
  name: database-0
  namespace: shop
  labels:
    app: database
    apps.kubernetes.io/pod-index: "0"
spec:
  nodeName: worker-1
  # No kubelet would confirm the end of a grace period, so the pod could never be deleted.
  terminationGracePeriodSeconds: 0
  containers:
    - name: postgres
      image: registry.example.com/postgres:17.2
      ports:
        - name: postgres
          containerPort: 5432
---
apiVersion: v1
kind: Pod
metadata:
  name: look-around
  namespace: shop
spec:
  restartPolicy: Never
  tolerations:
    - key: node-role.kubernetes.io/control-plane
      operator: Exists
  containers:
    - name: shell
      image: registry.example.com/busybox:1.37
      command: [sleep, "3600"]
      stdin: true
      tty: true
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata:
  name: database-7xkq2
  namespace: shop
  labels:
    kubernetes.io/service-name: database
addressType: IPv4
endpoints:
  - addresses: [10.244.1.7]
    nodeName: worker-1
    conditions:
      ready: true
    targetRef:
      kind: Pod
      name: database-0
      namespace: shop
ports:
  - name: postgres
    port: 5432
    protocol: TCP
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: log-collector
  namespace: shop
  labels:
    app: log-collector
spec:
  selector:
    matchLabels:
      app: log-collector
  template:
    metadata:
      labels:
        app: log-collector
    spec:
      containers:
        - name: collector
          image: registry.example.com/log-collector:3.2
          volumeMounts:
            - name: logs
              mountPath: /var/log/pods
              readOnly: true
      volumes:
        - name: logs
          hostPath:
            path: /var/log/pods
            type: Directory
---
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata:
  name: storefront-leader
  namespace: shop
spec:
  holderIdentity: storefront-5d9c7
  leaseDurationSeconds: 15
  leaseTransitions: 2
  acquireTime: "2026-11-01T08:00:00.000000Z"
  renewTime: "2026-11-01T08:00:10.000000Z"
