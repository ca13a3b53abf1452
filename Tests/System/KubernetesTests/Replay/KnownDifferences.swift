import KeelsonKubernetesRecordings

/// A known difference between the responses of a member and of kube-apiserver.
struct KnownDifference {
  /// Where the difference appears.
  struct Place: Hashable {
    /// A prefix of the exchange's method and target, or of its title.
    var exchange: String
    /// A prefix of the difference's path. An asterisk matches any name or number.
    var path: String

    init(_ exchange: String, _ path: String) {
      self.exchange = exchange
      self.path = path
    }

    func covers(_ difference: ResponseDifference, in exchange: [String]) -> Bool {
      guard exchange.contains(where: { $0.hasPrefix(self.exchange) }) else { return false }
      let wanted = path.split(separator: ".")
      let found = difference.path.split(separator: ".")
      return found.count >= wanted.count
        && zip(wanted, found).allSatisfy { $0 == "*" || $0 == $1 }
    }
  }

  /// A request that demonstrates a difference that no recording shows.
  struct Example {
    var method = "GET"
    var path: String
    /// `PORT` stands for the member's port.
    var body = ""
    /// The requesting user; empty for the administrator.
    var user = ""
    /// The value in the member's response.
    var ours: String
    /// The value in kube-apiserver's response.
    var theirs: String
  }

  var what: String
  var reason: String
  var inSessions: [Place] = []
  var inUpdates: [Place] = []
  var examples: [Example] = []
  /// The test that shows a difference which takes more than one request, with its file below `Tests`.
  var test: (file: String, name: String)?

  /// The deliberate differences, worded as in docs/reference/differences-from-kube-apiserver.md.
  static let deliberate = [
    KnownDifference(
      what:
        "a new CustomResourceDefinition is established at once, even with a placeholder in its `caBundle`",
      reason: "a store for manifests has no controller that injects the bundle",
      inSessions: [
        Place("POST /apis/apiextensions.k8s.io/v1/customresourcedefinitions", "status")
      ]),
    KnownDifference(
      what: "an OIDC token whose user or group begins with `system:` is refused",
      reason: "whoever names groups at the issuer could become an administrator",
      test: ("System/Python/review/sign_in.py", "test_system_names")),
    KnownDifference(
      what: "a service account token names the users who made it, unless a kubelet did",
      reason: "`revoke` ends it with them",
      test: ("System/Python/review/revoking.py", "test_tokens_end_with_their_maker")),
    KnownDifference(
      what: "a user whose right comes from a namespace gets 410 for revisions before its creation",
      reason: "they hold the objects of an earlier namespace with that name",
      test: ("System/Python/review/tenants.py", "test_lists_watches_and_history")),
    KnownDifference(
      what: "an EncryptionConfiguration that names an unknown resource is refused",
      reason: "a misspelt name would leave Secrets in clear text",
      test: ("System/Python/replacement/settings.py", "test_unknown_resources")),
    KnownDifference(
      what: "CRDs are stored as `apiextensions.k8s.io/v1`, not as `v1beta1`",
      reason: "kube-apiserver reads both",
      test: ("System/Python/review/custom_resources.py", "test_a_crd_is_stored_as_v1")),
    KnownDifference(
      what:
        "an update that keeps an invalid part of a custom resource passes in more cases",
      reason: "an object must always be able to lose its finalizers",
      test: (
        "System/Python/review/custom_resources.py",
        "test_an_object_that_lacks_a_newly_required_field_can_lose_its_finalizer"
      )),
    KnownDifference(
      what:
        "a custom resource without finalizers can be deleted while its conversion webhook is down",
      reason: "an uninstall that removes the webhook first would otherwise never finish",
      test: (
        "KubernetesRules/RegistryTests/Requests/ConversionTests+Writes.swift",
        "deletions need no conversion, unless the object has to be presented"
      )),
    KnownDifference(
      what: "in a `deletecollection`, the rules and expressions of policies see each object's name",
      reason:
        "kube-apiserver leaves the name out, which can be a way around a policy that protects an object by name. Keelson judges each object both with its name and without it",
      test: (
        "System/Python/review/admission.py",
        "test_deleting_a_collection_is_no_way_around_a_protected_name"
      )),
    KnownDifference(
      what: "an ABAC policy with an unknown field, kind or version stops the start",
      reason:
        "kube-apiserver ignores what it does not know, so a misspelt line can allow everything to every user",
      test: (
        "KubernetesRules/RegistryTests/Authorization/ABACTests.swift",
        "a mistake is refused with its line"
      )),
    KnownDifference(
      what:
        "the audit log never has the bodies of requests and responses for Secrets and ConfigMaps",
      reason: "a mistake in the policy then discloses no credentials",
      test: ("System/Python/review/admission.py", "test_a_rule_for_bodies_logs_none_of_a_configmap")
    ),
    KnownDifference(
      what: "webhooks are called over HTTP/1.1",
      reason: "concurrent calls then spread over a Service's endpoints",
      test: (
        "System/Python/review/admission.py",
        "test_a_webhook_that_prefers_http2_is_called_over_http1"
      )),
    KnownDifference(
      what:
        "CEL in configuration files may use `math`, `base64`, `cel.bind`, and lists that mix `dyn` with a type, such as `[claims.sub, 'a']`",
      reason: "a file with which a member has started must not stop the next release",
      test: (
        "ObjectModel/CELTests/KubernetesDialectTests.swift",
        "expressions that compile, but that a new policy must not have"
      )),
    KnownDifference(
      what: "the service `kubernetes` is re-created at once when it is deleted",
      reason: "clients need it; kube-apiserver creates it again a moment later",
      inSessions: [Place("GET /api/v1/namespaces/default/services/kubernetes", "status")]),
    KnownDifference(
      what: "errors about immutable fields show no Go structures and no diffs",
      reason: "Go structures have field names that appear in no manifest",
      inUpdates: [
        Place("", "structures"), Place("Job/template may not", "message"),
        Place("Job/template may not", "causes"),
      ]),
    KnownDifference(
      what:
        "errors in CEL expressions are worded differently, and `%e` formats a number as `1.5e+03`",
      reason: "Keelson has its own CEL compiler",
      examples: [
        Example(
          method: "POST",
          path: "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies",
          body: """
            {"metadata": {"name": "p"}, "spec": {"matchConstraints": {"resourceRules": [
              {"apiGroups": [""], "apiVersions": ["v1"], "resources": ["pods"],
                "operations": ["CREATE"]}]},
              "validations": [{"expression": "object.metadata.name = 'x'"}]}}
            """,
          ours: "spec.validations[0].expression: Invalid value: ",
          theirs: "token recognition error at")
      ]),
    KnownDifference(
      what: "problems with a webhook's certificate are worded differently",
      reason: "Keelson uses a different TLS library",
      examples: [
        Example(
          method: "POST",
          path: "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations",
          body: """
            {"metadata": {"name": "w"}, "webhooks": [{"name": "w.shop.example",
              "clientConfig": {"url": "https://127.0.0.1:PORT"}, "sideEffects": "None",
              "admissionReviewVersions": ["v1"], "rules": [{"apiGroups": [""],
                "apiVersions": ["v1"], "resources": ["configmaps"], "operations": ["CREATE"]}]}]}
            """,
          ours: "w.shop.example", theirs: "x509: "),
        Example(
          method: "POST", path: "/api/v1/namespaces/default/configmaps",
          body: #"{"metadata": {"name": "m"}}"#,
          ours: "tls: the certificate is not signed by a trusted CA",
          theirs: "x509: "),
      ]),
    KnownDifference(
      what: "an invalid selector of a Job is reported once",
      reason: "kube-apiserver reports the same mistake twice",
      inUpdates: [Place("Job/selector may not", "causes")]),
    KnownDifference(
      what:
        "OpenAPI and `kubectl explain` describe all fields of the twenty most used kinds, and only the common fields of the others. The columns of tables have no descriptions. OpenAPI also lacks the allowed values of list elements",
      reason:
        "the descriptions are Keelson's own, and the schema holds only what is needed to validate objects",
      inSessions: [
        Place("GET ", "columnDefinitions.*.description"),
        Place("GET ", "*.object.columnDefinitions.*.description"),
      ]),
    KnownDifference(
      what:
        "by default, `/version`, `/healthz`, `/livez` and `/readyz` need no authentication, and anonymous users never get objects",
      reason: "probes work before there are roles, and no binding can expose the store anonymously",
      examples: [
        Example(
          method: "POST", path: "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings",
          body: """
            {"metadata": {"name": "everybody"}, "roleRef": {"apiGroup":
              "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": "cluster-admin"},
              "subjects": [{"apiGroup": "rbac.authorization.k8s.io", "kind": "Group",
                "name": "system:unauthenticated"}]}
            """,
          ours: #""name":"everybody""#, theirs: "Forbidden"),
        Example(
          path: "/api/v1/namespaces", user: "nobody", ours: "Forbidden", theirs: "NamespaceList"),
      ]),
    KnownDifference(
      what:
        "ComponentStatus lists only the store; `/` and `/readyz?verbose` list a member's own paths and checks",
      reason: "a member has no other components",
      inSessions: [
        Place("GET /api/v1/componentstatuses", "items"), Place("root", "paths"),
        Place("GET /livez?verbose", "text"), Place("GET /readyz?verbose", "text"),
      ]),
    KnownDifference(
      what: "`/version` says `v1.37.0+keelson`, and names the compiler that built it",
      reason: "clients can tell the servers apart",
      inSessions: ["gitVersion", "gitCommit", "goVersion", "compiler"].map {
        Place("GET /version", $0)
      }),
  ]

  /// The differences caused by gaps in the recordings.
  static let ofRecordings = [
    KnownDifference(
      what: "a refusal shows the whole object, and with it who wrote which fields",
      reason: "the object was recorded without that",
      inUpdates: ["message", "causes"].map { Place("Deployment/merge text for a number", $0) }),
    KnownDifference(
      what: "the version is 1.37, and autoscalers have a generation",
      reason: "the recordings are of 1.36",
      inSessions: ["minor", "emulationMinor", "minCompatibilityMinor"].map {
        Place("GET /version", $0)
      } + [
        Place("kubectl autoscale", "metadata.generation"),
        Place("kubectl get hpa", "rows.*.object.metadata.generation"),
      ]),
  ]
}

/// Matches differences against the known ones, and finds the known ones that no longer occur.
struct DifferenceJudge {
  private let places: Set<KnownDifference.Place>
  private(set) var unused: Set<KnownDifference.Place>

  init(_ places: KeyPath<KnownDifference, [KnownDifference.Place]>) {
    self.places = Set(
      (KnownDifference.deliberate + KnownDifference.ofRecordings).flatMap { $0[keyPath: places] })
    unused = self.places
  }

  /// Returns the differences that are not known.
  /// - Parameter exchange: its title, and its method with its target.
  mutating func unknown(
    _ differences: [ResponseDifference], in exchange: [String]
  ) -> [ResponseDifference] {
    differences.filter { difference in
      let known = places.filter { $0.covers(difference, in: exchange) }
      unused.subtract(known)
      return known.isEmpty
    }
  }
}
