import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonAuthentication
@testable import KeelsonAuthorization

@Suite("The user of an OpenID Connect token")
struct OpenIDRulesTests {
  private static let usual =
    #""iss": "https://id.example", "aud": ["kube", "b"], "exp": 2000, "sub": "7", "email": "a@b.c""#

  private static func user(
    _ claims: ByteString = "", at seconds: Int64 = 1_000,
    _ change: (inout OpenIDRules) -> Void = { _ in }
  ) throws -> UserInfo {
    var rules = OpenIDRules(issuer: "https://id.example", client: "kube")
    change(&rules)
    return try rules.user(of: Bytes("{\(usual)\(claims)}".utf8), at: seconds).requester
  }

  @Test("follows from the claims, with the same prefixes as in kube-apiserver")
  func names() throws {
    #expect(try Self.user().name == "https://id.example#7")
    #expect(try Self.user { $0.userPrefix = "" }.name == "7")
    #expect(try Self.user { $0.userClaim = "email" }.name == "a@b.c")
    #expect(
      try Self.user {
        $0.userClaim = "email"
        $0.userPrefix = "oidc:"
      }.name == "oidc:a@b.c")
    let groups: (inout OpenIDRules) -> Void = {
      ($0.groupsClaim, $0.groupsPrefix) = ("roles", "g:")
    }
    #expect(try Self.user(#", "roles": ["x", "y"]"#, groups).groups.prefix(2) == ["g:x", "g:y"])
    #expect(try Self.user(#", "roles": "x""#, groups).groups == ["g:x", "system:authenticated"])
    #expect(try Self.user("", groups).groups == ["system:authenticated"])
    #expect(throws: OpenIDRules.ValidationError.self) { try Self.user(#", "roles": [1]"#, groups) }
  }

  @Test("has no name or group that Kubernetes reserves, unless that is allowed")
  func systemNames() throws {
    let claims: ByteString =
      #", "roles": ["x", "system:masters"], "short": "masters", "id": "system:node:a""#
    let changes: [(inout OpenIDRules) -> Void] = [
      { $0.groupsClaim = "roles" }, { ($0.groupsClaim, $0.groupsPrefix) = ("short", "system:") },
      { ($0.userClaim, $0.userPrefix) = ("id", "") },
    ]
    for change in changes {
      #expect(throws: OpenIDRules.ValidationError.self) { try Self.user(claims, change) }
      _ = try Self.user(claims) {
        change(&$0)
        $0.allowsSystemNames = true
      }
    }
    let prefixed = try Self.user(claims) { ($0.groupsClaim, $0.groupsPrefix) = ("roles", "g:") }
    #expect(!prefixed.isAdministrator)
  }

  @Test("is not authenticated if a claim is missing or differs")
  func refusals() throws {
    let changes: [(inout OpenIDRules) -> Void] = [
      { $0.issuer = "https://other.example" }, { $0.audiences = ["other"] },
      { $0.userClaim = "name" },
      { $0.requiredClaims = [("hd", "b.c")] },
    ]
    for change in changes {
      #expect(throws: OpenIDRules.ValidationError.self) { try Self.user("", change) }
    }
    _ = try Self.user(#", "hd": "b.c""#) { $0.requiredClaims = [("hd", "b.c")] }
    #expect(throws: OpenIDRules.ValidationError.self) { try Self.user(at: 2_001) }
    #expect(throws: OpenIDRules.ValidationError.self) { try Self.user(#", "nbf": 1061"#) }
    // The issuer's clock may be a minute ahead.
    _ = try Self.user(#", "nbf": 1060"#)
    #expect(throws: OpenIDRules.ValidationError.self) {
      try Self.user(#", "email_verified": false"#) { $0.userClaim = "email" }
    }
  }
}
