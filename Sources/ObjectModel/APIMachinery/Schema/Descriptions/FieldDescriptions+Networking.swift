internal import KeelsonPrimitives

extension FieldDescriptions {
  static let networking = """
    core.v1.Service One address for a set of pods.
     metadata The name, labels and annotations of the service.
     spec Which pods the service routes to, and how it is reached.
     status The addresses of a load balancer, if there is one.
    core.v1.ServiceSpec
     allocateLoadBalancerNodePorts Whether a service of the type LoadBalancer gets node ports.
     clusterIP The address inside the cluster. None: clients get the addresses of the pods.
     clusterIPs The addresses inside the cluster, at most one for each IP family.
     externalIPs Further addresses at which nodes take traffic for the service.
     externalName The host that a service of the type ExternalName stands for.
     externalTrafficPolicy Whether traffic from outside stays on the node that has received it.
     healthCheckNodePort The port at which load balancers ask a node whether it has pods.
     internalTrafficPolicy Whether traffic from inside stays on its node.
     ipFamilies The IP families of the service.
     ipFamilyPolicy Whether the service has one IP family, or two.
     loadBalancerClass Which load balancer is meant, if there are several.
     loadBalancerIP Most load balancers no longer use it.
     loadBalancerSourceRanges Addresses from which clients may use the load balancer.
     ports The ports of the service.
     publishNotReadyAddresses Whether clients also find pods that are not ready.
     selector Labels of the pods to which the service routes.
     sessionAffinity Whether a client always gets to the same pod.
     sessionAffinityConfig For how long a client gets to the same pod.
     trafficDistribution Which pods are preferred, such as those in the same zone.
     type ClusterIP, NodePort, LoadBalancer or ExternalName.
    core.v1.ServicePort
     appProtocol The protocol of the application, such as https.
     name The name of the port. It is needed if there are several.
     nodePort The port on every node, for the types NodePort and LoadBalancer.
     port The port at the service's address.
     protocol TCP, UDP or SCTP.
     targetPort The number or the name of the pods' port. By default it is the same as port.
    networking.v1.Ingress Routes HTTP requests from outside the cluster to Services.
    networking.v1.NetworkPolicy Restricts the connections to and from a set of pods.
    core.v1.SessionAffinityConfig
     clientIP The settings of the affinity ClientIP.
    core.v1.ClientIPConfig
     timeoutSeconds How long a client stays with one pod, up to 86400. Default: 10800.
    core.v1.ServiceStatus
     conditions The controllers' latest observations.
    core.v1.ServiceStatus,networking.v1.IngressStatus
     loadBalancer The state of the load balancer.
    core.v1.LoadBalancerStatus,networking.v1.IngressLoadBalancerStatus
     ingress The addresses at which the load balancer accepts traffic.
    core.v1.LoadBalancerIngress,networking.v1.IngressLoadBalancerIngress
     hostname The DNS name of the load balancer.
     ip The IP address of the load balancer.
     ports The state of each port.
    core.v1.LoadBalancerIngress
     ipMode Whether traffic reaches nodes with this address as its destination (VIP, default) or through a proxy (Proxy).
    core.v1.PortStatus,networking.v1.IngressPortStatus
     error The name of a problem with the port.
     port The port number.
     protocol TCP, UDP or SCTP.
    networking.v1.IngressSpec
     defaultBackend Gets the requests that match no rule. Required if there are no rules.
     ingressClassName The IngressClass whose controller implements the Ingress. Default: the class that is marked as default.
     rules Routes by host and path.
     tls The certificates for HTTPS, by host.
    networking.v1.IngressBackend
     resource Another object in the namespace that serves the requests. Excludes service.
     service The Service that gets the requests.
    networking.v1.IngressServiceBackend
     name The name of a Service in the Ingress's namespace.
     port The Service's port.
    networking.v1.ServiceBackendPort
     name The name of the port. Excludes number.
     number The number of the port.
    networking.v1.IngressRule
     host The DNS name that the Host header must match. A leading *. matches one label. If empty, any host matches.
     http The routes for the host.
    networking.v1.HTTPIngressRuleValue
     paths The paths, each with its backend.
    networking.v1.HTTPIngressPath
     backend Gets the requests that match.
     path The path to match, starting with a slash.
     pathType How the path matches: Exact, Prefix (by whole segments) or ImplementationSpecific.
    networking.v1.IngressTLS
     hosts The DNS names that the certificate is for.
     secretName The Secret with tls.crt and tls.key.
    networking.v1.NetworkPolicySpec
     egress The outgoing connections that the pods may open. If the list is empty, this policy allows none.
     ingress The incoming connections that the pods accept. If the list is empty, this policy allows none.
     podSelector Selects the pods that the policy isolates. An empty selector means all in the namespace.
     policyTypes The directions that are isolated. Default: Ingress, and Egress too if there are egress rules.
    networking.v1.NetworkPolicyEgressRule,networking.v1.NetworkPolicyIngressRule
     ports The allowed destination ports. If empty, all.
    networking.v1.NetworkPolicyEgressRule
     to The allowed destinations. If empty, all.
    networking.v1.NetworkPolicyIngressRule
     from The allowed sources. If empty, all.
    networking.v1.NetworkPolicyPort
     endPort The last port of a range that starts at port, which must be a number then.
     port The number or the name of a port. If unset, all.
     protocol TCP (default), UDP or SCTP.
    networking.v1.NetworkPolicyPeer
     ipBlock A range of IP addresses. Excludes the selectors.
     namespaceSelector Selects the namespaces of the pods. Default: the policy's namespace.
     podSelector Selects pods in those namespaces. Default: all.
    networking.v1.IPBlock
     cidr The range, such as 192.0.2.0/24.
     except Ranges inside cidr that are left out.
    """
}
