# What is on by default since 1.37. These examples have a run of their own, so that they get enough cases.
apiVersion: certificates.k8s.io/v1beta1
kind: ClusterTrustBundle
spec:
  trustBundle: |
    -----BEGIN CERTIFICATE-----
    MIIBMjCB5aADAgECAhQ5kuqeYczWnc2vKjVmLs0LBfDf6TAFBgMrZXAwDjEMMAoG
    A1UEAwwDb25lMCAXDTI2MTIzMDIyNTIzNFoYDzIxMjYxMjA2MjI1MjM0WjAOMQww
    CgYDVQQDDANvbmUwKjAFBgMrZXADIQD11679yd61x5+JIicBJrNqZ/XAT18x5cmL
    ayrAqBrANKNTMFEwHQYDVR0OBBYEFGeATGuszVHev1BxSxiDDjIcocsMMB8GA1Ud
    IwQYMBaAFGeATGuszVHev1BxSxiDDjIcocsMMA8GA1UdEwEB/wQFMAMBAf8wBQYD
    K2VwA0EA/TkL4OZztxXniWrWyZxY8BnUjrSM5fu3XAC+z9pp0FH4GnRjvJv1QlC2
    9aMlE/BF8T4Ny6HMEkn4NhB2h/X9Cw==
    -----END CERTIFICATE-----
---
apiVersion: certificates.k8s.io/v1beta1
kind: ClusterTrustBundle
metadata: {name: "example.test:web:case-{case}"}
spec:
  signerName: example.test/web
  trustBundle: |
    -----BEGIN CERTIFICATE-----
    MIIBMjCB5aADAgECAhQ5kuqeYczWnc2vKjVmLs0LBfDf6TAFBgMrZXAwDjEMMAoG
    A1UEAwwDb25lMCAXDTI2MTIzMDIyNTIzNFoYDzIxMjYxMjA2MjI1MjM0WjAOMQww
    CgYDVQQDDANvbmUwKjAFBgMrZXADIQD11679yd61x5+JIicBJrNqZ/XAT18x5cmL
    ayrAqBrANKNTMFEwHQYDVR0OBBYEFGeATGuszVHev1BxSxiDDjIcocsMMB8GA1Ud
    IwQYMBaAFGeATGuszVHev1BxSxiDDjIcocsMMA8GA1UdEwEB/wQFMAMBAf8wBQYD
    K2VwA0EA/TkL4OZztxXniWrWyZxY8BnUjrSM5fu3XAC+z9pp0FH4GnRjvJv1QlC2
    9aMlE/BF8T4Ny6HMEkn4NhB2h/X9Cw==
    -----END CERTIFICATE-----
    -----BEGIN CERTIFICATE-----
    MIIBMjCB5aADAgECAhRPaqlqJF5dcS2uHVN9vjBiQDA2JjAFBgMrZXAwDjEMMAoG
    A1UEAwwDdHdvMCAXDTI2MTIzMDIyNTIzNFoYDzIxMjYxMjA2MjI1MjM0WjAOMQww
    CgYDVQQDDAN0d28wKjAFBgMrZXADIQC7Dz11XxqFqxKV+/HdhYhiQBORWMjvrrmM
    Q8ukCTguCqNTMFEwHQYDVR0OBBYEFJn4qKg0uYctyco4fPifWQ6VPxv2MB8GA1Ud
    IwQYMBaAFJn4qKg0uYctyco4fPifWQ6VPxv2MA8GA1UdEwEB/wQFMAMBAf8wBQYD
    K2VwA0EA7iN/HVTWmM7uVpPj8veE6W4/MmdTZJZ4A8Wh5b+8/ya9EYla4vDCXIQB
    5QD+3i2K0EGcdzjhWklmeEKpbk1LDw==
    -----END CERTIFICATE-----
---
apiVersion: resource.k8s.io/v1alpha3
kind: DeviceTaintRule
spec:
  deviceSelector: {driver: gpu.example.test, pool: rack/one, device: gpu-0}
  taint: {key: example.test/broken, value: fan, effect: NoSchedule, timeAdded: "2001-02-03T04:05:06Z"}
---
apiVersion: v1
kind: PodTemplate
template:
  spec:
    containers: [{name: a, image: a}]
    securityContext: {seLinuxChangePolicy: MountOption}
    volumes:
      - name: identity
        projected:
          sources:
            - clusterTrustBundle: {name: "example.test:web:current", path: one.pem}
            - clusterTrustBundle: {signerName: example.test/web, labelSelector: {matchLabels: {a: b}}, optional: true, path: two.pem}
---
apiVersion: v1
kind: PodTemplate
template:
  spec:
    containers: [{name: a, image: a}]
    volumes:
      - name: identity
        projected:
          sources:
            - podCertificate: {signerName: example.test/web, keyType: ED25519, maxExpirationSeconds: 100000, credentialBundlePath: web.pem}
            - podCertificate: {signerName: kubernetes.io/web, keyType: RSA4096, keyPath: key.pem, certificateChainPath: chain.pem}
---
apiVersion: apps/v1
kind: StatefulSet
spec:
  updateStrategy: {type: RollingUpdate, rollingUpdate: {maxUnavailable: 25%}}
  selector: {matchLabels: {a: b}}
  template: {metadata: {labels: {a: b}}, spec: {containers: [{name: a, image: a}]}}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: a}
  minReplicas: 0
  maxReplicas: 2
  metrics: [{type: External, external: {metric: {name: queue}, target: {type: Value, value: "1"}}}]
