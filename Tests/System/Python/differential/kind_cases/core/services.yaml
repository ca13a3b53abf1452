apiVersion: v1
kind: Service
spec:
  selector: {app: a}
  ports:
    - {name: http, port: 80, targetPort: web, appProtocol: http}
    - {name: dns, port: 53, protocol: UDP}
  sessionAffinity: ClientIP
  sessionAffinityConfig: {clientIP: {timeoutSeconds: 60}}
  trafficDistribution: PreferSameZone
---
apiVersion: v1
kind: Service
spec:
  type: NodePort
  selector: {app: a}
  ports:
    - {name: tcp, port: 53}
    - {name: udp, port: 53, protocol: UDP}
  externalIPs: [192.0.2.7]
  ipFamilyPolicy: PreferDualStack
  ipFamilies: [IPv4]
  internalTrafficPolicy: Local
---
apiVersion: v1
kind: Service
metadata:
  annotations: {service.kubernetes.io/topology-mode: Auto}
spec:
  type: LoadBalancer
  selector: {app: a}
  ports: [{port: 443, targetPort: 8443}]
  externalTrafficPolicy: Local
  loadBalancerClass: example.com/lb
  loadBalancerSourceRanges: [192.0.2.0/24, " 2001:db8::/64"]
status:
  loadBalancer:
    ingress:
      - {ip: 192.0.2.9, ipMode: Proxy, ports: [{port: 443, protocol: TCP}]}
      - {hostname: lb.example.com}
  conditions:
    - {type: Ready, status: "True", reason: Done, message: a, lastTransitionTime: "2001-02-03T04:05:06Z"}
---
apiVersion: v1
kind: Service
metadata:
  annotations: {service.beta.kubernetes.io/load-balancer-source-ranges: "192.0.2.0/24, 198.51.100.0/24"}
spec: {type: LoadBalancer, allocateLoadBalancerNodePorts: false, ports: [{port: 80}]}
---
apiVersion: v1
kind: Service
spec: {clusterIP: None, publishNotReadyAddresses: true, selector: {app: a}}
---
apiVersion: v1
kind: Service
spec: {clusterIP: None, ports: [{port: 80}]}
---
apiVersion: v1
kind: Service
spec: {type: ExternalName, externalName: db.example.com.}
