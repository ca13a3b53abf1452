import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments
@testable import KeelsonRequests
@testable import KeelsonSerialization

@Suite("Options of lists and watches")
struct ListOptionsTests {
  private static func options(
    _ query: ByteString, _ resource: ByteString = "pods", version: ByteString = "v1"
  ) throws -> ListOptions {
    try ListOptions(QueryParameters(query), Samples.type(resource), version: version)
  }

  @Test("select the resource version semantics")
  func states() throws {
    #expect(try Self.options("").consistency == .newest)
    #expect(try Self.options("resourceVersion=0").consistency == .notOlderThan(.zero))
    #expect(try Self.options("resourceVersion=5").consistency == .notOlderThan(Revision(5)))
    #expect(try Self.options("resourceVersion=5&limit=1").consistency == .exactly(Revision(5)))
    #expect(
      try Self.options("resourceVersion=5&resourceVersionMatch=Exact").consistency
        == .exactly(Revision(5)))
    let watch = try Self.options("watch")
    #expect(watch.isWatch && watch.sendsInitialEvents && watch.consistency == .newest)
    #expect(try !Self.options("watch=1&resourceVersion=5").sendsInitialEvents)
    #expect(try !Self.options("watch=false").isWatch)
    let last = try Self.options("watch=1&resourceVersion=\(UInt64.max)")
    #expect(last.consistency == .notOlderThan(Revision(.max - 1)), "a watch begins behind it")
    #expect(try Self.options("limit=5").limit == 5)
    #expect(try Self.options("limit=5&resourceVersion=0").limit == 0)
  }

  @Test(
    "are rejected with kube-apiserver's messages",
    arguments: [
      (
        "limit=99999999999999999999",
        "strconv.ParseInt: parsing \"99999999999999999999\": value out of range"
      ),
      ("timeoutSeconds=", "strconv.ParseInt: parsing \"\": invalid syntax"),
      ("resourceVersion=-1", "strconv.ParseUint: parsing \"-1\": invalid syntax"),
      ("resourceVersionMatch=Exact&resourceVersion=0", "is forbidden for resourceVersion \"0\""),
      ("sendInitialEvents=true", "sendInitialEvents is forbidden for list"),
      ("watch=1&resourceVersionMatch=NotOlderThan", "unless sendInitialEvents is provided"),
      ("labelSelector=a%20b", "unable to parse requirement: found 'b', expected: in, notin, ="),
      ("labelSelector=a,", "found '', expected: identifier after ','"),
      ("labelSelector=a%20in%20b", "found 'b' expected: '('"),
      ("labelSelector=-a", "Invalid value: \"-a\": name part must consist of alphanumeric"),
      ("labelSelector=a%3D-b", "values[0][a]: Invalid value: \"-b\": a valid label must be"),
      ("fieldSelector=spec.image%3Dx", "field label not supported: spec.image"),
      ("fieldSelector=metadata.name%3Da%3Db", "unescaped character in value: 61"),
      ("continue=e30", "continue key is not valid"), ("continue=%21", "illegal base64 data"),
    ])
  func refusals(query: ByteString, message: ByteString) {
    #expect {
      try Self.options(query)
    } throws: { error in
      (error as? APIError)?.message.contains(message) ?? false
    }
  }

  @Test("name fields that each kind has")
  func fields() throws {
    #expect(throws: Never.self) { try Self.options("fieldSelector=type%3DOpaque", "secrets") }
    #expect(throws: Never.self) {
      try Self.options("fieldSelector=spec.color%3Dred", "gadgets.shop.example")
    }
    #expect(throws: APIError.self) {
      try Self.options("fieldSelector=spec.size%3D3", "gadgets.shop.example")
    }
    #expect(throws: APIError.self) {
      try Self.options("fieldSelector=spec.color%3Dred", "gadgets.shop.example", version: "v1beta1")
    }
  }

  @Test(
    "select objects by labels and fields, in either storage encoding",
    arguments: [
      ("labelSelector=app%3Dweb", true), ("labelSelector=app%20notin%20(web,api)", false),
      ("labelSelector=!app", false), ("labelSelector=z%3E0,app", true),
      ("labelSelector=z%3C1", false),
      ("fieldSelector=metadata.name%3Dp", true), ("fieldSelector=metadata.namespace!%3Da", false),
      ("fieldSelector=spec.nodeName%3Dn1,status.phase!%3DFailed", true),
      ("fieldSelector=spec.hostNetwork%3Dfalse", true), ("fieldSelector=spec.host%3Dn2", false),
      ("fieldSelector=status.podIP%3D", true),
    ])
  func choices(query: ByteString, isMeant: Bool) throws {
    let options = try Self.options(query)
    let record = try Samples.record(Samples.pod)
    #expect(options.selector.matches(record) == isMeant)
    #expect(options.selector.matches(json(Samples.pod)) == isMeant)
    var asJSON = record
    asJSON.value = json(Samples.pod).json
    #expect(options.selector.matches(asJSON) == isMeant)
  }

  @Test("can select a single name")
  func singleName() throws {
    #expect(try Self.options("fieldSelector=metadata.name%3Dp").selector.singleName == "p")
    #expect(try Self.options("fieldSelector=metadata.name!%3Dp").selector.singleName == nil)
  }

  @Test("take the name of a single object from a legacy path")
  func oldPath() throws {
    let request = try RequestPath("/api/v1/watch/namespaces/a/pods/p", in: RequestPathTests.table)
    guard case .objects(let path) = request else { throw APIError.unknownResource }
    func options(_ query: ByteString) throws -> ListOptions {
      try ListOptions(
        QueryParameters(query), Samples.type("pods"), version: "v1", path: path)
    }
    #expect(try options("").isWatch && options("").selector.singleName == "p")
    #expect(throws: Never.self) { try options("fieldSelector=metadata.name%3Dp") }
    #expect(throws: APIError.self) { try options("fieldSelector=metadata.name%3Dq") }
    for (node, isMeant) in [("n1", true), ("n2", false)] {
      let query = "fieldSelector=spec.nodeName%3D\(node),metadata.name%3Dp"
      #expect(try options(query).selector.matches(json(Samples.pod)) == isMeant)
    }
  }

  @Test("continue where another server stopped, and nowhere else")
  func tokens() throws {
    let prefix = Bytes("/registry/configmaps/raw/".utf8)
    let token = ContinueToken(
      after: prefix + Bytes("c2".utf8), prefix: prefix, revision: Revision(1078))
    #expect(token.text == "eyJ2IjoibWV0YS5rOHMuaW8vdjEiLCJydiI6MTA3OCwic3RhcnQiOiIvYzJcdTAwMDAifQ")
    #expect(try ContinueToken(token.text) == token)
    #expect(token.key(prefix: prefix) == prefix + Bytes("c2\0".utf8))
    #expect(try ContinueToken(token.atLatestRevision.text).revision == nil)
    for start in ["../secrets/s", "/../s", "a//b", "/", "./a", "a/"] {
      let json = #"{"v":"meta.k8s.io/v1","rv":5,"start":"\#(start)"}"#
      let text = Base64.encoded(Bytes(json.utf8)).filter { $0 != "=" }
      #expect(throws: APIError.self, "\(start)") { try ContinueToken(ByteString(text)) }
    }
  }
}
