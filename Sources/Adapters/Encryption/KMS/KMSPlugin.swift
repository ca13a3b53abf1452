internal import Dispatch
internal import KeelsonAPIMachinery
internal import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import NIOCore
internal import Synchronization

/// A blocking client of `v2.KeyManagementService` on a Unix socket. Calls are rare, so each has its own connection.
///
/// Source: https://kubernetes.io/docs/tasks/administer-cluster/kms-provider.
struct KMSPlugin: Sendable {
  struct Settings: Hashable, Sendable {
    var name: ByteString
    var path: ByteString
    var timeoutNanoseconds: Int64
  }

  let settings: Settings

  /// Returns the ID of the key with which the plugin encrypts now. Throws unless the plugin is healthy.
  func keyID() throws(EncryptionError) -> Bytes {
    let fields = try call("Status", ByteWriter())
    let (version, health) = (Self.text(fields[1]?.last), Self.text(fields[2]?.last))
    guard health == "ok" else { throw failure("it reports \"\(health)\"") }
    guard version == "v2" || version == "v2beta1" else {
      throw failure("it has the version \"\(version)\", not v2")
    }
    guard let keyID = fields[3]?.last, (1...EncryptionLimits.kmsFieldBytes).contains(keyID.count)
    else { throw failure("its key ID is empty or too long") }
    return keyID
  }

  func wrap(_ seed: Bytes) throws(EncryptionError) -> WrappedSeed {
    let fields = try call("Encrypt", Self.request(seed))
    let wrapped = WrappedSeed(
      ciphertext: fields[1]?.last ?? [], keyID: fields[2]?.last ?? [],
      annotations: (fields[3] ?? []).sorted { isOrdered($0, before: $1) })
    guard wrapped.isValid else {
      throw failure("its ciphertext, key ID or annotations are empty or too long")
    }
    return wrapped
  }

  func unwrap(_ wrapped: WrappedSeed) throws(EncryptionError) -> Bytes {
    var request = Self.request(wrapped.ciphertext)
    request.appendBytesField(3, wrapped.keyID)
    for entry in wrapped.annotations { request.appendBytesField(4, entry) }
    let seed = try call("Decrypt", request)[1]?.last ?? []
    guard wrapped.derivesKeys ? seed.count >= 32 : [16, 24, 32].contains(seed.count) else {
      throw failure("it returned a seed of \(seed.count) bytes", .kmsRejected)
    }
    return seed
  }

  func failure(_ reason: ByteString, _ kind: EncryptionError.Kind = .kmsUnavailable)
    -> EncryptionError
  {
    EncryptionError(kind, "the KMS plugin \(settings.name) at \(settings.path) failed: \(reason)")
  }

  private static func text(_ bytes: Bytes?) -> ByteString {
    ByteString(decoding: bytes?.prefix(256) ?? [])
  }

  /// Starts a request with its payload, and the UID that plugins log.
  private static func request(_ payload: Bytes) -> ByteWriter {
    var writer = ByteWriter()
    writer.appendBytesField(1, payload)
    writer.appendBytesField(
      2, Bytes(RequestStamp.uniqueIdentifier(.random(in: 0 ... .max), .random(in: 0 ... .max)).utf8)
    )
    return writer
  }

  /// Calls a method, and returns the length-delimited fields of the response by their numbers.
  private func call(_ method: ByteString, _ request: ByteWriter) throws(EncryptionError) -> [UInt64:
    [Bytes]]
  {
    let outcome = Mutex<Result<Bytes, EncryptionError>?>(nil)
    let done = DispatchSemaphore(value: 0)
    Task(executorPreference: CallExecutor.shared) {
      let result = await send(method, request.bytes)
      outcome.withLock { $0 = result }
      done.signal()
    }
    done.wait()
    var (reader, fields) = (
      ByteReader(try outcome.withLock { $0 }?.get() ?? []), [UInt64: [Bytes]]()
    )
    do throws(DecodingError) {
      while !reader.isAtEnd {
        switch try reader.readTag() {
        case (let number, 2):
          fields[number, default: []].append(Bytes(reader.bytes[try reader.readLengthDelimited()]))
        case (_, let wireType): try reader.skipField(wireType: wireType)
        }
      }
    } catch { throw failure("its response to \(method) is malformed") }
    return fields
  }

  private func send(_ method: ByteString, _ request: Bytes) async -> Result<Bytes, EncryptionError>
  {
    var configuration = ClientConfiguration()
    configuration.connectSeconds = Double(settings.timeoutNanoseconds) / 1e9
    configuration.maxMessageBytes = 4 * EncryptionLimits.kmsAnnotationBytes
    let deadline = NIODeadline.now() + .nanoseconds(settings.timeoutNanoseconds)
    let connection: ClientConnection
    do throws(TransportError) {
      connection = try await ClientConnection.connect(
        to: .unix(path: String(settings.path)), configuration: configuration)
    } catch { return .failure(failure(ByteString(error.message))) }
    defer { withExtendedLifetime(connection) {} }
    do throws(CallStatus) {
      return .success(
        try await connection.unary(
          "/v2.KeyManagementService/\(method)", message: request, deadline: deadline))
    } catch {
      let isOutage =
        method != "Decrypt" || [.unavailable, .deadlineExceeded, .cancelled].contains(error.code)
      return .failure(
        failure("\(method): \(error.message)", isOutage ? .kmsUnavailable : .kmsRejected))
    }
  }
}

/// Runs the calls outside Swift's shared thread pool, whose threads may all be waiting for them.
private final class CallExecutor: TaskExecutor {
  static let shared = CallExecutor()

  private let queue = DispatchQueue(label: "keelson-kms")

  func enqueue(_ job: consuming ExecutorJob) {
    let job = UnownedJob(job)
    queue.async { unsafe job.runSynchronously(on: self.asUnownedTaskExecutor()) }
  }
}
