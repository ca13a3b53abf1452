extension FlagDefinition {
  static let apiServer = [
    works(
      "tls-cert-file", .text, "", .apiServer,
      "Serving certificate of the Kubernetes API, followed by its chain, PEM. By default the cluster's CA issues one."
    ),
    works("tls-private-key-file", .text, "", .apiServer, "Private key for --tls-cert-file, PEM."),
    works(
      "cert-dir", .text, "", .apiServer,
      "Directory with apiserver.crt and apiserver.key, used without --tls-cert-file. If both are missing, they are generated."
    ),
    works(
      "admission-control-config-file", .text, "", .apiServer,
      "AdmissionConfiguration file for PodSecurity, EventRateLimit, ResourceQuota and the credentials for webhooks."
    ),
    works(
      "advertise-address", .text, "", .apiServer,
      "IP address of this member in the Service kubernetes. Defaults to that of --listen-kube-urls, or for 0.0.0.0 to"
        + " that of the default route."),
    works(
      "service-account-key-file", .list, "", .apiServer,
      "Files with further keys that verify service account tokens: public keys, private keys or certificates, PEM."
    ),
    works(
      "service-account-signing-endpoint", .text, "", .apiServer,
      "Unix socket of an external signer of service account tokens: a path, or @NAME for an abstract socket."
    ),
    works(
      "service-account-signing-key-file", .text, "", .apiServer,
      "RSA or ECDSA private key that signs service account tokens, PEM. By default the cluster keeps one in the store."
    ),
    works(
      "service-cluster-ip-range", .list, "10.96.0.0/12", .apiServer,
      "CIDR of the ServiceCIDR kubernetes, or one for each IP family. A ServiceCIDR in the store takes precedence."
    ),
    works(
      "service-node-port-range", .text, "30000-32767", .apiServer,
      "Range of NodePorts, as FIRST-LAST. Without the flag, a range in the store takes precedence."),
    works(
      "enable-admission-plugins", .list, "", .apiServer,
      "Admission plugins that must run. AlwaysPullImages, DenyServiceExternalIPs, EventRateLimit and"
        + " OwnerReferencesPermissionEnforcement run only if they are named."
    ),
    works("disable-admission-plugins", .list, "", .apiServer, "Admission plugins that do not run."),
    works(
      "event-ttl", .duration, "1h", .apiServer, "How long an event is kept after its last change."),
    works("allow-privileged", .boolean, "true", .apiServer, "Allows privileged containers."),
    works(
      "anonymous-auth", .boolean, "", .apiServer,
      "true lets RBAC decide about requests without credentials, and false rejects them. Without the flag, they get only"
        + " health checks, the version and OIDC discovery."),
    works(
      "runtime-config", .list, "", .apiServer,
      "Built-in APIs to serve, such as api/all=false,rbac.authorization.k8s.io/v1=true,v1/namespaces=true."
    ),
  ]
}
