internal import Dispatch
internal import KeelsonArchive
internal import KeelsonEnvironment
internal import KeelsonHTTPTransport
internal import KeelsonLinuxEnvironment
internal import KeelsonPrimitives
internal import KeelsonURLs
internal import Synchronization

/// Sends HTTP requests from threads that may block.
final class BlockingHTTPClient: Sendable {
  let environment: [String: String]
  private let caFile: String?
  private let isCancelled: @Sendable () -> Bool
  private let connections = HTTP1ConnectionPool(countMax: 10, idleSeconds: 15)
  /// The loaded CAs, with the contents of the file that they came from.
  private let trust = Mutex<(pem: Bytes, trust: ServerTrust)?>(nil)

  private static let pollInterval = DispatchTimeInterval.milliseconds(100)
  private static let cancelled = BackupFailure(description: "the request was cancelled")

  init(environment: [String: String], caFile: String?, isCancelled: @escaping @Sendable () -> Bool)
  {
    (self.environment, self.caFile, self.isCancelled) = (environment, caFile, isCancelled)
  }

  /// Returns the contents of a file of at most a few megabytes.
  static func contents(of path: String) throws(BackupFailure) -> Bytes {
    do throws(FileError) {
      let file = try LinuxFileSystem().open(path, .read)
      return try file.read(Int(min(file.size(), 4 << 20)), at: 0)
    } catch {
      let kind: BackupFailure.Kind = if case .notFound = error { .notFound } else { .other }
      throw BackupFailure(description: "\(error)", kind: kind)
    }
  }

  /// Sends a request, and waits for its response.
  /// - Parameter usesProxy: false for services of this machine or its host.
  /// - Throws: `TransportError` if there is no response.
  func send(
    _ request: HTTP1Request, to address: HTTPAddress, seconds: Double, limit: Int = 1 << 20,
    usesProxy: Bool = true
  ) throws -> HTTPResponse {
    if isCancelled() { throw Self.cancelled }
    var request = request
    request.host = address.authority
    if usesProxy { request.proxy = try address.proxy(in: environment) }
    let outcome = Mutex<Result<HTTPResponse, TransportError>?>(nil)
    let done = DispatchSemaphore(value: 0)
    request.send(
      to: address.endpoint, trusting: address.isSecure ? try serverTrust() : nil, seconds: seconds,
      limit: limit,
      over: connections
    ) { result in
      outcome.withLock { $0 = result }
      done.signal()
    }
    while true {
      _ = done.wait(timeout: .now() + Self.pollInterval)
      if let result = outcome.withLock({ $0.take() }) { return try result.get() }
      if isCancelled() { throw Self.cancelled }
    }
  }

  func sleep(seconds: Double) throws {
    let end = DispatchTime.now() + seconds
    while DispatchTime.now() < end {
      if isCancelled() { throw Self.cancelled }
      _ = DispatchSemaphore(value: 0).wait(timeout: min(end, .now() + Self.pollInterval))
    }
  }

  /// Returns the CAs of the file, which may have been renewed, or those of the system.
  private func serverTrust() throws -> ServerTrust {
    let pem = try caFile.map(Self.contents) ?? []
    if let caFile, pem.isEmpty { throw BackupFailure(description: "\(caFile) has no certificate") }
    return try trust.withLock { cached in
      if let cached, cached.pem == pem { return cached.trust }
      let trust = try ServerTrust(authorities: pem)
      cached = (pem, trust)
      return trust
    }
  }
}
