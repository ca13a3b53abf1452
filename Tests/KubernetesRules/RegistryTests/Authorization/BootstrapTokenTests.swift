import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonAuthentication
@testable import KeelsonAuthorization
@testable import KeelsonDocuments
@testable import KeelsonSerialization

/// The expected results are those of kube-apiserver 1.34 for the same Secrets.
@Suite("Bootstrap tokens")
struct BootstrapTokenTests {
  private static let text = "abcdef.0123456789abcdef"

  /// Returns the groups of a token's bearer; nil if the token does not authenticate.
  /// - Parameter change: additional or replacement fields of the Secret.
  private static func groups(
    _ change: ByteString = "", type: ByteString = "bootstrap.kubernetes.io/token"
  )
    throws -> [ByteString]?
  {
    let token = try #require(BootstrapToken(text))
    #expect(token.key == Bytes("/registry/secrets/kube-system/bootstrap-token-abcdef".utf8))
    var data = Value.Object()
    let usual =
      #"{"token-id": "abcdef", "token-secret": "0123456789abcdef", "#
      + #""usage-bootstrap-authentication": "true"}"#
    for object in [json(usual), json("{\(change)}")] {
      for member in object.object?.members ?? [] {
        data[member.name] = .string(
          ByteString(Base64.encoded(Bytes((member.value.string ?? "").utf8))))
      }
    }
    let secret = Value.object([
      "apiVersion": "v1", "kind": "Secret", "type": .string(type), "data": .object(data),
    ])
    let requester = token.requester(
      by: StoredRecord(key: token.key, value: secret.json, modRevision: .zero), at: 1_800_000_000)
    #expect(requester == nil || requester?.name == "system:bootstrap:abcdef")
    return requester?.groups
  }

  @Test("consist of an ID and a secret")
  func form() {
    let others = ["", "abcdef", "abcdef.0123456789abcde", "Abcdef.0123456789abcdef", "a.b.c"]
    for text in others { #expect(BootstrapToken(text) == nil) }
  }

  @Test(
    "put their bearers only into bootstrapper groups",
    arguments: [
      ("", []), ("a,a", nil), ("system:bootstrappers:a:b-c", ["system:bootstrappers:a:b-c"]),
      (
        "system:bootstrappers:b,system:bootstrappers:a,system:bootstrappers:b",
        ["system:bootstrappers:a", "system:bootstrappers:b"]
      ),
      ("system:masters", nil), ("system:bootstrappers", nil), ("system:bootstrappers:a,", nil),
      ("system:bootstrappers:A", nil), ("system:bootstrappers:a-", nil),
    ] as [(ByteString, [ByteString]?)])
  func names(given: ByteString, groups: [ByteString]?) throws {
    #expect(
      try Self.groups(#""auth-extra-groups": "\#(given)""#)
        == groups.map { ["system:bootstrappers"] + $0 + ["system:authenticated"] })
  }

  @Test(
    "are valid while their Secret allows it",
    arguments: [
      (#""expiration": "2030-01-01T00:00:00+02:00""#, true), (#""expiration": """#, true),
      (#""expiration": "2020-01-01T00:00:00Z""#, false), (#""expiration": "2030-01-01""#, false),
      (#""token-id": "zzzzzz""#, false), (#""token-secret": "0123456789abcdee""#, false),
      (#""token-secret": """#, false), (#""usage-bootstrap-authentication": "True""#, false),
    ])
  func conditions(change: ByteString, counts: Bool) throws {
    #expect(try (Self.groups(change) != nil) == counts)
    #expect(try Self.groups(change, type: "Opaque") == nil)
  }
}
