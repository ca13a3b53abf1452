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

  /// The deliberate differences, worded as in docs/reference/kubernetes-api.md.
  static let deliberate = [
    KnownDifference(
      what: "a new CustomResourceDefinition is established at once",
      reason: "kube-apiserver leaves this to a controller, which does it a moment later",
      inSessions: [
        Place("POST /apis/apiextensions.k8s.io/v1/customresourcedefinitions", "status")
      ]),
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
      what: "syntax errors in CEL expressions are worded differently",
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
