import KeelsonAuthentication
import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonAuthorization
@testable import KeelsonDocuments
@testable import KeelsonRequests

@Suite("Authentication and authorization reviews")
struct ReviewTests {
  private static func server(_ groups: ByteString...) -> ObjectServer {
    var server = ObjectServer()
    server.requester.name = "jane"
    server.requester.groups = groups
    return server
  }

  private static func sendRequest(_ server: ObjectServer, _ kind: ByteString, _ spec: ByteString)
    -> Value
  {
    var server = server
    let group =
      kind.contains("Access") || kind.contains("Rules") ? "authorization" : "authentication"
    return server.post(
      json(#"{"apiVersion": "\#(group).k8s.io/v1", "kind": "\#(kind)", "spec": \#(spec)}"#)
    ).received
  }

  @Test("administrators may do everything, and others nothing")
  func access() {
    let query = #"{"resourceAttributes": {"verb": "delete", "resource": "nodes"}}"#
    for (groups, isAllowed) in [("system:masters", true), ("team", false)] {
      let own = Self.sendRequest(Self.server(groups), "SelfSubjectAccessReview", query)
      #expect(own[path: "status", "allowed"] == .bool(isAllowed))
      let other = Self.sendRequest(
        Self.server("system:masters"), "SubjectAccessReview",
        #"{"groups": ["\#(groups)"], "nonResourceAttributes": {"path": "/", "verb": "get"}}"#)
      #expect(other[path: "status", "allowed"] == .bool(isAllowed))
    }
    let incomplete = Self.sendRequest(Self.server(), "SelfSubjectAccessReview", "{}")
    #expect(
      incomplete.string("message").hasSuffix(
        "exactly one of nonResourceAttributes or resourceAttributes must be specified"))
  }

  @Test("another API server may use the older version, and gets the response in it")
  func formerReview() throws {
    let resource = try #require(
      ResourceTable.kubernetes.served(
        group: "authorization.k8s.io", version: "v1", resource: "subjectaccessreviews",
        subresource: nil))
    let old =
      #"{"apiVersion":"authorization.k8s.io/v1beta1","spec":{"user":"ann","group":["devs"]}}"#
    let review = try #require(LegacyReview(Bytes(old.utf8), for: resource))
    let query = json(ByteString(decoding: review.request))
    #expect(query.string("apiVersion") == "authorization.k8s.io/v1")
    #expect(query[path: "spec", "groups"] == .array(["devs"]))
    #expect(review.downgrade(query) == json(old))
    let new = old.replacing("v1beta1", with: "v1")
    #expect(LegacyReview(Bytes(new.utf8), for: resource) == nil)
  }

  @Test("a token review returns the token's user")
  func token() {
    var server = Self.server()
    server.tokens = ["secret": server.requester]
    let known = Self.sendRequest(server, "TokenReview", #"{"token": "secret"}"#)
    #expect(known[path: "status", "user", "username"] == "jane")
    #expect(known[path: "status", "authenticated"] == true)
    for spec in [#"{"token": "other"}"#, #"{"token": "secret", "audiences": ["vault"]}"#] {
      let unknown = Self.sendRequest(server, "TokenReview", spec)
      #expect(unknown[path: "status", "authenticated"] == nil)
    }
    server.tokenRules.apiAudiences = ["a", "vault"]
    let meant = Self.sendRequest(
      server, "TokenReview", #"{"token": "secret", "audiences": ["vault"]}"#)
    #expect(meant[path: "status", "audiences"] == .array(["vault"]))
  }
}
