apiVersion: v1
kind: PodTemplate
template:
  metadata:
    labels: {app: web}
    annotations:
      container.apparmor.security.beta.kubernetes.io/a: runtime/default
      container.seccomp.security.alpha.kubernetes.io/a: unconfined
      scheduler.alpha.kubernetes.io/critical-pod: ""
  spec:
    overhead: {cpu: 100m, memory: 1Mi}
    containers: [{name: a, image: web, ports: [{containerPort: 80}], resources: {limits: {cpu: "1"}}}]
---
apiVersion: v1
kind: PodTemplate
template:
  spec:
    volumes:
      - {name: a, secret: {secretName: a, items: [{key: a, path: a}, {key: b, path: b}]}}
      - name: b
        downwardAPI:
          items:
            - {path: a, fieldRef: {fieldPath: metadata.labels}}
            - {path: b, resourceFieldRef: {containerName: a, resource: requests.memory, divisor: 1Mi}}
      - name: c
        projected:
          sources:
            - serviceAccountToken: {path: token}
            - secret: {name: a, items: [{key: a, path: a}]}
            - configMap: {name: a, items: [{key: a, path: b}]}
            - downwardAPI: {items: [{path: c, fieldRef: {fieldPath: metadata.name}}]}
      - {name: d, csi: {driver: example.com, nodePublishSecretRef: {name: a}}}
      - {name: e, image: {reference: web}}
    containers: [{name: a, image: "web:1", volumeMounts: [{name: a, mountPath: /a}, {name: c, mountPath: /c}]}]
---
apiVersion: v1
kind: PodTemplate
template:
  spec:
    volumes:
      - {name: a, nfs: {server: a, path: /a}}
      - {name: b, iscsi: {targetPortal: a, iqn: "iqn.2001-02.com.example:a", lun: 1, initiatorName: eui.0123456789abcdef}}
      - {name: c, fc: {targetWWNs: [a], lun: 1}}
      - {name: d, gcePersistentDisk: {pdName: a, partition: 1}}
      - {name: e, awsElasticBlockStore: {volumeID: a}}
      - {name: f, azureDisk: {diskName: a, diskURI: "https://example.com/a"}}
      - {name: g, azureFile: {secretName: a, shareName: a}}
      - {name: h, flexVolume: {driver: a, options: {a: b}}}
      - {name: i, cinder: {volumeID: a, secretRef: {name: a}}}
      - {name: j, vsphereVolume: {volumePath: a}}
      - {name: k, portworxVolume: {volumeID: a}}
    containers: [{name: a, image: "web:1", volumeMounts: [{name: b, mountPath: /b}]}]
---
apiVersion: v1
kind: PodTemplate
template:
  spec:
    volumes:
      - {name: a, gitRepo: {repository: a, directory: a}}
      - {name: b, glusterfs: {endpoints: a, path: a}}
      - {name: c, flocker: {datasetName: a}}
      - {name: d, rbd: {monitors: [a], image: a}}
      - {name: e, cephfs: {monitors: [a]}}
      - {name: f, quobyte: {registry: "a:1,b:2", volume: a}}
      - {name: g, photonPersistentDisk: {pdID: a}}
      - {name: h, storageos: {volumeName: a, secretRef: {name: a}}}
      - {name: i, scaleIO: {gateway: a, system: a, volumeName: a, secretRef: {name: a}}}
    containers: [{name: a, image: "web:1"}]
