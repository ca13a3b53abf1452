apiVersion: v1
kind: Pod
metadata: {labels: {app: web}}
spec:
  containers:
    - name: a
      image: registry.example/web:1
      ports: [{name: http, containerPort: 80}, {containerPort: 53, protocol: UDP, hostPort: 53, hostIP: 192.0.2.1}]
      resources: {requests: {cpu: 100m, memory: 1Mi}, limits: {cpu: "1", memory: 1Gi}}
      resizePolicy: [{resourceName: memory, restartPolicy: RestartContainer}]
status:
  phase: Running
  observedGeneration: 1
  conditions: [{type: Ready, status: "True", observedGeneration: 1}, {type: example.com/a, status: "False"}]
  hostIP: 192.0.2.1
  hostIPs: [{ip: 192.0.2.1}]
  podIPs: [{ip: 192.0.2.7}, {ip: "2001:db8::7"}]
  containerStatuses:
    - name: a
      image: web
      imageID: web
      ready: true
      restartCount: 0
      state: {running: {startedAt: "2001-02-03T04:05:06Z"}}
      resources: {limits: {cpu: "1"}}
      user: {linux: {uid: 0, gid: 0, supplementalGroups: [1]}}
      allocatedResourcesStatus: [{name: cpu, resources: [{resourceID: a, health: Healthy}]}]
---
apiVersion: v1
kind: Pod
metadata:
  annotations: {controller.kubernetes.io/pod-deletion-cost: "7"}
spec:
  nodeName: a
  restartPolicy: Never
  activeDeadlineSeconds: 100
  initContainers:
    - {name: b, image: busybox, command: [sh]}
    - {name: c, image: "proxy:latest", restartPolicy: Always, startupProbe: {tcpSocket: {port: 80}}}
  containers:
    - name: a
      image: web
      restartPolicy: Never
      restartPolicyRules: [{action: Restart, exitCodes: {operator: In, values: [3]}}]
status:
  initContainerStatuses: [{name: b, image: a, imageID: a, ready: false, restartCount: 0, state: {terminated: {exitCode: 0}}}]
  containerStatuses: [{name: a, image: a, imageID: a, ready: false, restartCount: 0, state: {terminated: {exitCode: 1}}}]
---
apiVersion: v1
kind: Pod
spec:
  volumes: [{name: a, emptyDir: {sizeLimit: 1Gi}}]
  containers:
    - name: a
      image: web:1
      env:
        - {name: A, value: a}
        - {name: B, valueFrom: {fieldRef: {fieldPath: "metadata.labels['app']"}}}
        - {name: C, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
        - {name: D, valueFrom: {resourceFieldRef: {resource: limits.cpu, divisor: 1m}}}
        - {name: E, valueFrom: {secretKeyRef: {name: a, key: a}}}
        - {name: F, valueFrom: {configMapKeyRef: {name: a, key: a}}}
        - {name: G, valueFrom: {fileKeyRef: {volumeName: a, path: a, key: A}}}
      envFrom: [{prefix: A_, configMapRef: {name: a}}, {secretRef: {name: a}}]
---
apiVersion: v1
kind: Pod
spec:
  containers:
    - name: a
      image: web:1
      livenessProbe: {httpGet: {port: web, httpHeaders: [{name: X-A, value: a}]}, terminationGracePeriodSeconds: 5}
      readinessProbe: {grpc: {port: 80}, successThreshold: 2}
      startupProbe: {exec: {command: [sh]}}
      lifecycle: {postStart: {exec: {command: [sh]}}, preStop: {sleep: {seconds: 5}}}
---
apiVersion: v1
kind: Pod
spec:
  volumes:
    - {name: a, persistentVolumeClaim: {claimName: a}}
    - {name: b, hostPath: {path: /a, type: Directory}}
    - {name: c, configMap: {name: a, items: [{key: a, path: a, mode: 256}]}}
    - name: web
      ephemeral:
        volumeClaimTemplate:
          metadata: {labels: {app: web}}
          spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
  containers:
    - name: a
      image: web:1
      securityContext: {privileged: true}
      volumeDevices: [{name: a, devicePath: /dev/a}]
      volumeMounts:
        - {name: b, mountPath: /b, mountPropagation: Bidirectional}
        - {name: c, mountPath: /c, subPath: a, readOnly: true, recursiveReadOnly: Enabled}
        - {name: web, mountPath: /a, subPathExpr: $(A)}
---
apiVersion: v1
kind: Pod
metadata: {labels: {app: web, a: b}}
spec:
  schedulingGates: [{name: example.com/a}, {name: b}]
  nodeSelector: {beta.kubernetes.io/os: linux}
  tolerations: [{key: a, value: b, effect: NoExecute, tolerationSeconds: 5}, {key: b, operator: Exists}]
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
          - matchExpressions: [{key: a, operator: In, values: [b]}]
            matchFields: [{key: metadata.name, operator: NotIn, values: [a]}]
      preferredDuringSchedulingIgnoredDuringExecution:
        - {weight: 1, preference: {matchExpressions: [{key: b, operator: Gt, values: ["7"]}]}}
  containers: [{name: a, image: "web:1"}]
---
apiVersion: v1
kind: Pod
metadata: {labels: {app: web, a: b}}
spec:
  affinity:
    podAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        - {topologyKey: a, labelSelector: {matchLabels: {b: c}}, matchLabelKeys: [app], mismatchLabelKeys: [a], namespaces: [a]}
    podAntiAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
        - {weight: 100, podAffinityTerm: {topologyKey: b, labelSelector: {}, namespaceSelector: {}, matchLabelKeys: [a]}}
  topologySpreadConstraints:
    - {maxSkew: 1, topologyKey: a, whenUnsatisfiable: DoNotSchedule, minDomains: 2, labelSelector: {}, matchLabelKeys: [app]}
  containers: [{name: a, image: "web:1"}]
---
apiVersion: v1
kind: Pod
metadata:
  annotations:
    container.apparmor.security.beta.kubernetes.io/a: localhost/a
    seccomp.security.alpha.kubernetes.io/pod: runtime/default
spec:
  os: {name: linux}
  hostUsers: false
  securityContext:
    runAsUser: 1
    supplementalGroups: [2]
    fsGroupChangePolicy: Always
    seccompProfile: {type: RuntimeDefault}
    sysctls: [{name: net.core.somaxconn, value: "7"}, {name: kernel/shmmax, value: "7"}]
  containers:
    - name: a
      image: web:1
      securityContext:
        allowPrivilegeEscalation: false
        capabilities: {add: [NET_ADMIN], drop: [ALL]}
        procMount: Unmasked
        seccompProfile: {type: Localhost, localhostProfile: a}
---
apiVersion: v1
kind: Pod
spec:
  os: {name: windows}
  hostNetwork: true
  securityContext: {windowsOptions: {hostProcess: true, runAsUserName: 'NT AUTHORITY\SYSTEM'}}
  containers:
    - {name: a, image: "web:1", ports: [{containerPort: 80}], securityContext: {windowsOptions: {gmsaCredentialSpecName: a}}}
---
apiVersion: v1
kind: Pod
spec:
  dnsPolicy: None
  dnsConfig: {nameservers: [192.0.2.1], searches: [_a.example.com., .], options: [{name: ndots, value: "2"}]}
  hostAliases: [{ip: "2001:DB8::1", hostnames: [a.example.com]}]
  hostname: a
  subdomain: b
  hostnameOverride: a.example.com
  imagePullSecrets: [{name: a}]
  readinessGates: [{conditionType: example.com/a}]
  resourceClaims: [{name: a, resourceClaimName: a}, {name: b, resourceClaimTemplateName: b}]
  containers:
    - name: a
      image: web:1
      resources: {claims: [{name: a}, {name: b, request: c}], limits: {example.com/gpu: 1, hugepages-2Mi: 4Mi, memory: 1Gi}}
status:
  nominatedNodeName: a
  resourceClaimStatuses: [{name: b, resourceClaimName: c}]
  extendedResourceClaimStatus:
    resourceClaimName: a
    requestMappings: [{containerName: a, resourceName: example.com/gpu, requestName: a}]
---
apiVersion: v1
kind: Pod
spec:
  resources: {limits: {cpu: "2", memory: 2Gi}}
  initContainers: [{name: b, image: "web:1", restartPolicy: Always, resources: {requests: {cpu: 100m}}}]
  containers: [{name: a, image: "web:1", resources: {limits: {cpu: "1", hugepages-2Mi: 2Mi}}}]
