internal import Glibc
internal import KeelsonArchive
internal import KeelsonDocuments
internal import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import KeelsonURLs
internal import Synchronization

/// An error response of the storage.
struct S3Error: Error, CustomStringConvertible {
  let status: Int
  let code: String
  let message: String

  init(status: Int, _ element: XMLElement?) {
    // The text reaches logs and terminals.
    func printable(_ name: String) -> String {
      String(
        decoding: (element?[name]?.text ?? "").utf8.prefix(300).filter {
          (0x20..<0x7f).contains($0)
        }, as: UTF8.self)
    }
    (self.status, code, message) = (status, printable("Code"), printable("Message"))
  }

  var description: String { code.isEmpty ? "status \(status)" : "\(code): \(message)" }

  var isTransient: Bool {
    // 499 comes from nginx, and 520 to 524 from Cloudflare.
    [408, 429, 499, 500, 502, 503, 504, 520, 521, 522, 523, 524].contains(status)
      || status == 200 && code.isEmpty
      || [
        "InternalError", "ServiceUnavailable", "SlowDown", "RequestTimeout", "IncompleteBody",
        "BadDigest",
        "XAmzContentSHA256Mismatch", "ConditionalRequestConflict", "OperationAborted", "Throttling",
        "ThrottlingException", "KMS.ThrottlingException", "RequestLimitExceeded",
        "IDPCommunicationError", "InvalidIdentityToken",
      ].contains(code)
  }
}

/// An error response of a source of credentials.
struct CredentialRefusal: Error {
  let source: String
  let response: S3Error
}

/// Sends signed requests for one bucket, and repeats those that fail for a passing reason.
final class S3Client: Sendable {
  struct Request {
    var method: String
    /// The object's key, or empty for the bucket.
    var key = ""
    var query: [String: String] = [:]
    var headers: [String: String] = [:]
    var body: Bytes = []
    /// The root element that a successful response must have. A 200 can hold an error, or be cut short.
    var root: String?
    /// A child of the root that shows success whatever the root's name, in which services differ.
    var proof: String?
    var responseBytesMax = 1 << 20
    /// The timeout, without the time for transferring bodies.
    var seconds = 10.0
  }

  private struct State {
    var region: String
    /// The storage's clock minus this machine's, as last seen, and as applied to signatures.
    var clockSkew: Int64 = 0
    var clockCorrection: Int64 = 0
    var hasResponded = false
    var isVersioned = false
  }

  private let bucket: TargetURL.Bucket
  private let endpoint: HTTPAddress?
  private let http: BlockingHTTPClient
  private let chain: CredentialChain
  private let state: Mutex<State>

  /// The number of attempts. There are fewer until the storage has responded once, so that a wrong address fails fast.
  private static let attemptsMax = (first: 4, later: 9)
  /// The lowest transfer rate before a request times out.
  private static let bytesPerSecondMin = 100_000.0

  init(
    _ bucket: TargetURL.Bucket, environment: [String: String],
    isCancelled: @escaping @Sendable () -> Bool
  ) throws {
    self.bucket = bucket
    http = BlockingHTTPClient(
      environment: environment, caFile: bucket.caFile ?? environment["AWS_CA_BUNDLE"],
      isCancelled: isCancelled)
    chain = CredentialChain(http)
    endpoint = try bucket.endpoint ?? Self.configuredEndpoint(environment)
    let region =
      try bucket.region ?? environment["AWS_REGION"] ?? environment["AWS_DEFAULT_REGION"]
      ?? SharedProfile(environment)["region"]
      ?? "us-east-1"
    guard Self.isRegion(region) else {
      throw BackupFailure(description: "\"\(region)\" is not a region")
    }
    state = Mutex(State(region: region))
  }

  /// Source: https://docs.aws.amazon.com/sdkref/latest/guide/feature-ss-endpoints.html.
  private static func configuredEndpoint(_ environment: [String: String]) throws -> HTTPAddress? {
    func address(_ text: String, in setting: String) throws -> HTTPAddress {
      guard let address = HTTPAddress(text) else {
        throw BackupFailure(description: "\(setting) is not a URL")
      }
      return address
    }

    let ignores = environment["AWS_IGNORE_CONFIGURED_ENDPOINT_URLS"]?.lowercased()
    for variable in ["AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL"] {
      if let url = environment[variable] { return try address(url, in: variable) }
    }
    let profile = try SharedProfile(environment)
    guard ignores ?? profile["ignore_configured_endpoint_urls"]?.lowercased() != "true",
      let url = profile.s3Endpoint
    else { return nil }
    return try address(url, in: "endpoint_url in the AWS profile")
  }

  var clockSkew: Int64 { state.withLock { $0.clockSkew } }
  var isVersioned: Bool { state.withLock { $0.isVersioned } }

  /// The headers of a request that creates an object.
  var encryptionHeaders: [String: String] {
    let name = "x-amz-server-side-encryption"
    return [name: bucket.encryption, name + "-aws-kms-key-id": bucket.kmsKeyID].compactMapValues(
      \.self)
  }

  /// Whether a name is safe as a label of a host name.
  static func isRegion(_ name: String) -> Bool {
    (1...63).contains(name.utf8.count) && name.utf8.allSatisfy(isUnreserved) && !name.contains(".")
  }

  static func awsURL(_ service: String, _ region: String) -> String {
    "https://\(service).\(region).amazonaws.com" + (region.hasPrefix("cn-") ? ".cn" : "")
  }

  /// Returns a successful response, and its root element if the request names one.
  /// - Parameter handled: the statuses of errors that are thrown as `S3Error`. Any other becomes a `BackupFailure`.
  @discardableResult
  func send(_ request: Request, handling handled: Set<Int> = []) throws -> (
    response: HTTPResponse, root: XMLElement?
  ) {
    var attempt = 0
    while true {
      attempt += 1
      let (region, hasResponded) = state.withLock { ($0.region, $0.hasResponded) }
      var source = ""
      do {
        let credentials = try chain.credentials(region: region)
        source = credentials.source
        return try sendOnce(request, SignatureV4(credentials: credentials, region: region))
      } catch let error as Retry where attempt < Self.attemptsMax.first {
        if error.renewsCredentials { chain.invalidate() }
      } catch {
        let cause = (error as? Retry)?.cause ?? error
        let response = cause as? S3Error ?? (cause as? CredentialRefusal)?.response
        let isTransient = response?.isTransient ?? (cause is TransportError)
        guard isTransient,
          attempt < (hasResponded ? Self.attemptsMax.later : Self.attemptsMax.first)
        else {
          if let refusal = cause as? S3Error, handled.contains(refusal.status),
            refusal.code != "NoSuchBucket"
          {
            throw refusal
          }
          throw failure(cause, request, credentialsFrom: source)
        }
        let backoff = Backoff(from: .milliseconds(50), to: .seconds(20), hasJitter: true)
        try http.sleep(seconds: backoff.delay(attempt) / .seconds(1))
      }
    }
  }

  /// An error whose cause has been corrected, so that the request is repeated at once.
  private struct Retry: Error {
    var cause: any Error
    var renewsCredentials = false
  }

  private func sendOnce(_ request: Request, _ signer: SignatureV4) throws -> (
    HTTPResponse, XMLElement?
  ) {
    guard var address = endpoint ?? HTTPAddress(Self.awsURL("s3", signer.region)) else {
      throw BackupFailure(description: "\"\(signer.region)\" is not a region")
    }
    // A wildcard certificate does not cover a bucket name with dots.
    let usesPathStyle = bucket.usesPathStyle ?? (endpoint != nil || bucket.name.contains("."))
    if !usesPathStyle { address.host = "\(bucket.name).\(address.host)" }
    let signed = signer.request(
      request.method, host: address.authority,
      path: (usesPathStyle ? "/\(bucket.name)/" : "/") + request.key,
      query: request.query, headers: request.headers, body: request.body,
      at: Int64(time(nil)) + state.withLock { $0.clockCorrection })
    let bytes =
      request.body.count + (request.headers["range"] == nil ? 0 : request.responseBytesMax)
    let response = try http.send(
      signed, to: address, seconds: request.seconds + Double(bytes) / Self.bytesPerSecondMin,
      limit: max(65_536, request.responseBytesMax))
    let serverTime = response.headers.first(named: "date").flatMap {
      Self.seconds(ofDate: String($0))
    }
    state.withLock { state in
      state.hasResponded = true
      // Unlike a request for the bucket's configuration, this needs no further permission.
      if response.headers.first(named: "x-amz-version-id") ?? "null" != "null" {
        state.isVersioned = true
      }
      // The date of a long transfer is that of its start.
      if let serverTime, bytes < 1 << 20, request.method != "POST" {
        state.clockSkew = serverTime - Int64(time(nil))
      }
    }
    let root = response.isPartial ? nil : XMLElement.parse(response.body)
    let hasProof = request.proof.flatMap { root?[$0] } != nil
    if (200..<300).contains(response.status), root?.name != "Error",
      request.root == nil || root?.name == request.root || hasProof
    {
      return (response, root)
    }
    let error = S3Error(status: response.status, root)
    if error.code == "RequestTimeTooSkewed", let serverTime {
      state.withLock { $0.clockCorrection = serverTime - Int64(time(nil)) }
      throw Retry(cause: error)
    }
    if let region = response.headers.first(named: "x-amz-bucket-region").map(String.init)
      ?? root?["Region"]?.text,
      response.status < 500,
      region != signer.region, Self.isRegion(region)
    {
      state.withLock { $0.region = region }
      throw Retry(cause: error)
    }
    if ["ExpiredToken", "InvalidToken", "TokenRefreshRequired", "InvalidAccessKeyId"].contains(
      error.code)
    {
      throw Retry(cause: error, renewsCredentials: true)
    }
    throw error
  }

  private func failure(_ error: any Error, _ request: Request, credentialsFrom source: String)
    -> any Error
  {
    let place = "s3://\(bucket.name)/\(request.key.isEmpty ? bucket.prefix : request.key)"
    if let error = error as? TransportError {
      let advice = "; for a private CA, add the option ca-file, and without TLS, write http://"
      let hint = error.code == .tls ? advice : ""
      let peer = source.isEmpty ? "the source of credentials" : endpoint?.authority ?? "S3"
      return BackupFailure(description: "\(place): \(peer) cannot be reached: \(error)\(hint)")
    }
    if let refusal = error as? CredentialRefusal {
      return BackupFailure(
        description: "\(refusal.source) refused to issue S3 credentials: \(refusal.response)")
    }
    guard let error = error as? S3Error else { return error }
    let reason =
      switch error.code {
      case "NoSuchKey": "it does not exist"
      case "NoSuchBucket": "the bucket \(bucket.name) does not exist"
      case "InvalidAccessKeyId", "SignatureDoesNotMatch", "ExpiredToken", "InvalidToken":
        "the credentials from \(source) are wrong (\(error))"
      case "AccessDenied"
      where ["PUT", "POST"].contains(request.method) && bucket.encryption == nil:
        "the credentials from \(source) may not \(request.method) it, or the bucket requires the option sse (\(error))"
      case "AccessDenied": "the credentials from \(source) may not \(request.method) it (\(error))"
      case "RequestTimeTooSkewed":
        "this machine's clock differs too much from the storage's (\(error))"
      case "" where error.status == 200: "the response is incomplete, or not from an S3 service"
      default: "\(request.method) failed with \(error)"
      }
    let concernsObject =
      ["AccessDenied", "InvalidObjectState", "InternalError"].contains(error.code)
      || error.code.hasPrefix("KMS.") && !error.isTransient
    let isUnreadable = concernsObject && request.method == "GET" && !request.key.isEmpty
    return BackupFailure(
      description: "\(place): \(reason)",
      kind: error.code == "NoSuchKey" ? .notFound : isUnreadable ? .unreadable : .other)
  }

  /// Parses an HTTP date, such as `Sun, 06 Nov 1994 08:49:37 GMT`.
  private static func seconds(ofDate text: String) -> Int64? {
    let words = text.split(separator: " ")
    let months = "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec".split(separator: " ")
    guard words.count == 6, let month = months.firstIndex(of: words[2]) else { return nil }
    return Timestamp.seconds(
      "\(words[3])-\(month < 9 ? "0" : "")\(month + 1)-\(words[1])T\(words[4])Z")
  }
}

extension HTTPResponse {
  /// Whether the body is the requested range of an object. rclone sends one with the status 200.
  var isPartial: Bool {
    status == 206 || status == 200 && headers.first(named: "content-range") != nil
  }
}
