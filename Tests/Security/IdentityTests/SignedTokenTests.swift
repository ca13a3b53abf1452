import Foundation
import KeelsonAccess
import KeelsonEnvironment
import KeelsonIdentity
import KeelsonPrimitives
import KeelsonSimulation
import Testing

@Suite("Signed tokens")
struct SignedTokenTests {
  private let clock = SimulatedClock()
  private static let secret = String(repeating: "a secret of some length ", count: 3)

  /// Returns an authenticator whose key files are in a temporary folder.
  private func authenticator(
    _ method: String, private privateKeys: [String] = [], public publicKeys: [String] = []
  ) throws -> Authenticator {
    let folder = NSTemporaryDirectory() + "keelson-keys-\(UUID().uuidString)"
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(atPath: folder) }
    func files(_ keys: [String], _ name: String) throws -> [String] {
      try keys.enumerated().map { number, key in
        let path = folder + "/\(name)\(number)"
        try key.write(toFile: path, atomically: true, encoding: .utf8)
        return path
      }
    }
    var configuration = AuthenticatorConfiguration()
    configuration.hashCost = 4
    configuration.tokens = .signed(
      SignedTokenConfiguration(
        method: try #require(SigningMethod(ByteString(method))),
        publicKeyFiles: try files(publicKeys, "public"),
        privateKeyFiles: try files(privateKeys, "private")))
    return try Authenticator(configuration, clock: clock)
  }

  private static let keys: [(method: String, key: String)] =
    ["RS256", "RS384", "RS512", "PS256", "PS384", "PS512"].map { ($0, TestKeys.rsa) }
    + ["HS256", "HS384", "HS512"].map { ($0, secret) }
    + [("ES256", TestKeys.elliptic), ("EdDSA", TestKeys.edwards)]

  private func token(
    _ authenticator: Authenticator, _ user: AccessName = "ann", at revision: UInt64 = 7,
    of cluster: UInt64 = 1
  ) throws -> String {
    String(
      decoding: try authenticator.signToken(
        for: user, at: AuthRevision(revision), in: ClusterID(cluster)), as: UTF8.self)
  }

  @Test(
    "a token of every method identifies its user and revision until it expires",
    arguments: keys.indices)
  func roundTrip(index: Int) throws {
    let (method, key) = Self.keys[index]
    let authenticator = try authenticator(method, private: [key])
    let token = try token(authenticator, "an \"odd\"\n name")
    let proof = VerifiedCaller(user: "an \"odd\"\n name", revision: AuthRevision(7))
    #expect(authenticator.proof(ofToken: ByteString(token), in: ClusterID(1)) == proof)
    clock.advance(by: .seconds(299))
    #expect(authenticator.proof(ofToken: ByteString(token), in: ClusterID(1)) == proof)
    clock.advance(by: .seconds(2))
    #expect(authenticator.proof(ofToken: ByteString(token), in: ClusterID(1)) == nil)
  }

  @Test("a forged token is rejected: another key, any changed byte, another method, no signature")
  func forged() throws {
    let own = try authenticator("ES256", private: [TestKeys.elliptic])
    let other = try authenticator("ES256", private: [TestKeys.otherElliptic])
    let token = try token(own)
    #expect(own.proof(ofToken: try ByteString(self.token(other)), in: ClusterID(1)) == nil)
    for place in stride(from: 0, to: token.utf8.count, by: 3) {
      var bytes = Array(token.utf8)
      bytes[place] = bytes[place] == 0x41 ? 0x42 : 0x41
      let changed = String(decoding: bytes, as: UTF8.self)
      if changed != token {
        #expect(own.proof(ofToken: ByteString(changed), in: ClusterID(1)) == nil, "byte \(place)")
      }
    }
    // {"alg":"none"}, and an HMAC whose secret is the public key.
    let claims = token.split(separator: ".")[1]
    #expect(own.proof(ofToken: "eyJhbGciOiJub25lIn0.\(claims).", in: ClusterID(1)) == nil)
    let secret = try authenticator("HS256", private: [TestKeys.ellipticPublic])
    #expect(own.proof(ofToken: try ByteString(self.token(secret)), in: ClusterID(1)) == nil)
    for text in ["", ".", "..", "a.b.c", token + ".", String(repeating: "a", count: 100_000)] {
      #expect(own.proof(ofToken: ByteString(text), in: ClusterID(1)) == nil)
    }
  }

  @Test("during a key rotation tokens of both keys are accepted, and the first key signs")
  func rotation() throws {
    let old = try authenticator("ES256", private: [TestKeys.elliptic])
    let new = try authenticator("ES256", private: [TestKeys.otherElliptic])
    let both = try authenticator(
      "ES256", private: [TestKeys.otherElliptic], public: [TestKeys.ellipticPublic])
    #expect(both.proof(ofToken: try ByteString(token(old)), in: ClusterID(1)) != nil)
    #expect(both.proof(ofToken: try ByteString(token(new)), in: ClusterID(1)) != nil)
    let made = try token(both)
    #expect(
      new.proof(ofToken: ByteString(made), in: ClusterID(1)) != nil
        && old.proof(ofToken: ByteString(made), in: ClusterID(1)) == nil)
  }

  @Test("a token is valid in the cluster that it names; one that names none is valid everywhere")
  func clusters() throws {
    let authenticator = try authenticator("HS256", private: [Self.secret])
    let token = try token(authenticator, of: 2)
    for _ in 0..<2 {
      #expect(authenticator.proof(ofToken: ByteString(token), in: ClusterID(1)) == nil)
      #expect(authenticator.proof(ofToken: ByteString(token), in: ClusterID(2)) != nil)
    }
    // A token in the released format: {"exp":99999999999,"revision":7,"username":"ann"}.
    let older =
      "eyJhbGciOiJIUzI1NiIsInR5cCI6IkpXVCJ9"
      + ".eyJleHAiOjk5OTk5OTk5OTk5LCJyZXZpc2lvbiI6NywidXNlcm5hbWUiOiJhbm4ifQ"
      + ".hg_EJekbKESceU1ozrRDEQ4Qm5dXhnHviA-MyZAmzyM"
    for cluster in [1, 2] as [UInt64] {
      let proof = authenticator.proof(ofToken: ByteString(older), in: ClusterID(cluster))
      #expect(proof == VerifiedCaller(user: "ann", revision: AuthRevision(7)))
    }
  }

  @Test(
    "a secret is at least as long as the hash, and the error says how to generate one",
    arguments: [("HS256", 32), ("HS384", 48), ("HS512", 64)])
  func shortSecrets(method: String, least: Int) throws {
    _ = try authenticator(method, private: [String(repeating: "s", count: least)])
    for count in [0, 1, least - 1] {
      #expect {
        try authenticator(method, private: [String(repeating: "s", count: count)])
      } throws: {
        "\($0)".contains("at least \(least); `openssl rand -out FILE \(least)`")
      }
    }
  }

  @Test("a public key alone verifies and does not sign, and a key of another kind is rejected")
  func keyKinds() throws {
    let checker = try authenticator("ES256", public: [TestKeys.ellipticPublic])
    let signer = try authenticator("ES256", private: [TestKeys.elliptic])
    #expect(checker.proof(ofToken: try ByteString(token(signer)), in: ClusterID(1)) != nil)
    #expect(throws: IdentityError.verifyOnly) { try token(checker) }
    for (method, key) in [
      ("RS256", TestKeys.elliptic), ("ES384", TestKeys.elliptic), ("EdDSA", TestKeys.rsa),
      ("ES256", "no key"),
    ] {
      #expect(throws: IdentityError.self) { try authenticator(method, private: [key]) }
    }
    #expect(throws: IdentityError.self) { try authenticator("RS256") }
  }

  @Test("a certificate authenticates as its single common name")
  func certificates() throws {
    #expect(CertificateSubject.commonName(TestKeys.certificateOfAnn) == "ann")
    #expect(CertificateSubject.commonName(TestKeys.certificateOfTwo) == nil)
    #expect(CertificateSubject.commonName(TestKeys.namelessCertificate) == nil)
    for count in 0..<TestKeys.certificateOfAnn.count {
      _ = CertificateSubject.commonName(Bytes(TestKeys.certificateOfAnn.prefix(count)))
    }
    var configuration = AuthenticatorConfiguration()
    configuration.hashCost = 4
    #expect(
      try Authenticator(configuration).proof(ofCertificate: TestKeys.certificateOfAnn) == nil)
    configuration.usesCertificates = true
    #expect(
      try Authenticator(configuration).proof(ofCertificate: TestKeys.certificateOfAnn)
        == VerifiedCaller(user: "ann", isToken: false))
  }
}
