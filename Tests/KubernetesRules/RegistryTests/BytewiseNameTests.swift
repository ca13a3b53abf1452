import KeelsonPrimitives
import KeelsonTestSupport
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonAuthorization
@testable import KeelsonDocuments

@Suite("Names compare bytes")
struct BytewiseNameTests {
  /// Two spellings of one character, which Swift's strings treat as equal.
  private static let spellings = ["\u{e9}", "e\u{301}"]

  private static func role(_ name: ByteString) -> Value {
    json(
      """
      {"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "Role",
       "metadata": {"name": "\(name)", "namespace": "team"}}
      """)
  }

  @Test("a namespace is deleted with objects whose names start with a combining mark")
  func combiningMark() throws {
    var cluster = try ControlledCluster()
    let namespace = try cluster.create("{apiVersion: v1, kind: Namespace, metadata: {name: team}}")
    for name in Self.spellings + ["\u{301}reader"] { try cluster.create(Self.role(name).jsonText) }
    #expect(cluster.names(in: "roles/team").count == 3)
    try cluster.delete(namespace)
    try cluster.settle()
    #expect(try cluster.get(namespace) == nil)
  }

  @Test(
    "the controllers do not normalize an owner reference",
    arguments: ["apiVersion", "kind", "name", "uid"])
  func ownerReference(field: String) throws {
    var cluster = try ControlledCluster()
    let namespace = try cluster.create("{apiVersion: v1, kind: Namespace, metadata: {name: team}}")
    // Sorting this run takes quadratic time.
    let marks = (["\u{301}", "\u{316}"] as [String]).map { String(repeating: $0, count: 50_000) }
      .joined()
    let owner = json(#"{"apiVersion": "v1", "kind": "Secret", "name": "b", "uid": "u"}"#)
      .with(ByteString(field), .string("a\(marks)"))
    let seconds = try cpuSeconds {
      try cluster.create(
        """
        {"apiVersion": "v1", "kind": "ConfigMap",
         "metadata": {"name": "c", "namespace": "team", "ownerReferences": [\(owner.jsonText)]}}
        """)
      try cluster.settle()
      try cluster.delete(namespace)
      try cluster.settle()
    }
    #expect(try cluster.get(namespace) == nil)
    #expect(seconds < 3)
  }

  @Test("a name cannot hide a slash or a percent sign in front of a combining mark")
  func forbiddenCharacters() {
    var server = ObjectServer()
    server.create("v1", "Namespace", "team")
    for name in ["a/\u{301}b", "a%\u{301}b"] { #expect(server.post(Self.role(name)).status == 422) }
  }

  @Test("an update cannot give an object another spelling of its name")
  func update() {
    var server = ObjectServer()
    server.create("v1", "Namespace", "team")
    #expect(server.post(Self.role(Self.spellings[0])).status == 201)
    let outcome = server.handle(
      .init(
        method: "PUT", path: "/apis/rbac.authorization.k8s.io/v1/namespaces/team/roles/%C3%A9",
        body: Self.role(Self.spellings[1]).json))
    #expect(outcome.status == 400)
  }

  @Test("values, map keys, selector terms and RBAC rules in different spellings are distinct")
  func values() {
    #expect(Set(Self.spellings.map(Value.string)).count == 2)
    #expect(Set(Self.spellings.map { Value.object([$0: 1]) }).count == 2)
    #expect(Set(Self.spellings.map { FieldTerm(field: "a", value: $0, isEqual: true) }).count == 2)
    let rules = Self.spellings.map {
      PolicyRule(verbs: ["get"], apiGroups: [""], resources: ["pods"], resourceNames: [$0])
    }
    #expect(rules[0] != rules[1])
    #expect(PolicyRule.compact(rules).count == 2)
  }

  @Test("field managers in different spellings are distinct")
  func managers() {
    var server = ObjectServer()
    var outcome = ObjectServer.Outcome()
    for (manager, key) in [("%C3%A9", "a"), ("e%CC%81", "b")] {
      let body = #"{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "m"}, "#
      outcome = server.handle(
        .init(
          method: "PATCH", path: "/api/v1/namespaces/default/configmaps/m?fieldManager=\(manager)",
          body: Bytes((body + #""data": {"\#(key)": "1"}}"#).utf8),
          contentType: "application/apply-patch+yaml"))
    }
    #expect(outcome.received["data"] == json(#"{"a": "1", "b": "1"}"#))
  }

  @Test("paths are split at bytes, and compared by them")
  func paths() {
    func status(_ mounts: ByteString) -> Int {
      var server = ObjectServer()
      return server.post(
        json(
          """
          {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "p"},
           "spec": {"volumes": [{"name": "v", "emptyDir": {}}],
            "containers": [{"name": "c", "image": "i", "volumeMounts": [\(mounts)]}]}}
          """)
      ).status
    }
    let mounts = Self.spellings.map { #"{"name": "v", "mountPath": "/\#($0)"}"# }
    #expect(status(mounts.joined(separator: ",")) == 201)
    for path in ["../\u{301}a", "/\u{301}a"] {
      #expect(status(#"{"name": "v", "mountPath": "/m", "subPath": "\#(path)"}"#) == 422)
    }
  }
}
