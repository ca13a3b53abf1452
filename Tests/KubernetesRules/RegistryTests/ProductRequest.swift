import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonAuthorization
@testable import KeelsonDocuments

/// Requests whose work or output is the product of two sizes.
enum ProductRequest: CaseIterable {
  case roleCoverage, keyInErrors, keyInDuplicates, keyInRules, keyInWarnings, keyInConflicts
  case alternatives, enumeration, pattern, defaults, schemaErrors
  case limitRange, labelKeys, repeatedMerge, freeOperators, sharedResult

  /// Prepares the server, and returns the request. Above sizes of 200, the preparation may fail.
  func request(_ n: Int, _ m: Int, _ server: inout ObjectServer) throws -> ObjectServer.Request {
    func list(_ count: Int, _ element: (Int) -> ByteString) -> ByteString {
      (0..<count).map(element).joined(separator: ", ")
    }
    let key = ByteString(repeating: "k", count: 100 * n)
    func below(_ schema: ByteString) -> ByteString {
      "{type: object, additionalProperties: \(schema)}"
    }
    func each(_ schema: ByteString) -> ByteString { "{type: array, items: \(schema)}" }
    func keyed(_ value: ByteString) -> ByteString { "{? \(key) : \(value)}" }
    let numbers = "[\(list(m) { "\($0)" })]"
    let members = "{\(list(m) { "a\($0): 1" })}"
    let pods = "/api/v1/namespaces/default/pods"

    switch self {
    case .roleCoverage:
      (server.requester, server.isGuarded) = (UserInfo("ann", groups: []), true)
      return try .post(
        "/apis/rbac.authorization.k8s.io/v1/clusterroles",
        "rules: [{apiGroups: [''], verbs: [\(list(n) { "v\($0)" })], resources: [\(list(m) { "r\($0)" })]}]"
      )
    case .keyInErrors: return try server.box(below(each("{type: string}")), keyed(numbers))
    case .keyInDuplicates:
      return try server.box(
        below("{type: array, x-kubernetes-list-type: set, items: {type: integer}}"),
        keyed("[\(list(m) { "\($0), \($0)" })]"))
    case .keyInRules:
      return try server.box(
        below(each("{type: integer, x-kubernetes-validations: [{rule: 'false'}]}")), keyed(numbers))
    case .keyInWarnings: return try server.box(below("{type: object}"), keyed(members))
    case .keyInConflicts:
      var request = try server.box(below(below("{type: integer}")), keyed(members))
      try #require(server.handle(request).status == 201)
      request = try .post(
        request.path + "/a?fieldManager=other",
        "apiVersion: a.example/v1, kind: Box, spec: " + keyed("{\(list(m) { "a\($0): 2" })}"))
      (request.method, request.contentType) = ("PATCH", "application/apply-patch+yaml")
      return request
    case .alternatives:
      return try server.box(each("{type: integer, allOf: [\(list(n) { _ in "{}" })]}"), numbers)
    case .enumeration:
      return try server.box(
        each("{type: integer, enum: [\(list(10 * n) { "\($0 + 1)" }), 0]}"),
        "[\(list(m) { _ in "0" })]")
    case .pattern:
      return try server.box("{type: string, pattern: 'k{\(m)}b'}", key)
    case .defaults:
      return try server.box(
        each("{type: object, properties: {a: {type: string, default: \(key)}}}"),
        "[\(list(m) { _ in "{}" })]")
    case .schemaErrors:
      let inner = "{type: object, properties: {\(list(m / 4 + 1) { "a\($0): {}" })}}"
      let crd = try ObjectServer.boxCRD("{type: object, properties: \(keyed(inner))}")
      return .init(method: "POST", path: ObjectServer.crds, body: crd.json)
    case .limitRange:
      let limits =
        "spec: {limits: [{type: Container, default: {\(list(n) { "a.example/r\($0): '1'" })}}]}"
      try #require(
        server.handle(.post("/api/v1/namespaces/default/limitranges", limits)).status == 201)
      return try .post(pods, "spec: {containers: [\(list(m) { "{name: c\($0), image: i}" })]}")
    case .labelKeys:
      return try .post(
        pods,
        "spec: {topologySpreadConstraints: [{labelSelector: {}, matchLabelKeys: [\(list(m) { _ in "a" })]}]}",
        metadata: "labels: {a: \(key)}")
    case .repeatedMerge:
      let pod = "spec: {containers: [{name: c, image: i, env: [\(list(n) { "{name: e\($0)}" })]}]}"
      try #require(server.handle(.post(pods, pod)).status == 201)
      var request = try ObjectServer.Request.post(
        pods + "/a", "spec: {containers: [\(list(m) { _ in "{name: c, env: [{name: e0}]}" })]}")
      (request.method, request.contentType) = ("PATCH", "application/strategic-merge-patch+json")
      return request
    case .freeOperators:
      let terms = ByteString(repeating: "true && ", count: n)
      return try server.policy(
        "Validating", "validations: [{expression: 'lists.range(\(20 * m)).all(a, \(terms)true)'}]")
    case .sharedResult:
      let patch =
        #"[JSONPatch{op: "test", path: "/a", value: lists.range(\#(m)).map(a, "\#(key)")}]"#
      return try server.policy(
        "Mutating", "mutations: [{patchType: JSONPatch, jsonPatch: {expression: '\(patch)'}}]")
    }
  }
}

extension ObjectServer.Request {
  /// Creates the object `a`. Its fields are in YAML.
  static func post(_ path: ByteString, _ fields: ByteString, metadata: ByteString = "") throws
    -> Self
  {
    Self(
      method: "POST", path: path,
      body: try yaml("{metadata: {name: a, \(metadata)}, \(fields)}").json)
  }
}

extension ObjectServer {
  static let crds = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
  static let boxes = "/apis/a.example/v1/boxes"

  /// - Parameter schema: the schema of `spec`.
  static func boxCRD(_ schema: ByteString, columns: ByteString = "") throws -> Value {
    try yaml(
      """
      {metadata: {name: boxes.a.example}, spec: {group: a.example, scope: Cluster,
       names: {plural: boxes, kind: Box}, versions: [{name: v1, served: true, storage: true,
       additionalPrinterColumns: [\(columns)],
       schema: {openAPIV3Schema: {type: object, properties: {spec: \(schema)}}}}]}}
      """)
  }

  /// Defines the kind `Box`, and returns the request that creates one.
  mutating func box(_ schema: ByteString, _ spec: ByteString) throws -> Request {
    let crd = try Self.boxCRD(schema)
    script?.append(Request(method: "POST", path: Self.crds, body: crd.json))
    if script == nil { kinds.define(crd) }
    return try .post(Self.boxes, "apiVersion: a.example/v1, kind: Box, spec: \(spec)")
  }

  /// Adds a `Validating` or `Mutating` policy that ignores failures, and returns a matching request.
  mutating func policy(_ kind: ByteString, _ spec: ByteString) throws -> Request {
    let path = "/apis/admissionregistration.k8s.io/v1/\(kind.lowercased())admission"
    let rule = "{operations: [CREATE], apiGroups: [''], apiVersions: [v1], resources: [configmaps]}"
    let (ofPolicy, ofBinding) =
      kind == "Mutating" ? ("reinvocationPolicy: Never", "") : ("", "validationActions: [Deny]")
    for (plural, spec) in [
      (
        "policies",
        "\(spec), failurePolicy: Ignore, matchConstraints: {resourceRules: [\(rule)]}, \(ofPolicy)"
      ),
      ("policybindings", "policyName: a, \(ofBinding)"),
    ] {
      let outcome = handle(try .post(path + plural, "spec: {\(spec)}"))
      try #require(outcome.refusal == nil)
    }
    return try .post("/api/v1/namespaces/default/configmaps", "")
  }

  /// Executes a request with a budget, and returns the response of the write path itself.
  mutating func handle(_ request: Request, _ budget: inout WorkBudget) -> Outcome {
    var outcome = Outcome()
    try? budget.run { () throws(APIError) in outcome = handle(request) }
    return outcome
  }
}
