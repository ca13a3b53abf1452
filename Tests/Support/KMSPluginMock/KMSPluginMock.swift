import KeelsonCiphers
import KeelsonHTTPServer
import KeelsonHTTPTransport
public import KeelsonPrimitives
import Synchronization

/// A KMS v2 plugin on a Unix socket. It encrypts seeds with AES-GCM, and binds them to nothing.
public final class KMSPluginMock: Sendable {
  public enum Health: Sendable {
    case healthy
    /// Every call fails.
    case down
    /// No call gets a response.
    case frozen
  }

  public struct State: Sendable {
    public var health = Health.healthy
    public var keyID = "kek-1"
    /// The number of calls, by method.
    public var calls: [String: Int] = [:]
  }

  public let path: String
  private let cipher: AESGCM
  private let shared = Mutex(State())
  private let server = HTTPServer(eventLoops: 1)

  public var state: State {
    get { shared.withLock { $0 } }
    set { shared.withLock { $0 = newValue } }
  }

  /// The provider for an EncryptionConfiguration, in YAML.
  public var provider: String {
    "kms: {apiVersion: v2, name: mock, endpoint: 'unix://\(path)', timeout: 5s}"
  }

  public init(path: String, key: Bytes = Bytes(repeating: 7, count: 32)) async throws {
    (self.path, cipher) = (path, AESGCM(key: key, associatedData: []))
    var router = CallRouter()
    for method in ["Status", "Encrypt", "Decrypt"] {
      router.registerUnary("/v2.KeyManagementService/" + method) { [weak self] in
        self?.serve(method, $0, $1)
      }
    }
    var configuration = ServerConfiguration()
    configuration.calls = router
    _ = try await server.bind(to: .unix(path: path), configuration: configuration)
  }

  deinit { Task { [server] in await server.shutdown(graceSeconds: 0) } }

  private func serve(_ method: String, _ call: ServerCall, _ request: Bytes) {
    let state = shared.withLock {
      $0.calls[method, default: 0] += 1
      return $0
    }
    if state.health == .frozen { return }
    if state.health == .down { return call.finish(CallStatus(.unavailable, "the vault is sealed")) }
    var (reader, fields) = (ByteReader(request), [UInt64: Bytes]())
    while let tag = try? reader.readTag(), let range = try? reader.readLengthDelimited() {
      fields[tag.field] = Bytes(request[range])
    }
    let annotation = Self.message([Bytes("note.kms.example.com".utf8), Bytes("hello".utf8)])
    switch method {
    case "Status": call.finish(Self.message(["v2", "ok", state.keyID].map { Bytes($0.utf8) }))
    case "Encrypt":
      call.finish(
        Self.message([cipher.sealed(fields[1] ?? []), Bytes(state.keyID.utf8), annotation]))
    default:
      guard fields[2] != nil, fields[3] != nil, fields[4] == annotation,
        let seed = cipher.opened((fields[1] ?? [])[...])
      else {
        return call.finish(CallStatus(.invalidArgument, "it is not my ciphertext"))
      }
      call.finish(Self.message([seed]))
    }
  }

  private static func message(_ fields: [Bytes]) -> Bytes {
    var writer = ByteWriter()
    for (index, field) in fields.enumerated() { writer.appendBytesField(UInt64(index + 1), field) }
    return writer.bytes
  }
}
