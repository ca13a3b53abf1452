import Foundation
import KeelsonAccess
import KeelsonPrimitives
import Testing

@testable import KeelsonIdentity

@Suite("The keys of token issuers")
struct TokenKeyTests {
  private static let claims = Bytes(#"{"iss":"me"}"#.utf8)

  @Test("sign tokens with their key ID, and are recognized from their published form")
  func published() throws {
    let own = try TokenKey(privateKey: Bytes(TestKeys.rsa.utf8))
    let text = try own.sign(Self.claims)
    let token = try #require(JSONWebToken(Bytes(text.utf8)))
    #expect(token.keyID == own.id && token.method.name == "RS256" && token.claims == Self.claims)
    #expect(own.hasSigned(token))

    let written = try #require(own.webKey)
    let members = try #require(
      JSONSerialization.jsonObject(with: Data(written.utf8)) as? [String: String])
    #expect(members["use"] == "sig" && members["alg"] == "RS256" && members["e"] == "AQAB")
    let methods = try ["RS256", "PS256", "ES256"].map { try #require(SigningMethod($0)) }
    let published = try #require(TokenKey(webKey: byteStrings(members), for: methods))
    #expect(published.id == own.id && published.hasSigned(token))
    #expect(throws: IdentityError.self) { try published.sign(Self.claims) }
    // A method that is not allowed is rejected, whichever key has signed.
    #expect(
      TokenKey(webKey: byteStrings(members), for: Array(methods.dropFirst()))?.hasSigned(token)
        == false)

    let other = try TokenKey(privateKey: TokenKey.makePrivateKey())
    #expect(other.id != own.id && !other.hasSigned(token))
    let changed = text.replacing(".ey", with: ".eY")
    #expect(JSONWebToken(Bytes(changed.utf8)).map(own.hasSigned) != true)
  }

  @Test("may be elliptic curve keys")
  func elliptic() throws {
    let information = try #require(
      Data(
        base64Encoded: TestKeys.ellipticPublic.split(separator: "\n").dropFirst().dropLast()
          .joined()))
    let point = Bytes(information.suffix(64))
    func text(_ number: ArraySlice<UInt8>) -> String {
      String(decoding: Base64.urlEncoded(Bytes(number)), as: UTF8.self)
    }
    var members = [
      "kty": "EC", "crv": "P-256", "x": text(point[..<32]), "y": text(point[32...]),
    ]
    let method = try #require(SigningMethod("ES256"))
    let key = try #require(TokenKey(webKey: byteStrings(members), for: [method]))
    let signer = try SigningKey(
      privateKey: Bytes(TestKeys.elliptic.utf8), method: method, name: "")
    let token = try JSONWebToken.make(header: #"{"alg":"ES256"}"#, claims: Self.claims, by: signer)
    #expect(key.hasSigned(try #require(JSONWebToken(token))))
    for (name, value) in [("x", text(point[32...])), ("crv", "P-999"), ("y", "!"), ("kty", "oct")] {
      members[name] = value
      #expect(TokenKey(webKey: byteStrings(members), for: [method]) == nil, "\(name)")
    }
  }
}

private func byteStrings(_ members: [String: String]) -> [ByteString: ByteString] {
  Dictionary(uniqueKeysWithValues: members.map { (ByteString($0), ByteString($1)) })
}
