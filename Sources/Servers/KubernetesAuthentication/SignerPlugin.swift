internal import KeelsonDocuments
internal import KeelsonHTTPTransport
internal import KeelsonIdentity
internal import KeelsonPrimitives
internal import NIOCore
internal import Synchronization

/// A failed call of an external signer, or a response that cannot be used.
package struct SignerError: Error, CustomStringConvertible {
  package let description: String

  init(_ reason: ByteString) { description = String(reason) }
}

/// A client of the gRPC service `v1.ExternalJWTSigner` on a Unix socket. It checks the form of each response.
///
/// Source: "External ServiceAccount token signing and key management" in
/// https://kubernetes.io/docs/reference/access-authn-authz/service-accounts-admin.
final class SignerPlugin: Sendable {
  struct KeySet: Sendable {
    var keys: [TokenKey]
    /// When the signer has read the keys from their source, in Unix seconds.
    var timestamp: Double
    /// How long the keys may be cached.
    var refreshSeconds: Int64
  }

  struct SignedToken: Sendable {
    var text: ByteString
    var keyID: ByteString
  }

  /// The fields of a protobuf message, by their numbers.
  private struct Message {
    var bytes: [UInt64: [Bytes]] = [:]
    var numbers: [UInt64: Int64] = [:]

    init(_ encoded: Bytes) throws(SignerError) {
      var reader = ByteReader(encoded)
      do throws(DecodingError) {
        while !reader.isAtEnd {
          switch try reader.readTag() {
          case (let number, 0): numbers[number] = Int64(truncatingIfNeeded: try reader.readVarint())
          case (let number, 2):
            bytes[number, default: []].append(Bytes(encoded[try reader.readLengthDelimited()]))
          case (_, let wireType): try reader.skipField(wireType: wireType)
          }
        }
      } catch { throw SignerError("the response is malformed") }
    }

    subscript(number: UInt64) -> Bytes { bytes[number]?.last ?? [] }
  }

  private static let callSeconds: Int64 = 10
  private static let responseBytesMax = 1 << 20
  private static let keyIDBytes = 1...1_024
  private static let lifetimeSecondsMin: Int64 = 600
  private static let refreshSecondsMax: Int64 = 86_400

  let path: String
  private let connection = Mutex<ClientConnection?>(nil)

  init(path: String) { self.path = path }

  /// Returns the longest lifetime of a token that the signer supports, in seconds.
  func lifetimeMax() async throws(SignerError) -> Int64 {
    let seconds = try await call("Metadata").numbers[1] ?? 0
    guard seconds >= Self.lifetimeSecondsMin else {
      throw SignerError(
        "its tokens last at most \(seconds) seconds; \(Self.lifetimeSecondsMin) are required")
    }
    return seconds
  }

  func keys() async throws(SignerError) -> KeySet {
    let response = try await call("FetchKeys")
    let keys = try (response.bytes[1] ?? []).map { encoded throws(SignerError) in
      try Self.key(Message(encoded))
    }
    if keys.isEmpty { throw SignerError("it has no keys") }

    guard let hint = response.numbers[3], hint > 0, response.bytes[2] != nil else {
      throw SignerError("its keys lack a timestamp or a positive refresh hint")
    }
    let time = try Message(response[2]).numbers
    return KeySet(
      keys: keys, timestamp: Double(time[1] ?? 0) + Double(time[2] ?? 0) / 1e9,
      refreshSeconds: min(hint, Self.refreshSecondsMax))
  }

  private static func key(_ message: Message) throws(SignerError) -> TokenKey {
    guard keyIDBytes.contains(message[1].count) else {
      throw SignerError("the ID of a key is empty or too long")
    }

    let id = ByteString(decoding: message[1])
    guard var key = try? TokenKey(publicKey: message[2], id: id) else {
      throw SignerError(
        "the key \(id) is neither RSA with at least 2048 bits, nor ECDSA with P-256, P-384 or P-521"
      )
    }
    key.isPublished = message.numbers[3] ?? 0 == 0
    return key
  }

  /// Has JSON claims signed.
  func sign(_ claims: Bytes) async throws(SignerError) -> SignedToken {
    let payload = Base64.urlEncoded(claims)
    var request = ByteWriter()
    request.appendBytesField(1, payload)
    let response = try await call("Sign", request.bytes)

    let keyID = try Self.keyID(inHeader: response[1])
    guard Base64.urlDecoded(response[2][...])?.isEmpty == false else {
      throw SignerError("the signature is empty or not base64url")
    }

    let dot = [UInt8(ascii: ".")]
    let text = Bytes([response[1], payload, response[2]].joined(separator: dot))
    return SignedToken(text: ByteString(decoding: text), keyID: keyID)
  }

  /// Checks the header of a token, with kube-apiserver's messages.
  private static func keyID(inHeader encoded: Bytes) throws(SignerError) -> ByteString {
    func invalid(_ reason: ByteString) -> SignerError {
      SignerError("while validating header: \(reason)")
    }

    guard let json = Base64.urlDecoded(encoded[...]), let header = try? Value(json: json),
      header.object?.members.allSatisfy({ ["alg", "kid", "typ"].contains($0.name) }) == true
    else { throw invalid("it is not a JSON object with only alg, kid and typ") }
    guard header.string("typ") == "JWT" else { throw invalid("bad type") }

    let algorithm = header.string("alg")
    guard ["RS256", "ES256", "ES384", "ES512"].contains(algorithm) else {
      throw invalid("bad signing algorithm \"\(algorithm.prefix(32))\"")
    }

    let keyID = header.string("kid")
    guard keyIDBytes.contains(keyID.utf8.count) else {
      throw invalid("the key ID is empty or too long")
    }
    return keyID
  }

  private func call(_ method: String, _ request: Bytes = []) async throws(SignerError) -> Message {
    let deadline = NIODeadline.now() + .seconds(Self.callSeconds)
    let connection = try await openConnection()

    let response: Bytes
    do throws(CallStatus) {
      response = try await connection.unary(
        "/v1.ExternalJWTSigner/\(method)", message: request, deadline: deadline)
    } catch {
      throw SignerError("\(method) failed: \(error.message.prefix(256))")
    }
    withExtendedLifetime(connection) {}
    return try Message(response)
  }

  private func openConnection() async throws(SignerError) -> ClientConnection {
    if let open = connection.withLock({ $0 }), open.isOpen { return open }

    var configuration = ClientConfiguration()
    configuration.connectSeconds = Double(Self.callSeconds)
    configuration.maxMessageBytes = Self.responseBytesMax
    do throws(TransportError) {
      let new = try await ClientConnection.connect(
        to: .unix(path: path), configuration: configuration)
      connection.withLock { $0 = new }
      return new
    } catch {
      throw SignerError("cannot connect to \(path): \(error.message)")
    }
  }
}
