import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonAuthentication
@testable import KeelsonDocuments

@Suite("The makers of a service account token")
struct TokenMakersTests {
  private var revocations = StoredRevocations()

  /// Returns the claims as a member reads them from the signed token.
  private func token(
    of account: ByteString = "ci", by sender: UserInfo?, as other: UserInfo? = nil,
    with credential: ServiceAccountClaims? = nil, pod: ByteString? = nil
  ) throws -> ServiceAccountClaims {
    var claims = ServiceAccountClaims(
      issuer: "issuer", audiences: ["api"], id: "1", start: 1_000, end: 9_000, namespace: "shop",
      account: .init(name: account, uid: "1"))
    claims.pod = pod.map { .init(name: $0, uid: "2") }
    if let sender {
      claims.makers = try TokenMakers(
        sender: sender, requester: other ?? sender, credential: credential, revocations)
    }
    return try #require(ServiceAccountClaims(claims.json))
  }

  private func isValid(_ claims: ServiceAccountClaims) -> Bool {
    claims.errorMessage(after: revocations) == nil
  }

  private func user(_ name: ByteString) -> UserInfo { UserInfo(name, groups: []) }

  @Test("a revocation ends the earlier tokens of that user, whatever the clocks say")
  mutating func revocation() throws {
    let other = try token(by: user("bob"))
    for seconds: Int64 in [5_000, 10, 1_000] {
      let own = try token(by: user("ann"))
      #expect(isValid(own))
      _ = revocations.revoke("ann", at: seconds)
      #expect(!isValid(own))
    }
    #expect(isValid(other))
  }

  @Test(
    "a token ends with any user who has led to it",
    arguments: ["ann", "boss", "system:serviceaccount:shop:ci"] as [ByteString])
  mutating func chain(name: ByteString) throws {
    var claims = try token(by: user("ann"), as: user("boss"))
    // An account that renews its own token does not lengthen the chain.
    for _ in 0..<2 * TokenMakers.countMax {
      claims = try token(by: claims.requester, with: claims)
    }
    #expect(isValid(claims))
    _ = revocations.revoke(name, at: 2_000)
    #expect(!isValid(claims))
  }

  @Test("a chain of too many accounts is refused, and not cut")
  func longChain() throws {
    var claims = try token(by: user("ann"))
    for number in 1..<TokenMakers.countMax {
      claims = try token(of: "a\(number)", by: claims.requester, with: claims)
    }
    #expect(throws: APIError.self) { try token(by: claims.requester, with: claims) }
  }

  @Test("a kubelet's token has kube-apiserver's claims, and outlives every revocation")
  mutating func kubelet() throws {
    let kubelet = UserInfo("system:node:n", groups: [UserInfo.nodes])
    let claims = try token(by: kubelet, pod: "web")
    let borrowed = try token(by: user("ann"), as: kubelet, pod: "web")
    let plain = try token(by: nil, pod: "web")
    #expect(claims.json == plain.json)

    for name in [kubelet.name, "ann", StoredRevocations.name(ofAccountsIn: "")] {
      _ = revocations.revoke(name, at: 2_000)
    }
    #expect(isValid(claims))
    #expect(!isValid(borrowed))
  }

  @Test(
    "a token without makers ends with its namespace's entry",
    arguments: [("shop", false), ("", false), ("bank", true)] as [(ByteString, Bool)])
  mutating func unattributed(namespace: ByteString, survives: Bool) throws {
    let (old, new) = (try token(by: nil), try token(by: user("bob")))
    _ = revocations.revoke(StoredRevocations.name(ofAccountsIn: namespace), at: 2_000)
    #expect(isValid(old) == survives)
    #expect(isValid(new))
  }

  @Test(
    "a token that was requested with one without makers ends with that one's entry",
    arguments: [("shop", false), ("", false), ("bank", true)] as [(ByteString, Bool)])
  mutating func descendant(namespace: ByteString, survives: Bool) throws {
    let (old, ofPod) = (try token(by: nil), try token(by: nil, pod: "operator"))
    let child = try token(by: old.requester, with: old)
    let grandchild = try token(of: "other", by: child.requester, with: child)
    let ofOperator = try token(by: ofPod.requester, with: ofPod)
    _ = revocations.revoke(StoredRevocations.name(ofAccountsIn: namespace), at: 2_000)
    #expect(isValid(child) == survives)
    #expect(isValid(grandchild) == survives)
    #expect(isValid(ofOperator))
  }

  @Test("merged revocations keep the later cutoff of each user")
  mutating func merging() {
    var other = StoredRevocations()
    _ = revocations.revoke("ann", at: 20)
    _ = other.revoke("ann", at: 10)
    _ = other.revoke("bob", at: 30)
    let risen = revocations.merge(other)
    #expect(risen == ["bob"])
    #expect(revocations.minNotBefore(of: "ann") == 20)
    #expect(revocations.include(other))
  }
}
