internal import KeelsonAPIMachinery
public import KeelsonAccess
internal import KeelsonAudit
internal import KeelsonAuthentication
internal import KeelsonDocuments
internal import KeelsonKubernetesRuntime
internal import KeelsonPrimitives
internal import KeelsonRequests

/// Audits calls to the etcd API with the same policy as requests to the Kubernetes API.
extension AuditLog: CallAudit {
  public func begin(_ call: AuditedCall) -> (any AuditedResponse)? {
    let received = Self.now
    let sender: UserInfo? = call.user.map {
      $0.isEmpty ? .anonymous : UserInfo($0, groups: call.groups)
    }
    func record(_ attributes: RequestAttributes) -> AuditRecord? {
      AuditRecord(
        RequestIdentifier.make(), attributes, target: Self.target(of: call), by: sender,
        from: RequestSource.addresses(
          forwardedFor: "", realAddress: "", peer: ByteString(call.address)),
        userAgent: ByteString(call.program), at: received, policy)
    }
    // A transaction is audited if any of its operations would be, so that one cannot hide behind the others.
    var found =
      call.uses.isEmpty
      ? record(RequestAttributes(call: ByteString(call.path), verb: "post"))
      : call.uses.lazy.compactMap { use, keys in
        record(RequestAttributes(use, of: keys, by: ByteString(call.path)))
      }.first
    if let issued = Self.issuedCertificate(in: call) {
      found = issued.record(by: sender, from: ByteString(call.address), policy) ?? found
    }
    guard let found else { return nil }
    return AuditedCallResponse(found, in: self, isUnlogged: !addAhead(found, at: received))
  }

  /// Returns the certificate that a client reports with a read of a single key. Other calls must not hide behind a report.
  private static func issuedCertificate(in call: AuditedCall) -> IssuedCredential? {
    guard call.uses.count == 1, let (use, keys) = call.uses.first, use == .read, keys.isSingleKey,
      keys.key.starts(with: StoredCA.issuedPrefix)
    else { return nil }
    return IssuedCredential(certificate: Bytes(keys.key.dropFirst(StoredCA.issuedPrefix.count)))
  }

  /// Formats the gRPC method and the names in the request as a URL.
  private static func target(of call: AuditedCall) -> ByteString {
    var target = ByteString(call.path)
    for (index, name) in call.names.enumerated() {
      target += (index == 0 ? "?" : "&") + "\(name.field)=" + PercentEncoding.encoded(name.text)
    }
    return target
  }
}

/// Audits the response to a gRPC call, and its completion on `deinit`.
///
/// `@unchecked Sendable`: confined to the call's event loop.
private final class AuditedCallResponse: AuditedResponse, @unchecked Sendable {
  private let log: AuditLog
  private var record: AuditRecord
  let isUnlogged: Bool

  /// The Kubernetes `Status` reasons of HTTP status codes.
  private static let reasons = [
    400: "BadRequest", 401: "Unauthorized", 403: "Forbidden", 404: "NotFound", 409: "Conflict",
    429: "TooManyRequests", 503: "ServiceUnavailable", 504: "Timeout",
  ]

  init(_ record: AuditRecord, in log: AuditLog, isUnlogged: Bool) {
    self.isUnlogged = isUnlogged
    self.record = record
    self.log = log
  }

  deinit { log.add(record, .responseComplete) }

  func recordResponse(_ code: Int, _ message: String) {
    if code >= 400 {
      record.setError(APIError(code, Self.reasons[code] ?? "", ByteString(message)))
    }
    record.setStatusCode(code)
    if record.isLongRunning, code < 400 { log.add(record, .responseStarted) }
  }
}

extension RequestAttributes {
  /// Translates an operation on keys into Kubernetes request attributes.
  fileprivate init(_ use: KeyUse, of keys: KeyRange, by method: ByteString) {
    let object = KeyedObject(keys)
    let isSingle = object.map { !$0.name.isEmpty } ?? keys.isSingleKey
    let verb =
      switch use {
      case .read, .condition: isSingle ? "get" : "list"
      case .watch: "watch"
      case .write(isThere: .some(false), value: _): "create"
      case .write: "update"
      case .delete: isSingle ? "delete" : "deletecollection"
      }
    self.init(
      call: method, verb: verb, group: object?.group ?? "", resource: object?.resource ?? "",
      namespace: object?.namespace ?? "", name: object?.name ?? "")
  }
}

/// The Kubernetes object or collection that a key range addresses.
private struct KeyedObject {
  private(set) var group = RequestAttributes.all
  private(set) var resource = RequestAttributes.all
  private(set) var namespace = ""
  private(set) var name = ""

  /// Parses a key range. Returns nil if it is outside `/registry/`.
  init?(_ keys: KeyRange) {
    guard keys.divided(by: KeyRequests.keys).inside != nil else { return nil }
    let location = KeyRequests(.kubernetes).location(of: keys)
    if let type = location.type {
      (group, resource) = (type.group, type.plural)
      (namespace, name) = (location.namespace, location.name)
      return
    }
    // Custom resources are stored under /registry/GROUP/PLURAL/, with or without a namespace.
    let parts = keys.key.split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false)
      .map { ByteString(decoding: $0) }
    guard (5...6).contains(parts.count), parts[2].contains(".") else { return }
    let prefix = parts.prefix(4).joined(separator: "/") + "/"
    guard KeyRequests.isRange(keys, below: Bytes(prefix.utf8)) else { return }
    (group, resource) = (parts[2], parts[3])
    if parts.count == 6 {
      let inner = Bytes((prefix + parts[4] + "/").utf8)
      if KeyRequests.isRange(keys, below: inner) { namespace = parts[4] }
    }
    if keys.isSingleKey { name = parts[parts.count - 1] }
  }
}
