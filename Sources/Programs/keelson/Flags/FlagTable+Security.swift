internal import KeelsonCommandRuntime

extension FlagDefinition {
  static let security = [
    works("cert-file", .text, "", .security, "Serving certificate for client traffic, PEM."),
    works("key-file", .text, "", .security, "Private key for --cert-file, PEM."),
    works(
      "trusted-ca-file", .text, "", .security,
      "CA bundle for verifying client certificates, PEM. If set, clients must present a certificate."
    ),
    works(
      "client-cert-auth", .boolean, "false", .security,
      "Requires a client certificate, and uses its common name (CN) as the user name."),
    works(
      "allow-unauthenticated-etcd", .boolean, "false", .security,
      "With --listen-kube-urls, serves the etcd API and peers on TCP ports that have no authentication."
        + " Every client that reaches such a port can read all Secrets."),
    works(
      "auth-token", .text, "simple", .security,
      "Type of the etcd API's auth tokens: simple, or jwt with options, such as"
        + " jwt,sign-method=RS256,pub-key=FILE,priv-key=FILE,ttl=5m."),
    works(
      "auth-token-ttl", .amount(.seconds), "300", .security,
      "TTL of an unused simple token, in seconds."),
    works(
      "authorization-mode", .text, "RBAC", .security,
      "Authorization of Kubernetes objects. RBAC or Node,RBAC: RBAC and the Node authorizer."
        + " registry: RBAC also applies to the objects' keys in the etcd API. AlwaysDeny:"
        + " administrators only. AlwaysAllow: every authenticated user may do everything."
        + " Webhook and ABAC, in any order with Node and RBAC: also ask a webhook or a policy file."
    ),
    works(
      "encryption-provider-config", .text, "", .security,
      "EncryptionConfiguration file of a kube-apiserver. It encrypts objects at rest, and the cluster's own keys."
    ),
    works(
      "encryption-provider-config-automatic-reload", .boolean, "true", .security,
      "Apply changes of --encryption-provider-config without a restart."),
    works(
      "kube-ca-file", .text, "", .security,
      "Your own CA for the Kubernetes API, with its chain, PEM. By default the cluster creates a CA, and keeps it in the store."
    ),
    works(
      "kube-ca-key-file", .text, "", .security,
      "Private key for --kube-ca-file, PEM. It never enters the store."),
    works(
      "client-ca-file", .text, "", .security,
      "Additional CA bundle for verifying client certificates of the Kubernetes API, PEM."),
    works(
      "kube-client-crl-file", .text, "", .security,
      "Certificate revocation lists (CRLs) of the CAs in --client-ca-file, PEM or DER."),
    works(
      "token-auth-file", .text, "", .security,
      "Static token file for the Kubernetes API, with lines such as TOKEN,NAME,UID,\"GROUP,GROUP\"."
    ),
    works(
      "enable-bootstrap-token-auth", .boolean, "false", .security,
      "Accepts bootstrap tokens for the TLS bootstrapping of nodes. They are Secrets of type"
        + " bootstrap.kubernetes.io/token."),
    works(
      "service-account-issuer", .list, "https://kubernetes.default.svc", .security,
      "Issuers of service account tokens. The first is used for new tokens, and all are accepted."),
    works(
      "api-audiences", .list, "", .security,
      "Audiences that the Kubernetes API accepts in service account tokens. Defaults to the issuers."
    ),
    works(
      "service-account-max-token-expiration", .duration, "0s", .security,
      "Maximum lifetime of a service account token, at least 1h, except for the extended tokens of pods. 0 means no maximum."
    ),
    works(
      "service-account-extend-token-expiration", .boolean, "true", .security,
      "Extends the lifetime of pods' service account tokens to a year, because some programs read their token only"
        + " once."),
    works(
      "service-account-jwks-uri", .text, "", .security,
      "Overrides the URL of the JSON Web Key Set for verifying service account tokens."),
    works(
      "oidc-issuer-url", .text, "", .security,
      "URL of an OpenID Connect (OIDC) issuer whose tokens the Kubernetes API accepts."),
    works("oidc-client-id", .text, "", .security, "Client ID that OIDC tokens must be issued for."),
    works("oidc-username-claim", .text, "sub", .security, "OIDC claim to use as the user name."),
    works(
      "oidc-username-prefix", .text, "", .security,
      "Prefix for OIDC user names. Defaults to the issuer's URL and #, or none for the claim email."
        + " \"-\" means no prefix."),
    works("oidc-groups-claim", .text, "", .security, "OIDC claim to use as the user's groups."),
    works("oidc-groups-prefix", .text, "", .security, "Prefix for OIDC group names."),
    works(
      "oidc-required-claim", .list, "", .security,
      "Claims that an OIDC token must have, as comma-separated NAME=VALUE pairs."),
    works(
      "oidc-ca-file", .text, "", .security,
      "CA bundle for verifying the OIDC issuer's certificate, PEM. Defaults to the system's root CAs."
    ),
    works(
      "oidc-signing-algs", .list, "RS256", .security,
      "Accepted OIDC signing algorithms: RS, PS or ES with 256, 384 or 512, separated by commas."),
    works(
      "bcrypt-cost", .number, "10", .security, "bcrypt cost for hashing passwords, from 4 to 31."),
    works(
      "cors", .list, "", .security,
      "Comma-separated origins allowed for cross-origin requests (CORS). * allows all."),
    works(
      "host-whitelist", .list, "", .security,
      "Comma-separated host names allowed in the Host header of requests without TLS, besides IP"
        + " addresses, localhost and the hosts of the member's own URLs. * allows all."),
    works(
      "client-crl-file", .text, "", .security,
      "Certificate revocation lists (CRLs) for client certificates, PEM or DER, one per CA. A changed"
        + " file takes effect without a restart."),
    works(
      "client-cert-allowed-hostname", .list, "", .security,
      "Comma-separated host names or IP addresses, one of which a client certificate must contain."),
    works(
      "auto-tls", .boolean, "false", .security,
      "Generates a self-signed certificate for client traffic at the first start."),
    works(
      "self-signed-cert-validity", .amount(.years), "1", .security,
      "Validity of the certificates of --auto-tls and --peer-auto-tls, in years. They are"
        + " renewed before they expire."),
    works(
      "cipher-suites", .list, "", .security,
      "Cipher suites for TLS 1.2, by their IANA names, separated by commas. The default"
        + " includes those with RSA key exchange, which lack forward secrecy."),
    works("peer-cert-file", .text, "", .security, "Certificate for peer traffic, PEM."),
    works("peer-key-file", .text, "", .security, "Private key for --peer-cert-file, PEM."),
    works(
      "peer-trusted-ca-file", .text, "", .security,
      "CA bundle for verifying peer certificates, PEM. If set, peers must present a certificate."),
    works(
      "peer-client-cert-auth", .boolean, "false", .security,
      "Requires a client certificate from peers."),
    works(
      "peer-client-cert-file", .text, "", .security,
      "Client certificate for connections to peers, PEM. Defaults to --peer-cert-file."),
    works(
      "peer-client-key-file", .text, "", .security,
      "Private key for --peer-client-cert-file, PEM."),
    works(
      "peer-cert-allowed-cn", .text, "", .security,
      "Comma-separated common names (CN), one of which a peer certificate must have."),
    works(
      "peer-cert-allowed-hostname", .text, "", .security,
      "Comma-separated host names, one of which a peer certificate must contain."),
    works(
      "peer-crl-file", .text, "", .security,
      "Certificate revocation lists (CRLs) for peer certificates, PEM or DER, one per CA."),
    works(
      "peer-skip-client-san-verification", .boolean, "false", .security,
      "Skips checking the subject alternative names (SAN) of a peer's client certificate against its address."
    ),
    works(
      "peer-auto-tls", .boolean, "false", .security,
      "Generates a self-signed certificate for https peer URLs at startup. Peers then do not"
        + " authenticate each other."),
    works("tls-min-version", .text, "TLS1.2", .security, "Minimum TLS version: TLS1.2 or TLS1.3."),
    works(
      "tls-max-version", .text, "", .security,
      "Maximum TLS version: TLS1.2 or TLS1.3. Empty means the newest."),
  ]
}
