internal import KeelsonAPIMachinery
internal import KeelsonAudit
internal import KeelsonAuthentication
internal import KeelsonCertificates
internal import KeelsonDocuments
internal import KeelsonIdentity
internal import KeelsonKubernetesRuntime
internal import KeelsonPrimitives
internal import KeelsonRequests

/// A new certificate or token, as the audit log describes it. It holds nothing that authenticates.
struct IssuedCredential {
  /// `certificates` or `tokens`.
  private let resource: ByteString
  private let user: ByteString
  private let groups: [ByteString]
  /// The credential's ID in kube-apiserver's notation, if it has one.
  private let id: ByteString
  private let expiry: Int64?

  /// Describes a service account token by its JSON claims.
  init(claims: Bytes) {
    let claims = (try? Value(json: claims)) ?? .emptyObject
    (resource, user, groups) = ("tokens", claims.string("sub"), [])
    id = claims["jti"]?.string.map { "JTI=" + $0 } ?? ""
    expiry = claims["exp"]?.integerValue
  }

  /// Describes the first certificate in a PEM text; nil if there is none.
  init?(certificate pem: Bytes) {
    guard let der = PEMBlock.all(in: pem).first?.bytes, let lifetime = CertificateLifetime(der)
    else { return nil }
    let subject = CertificateSubject.user(der)
    (resource, user, groups) = ("certificates", subject?.name ?? "", subject?.groups ?? [])
    (id, expiry) = (IssuedCertificate.id(of: der), lifetime.end)
  }

  func add(to annotations: AuditAnnotations) {
    let all = [
      ("authentication.kubernetes.io/issued-credential-id", id), ("keelson.dev/issued-to", user),
      (
        "keelson.dev/issued-groups",
        groups.isEmpty ? "" : Value.array(groups.map(Value.string)).jsonText
      ),
      ("keelson.dev/issued-until", expiry.map(Timestamp.text) ?? ""),
    ]
    for (name, text) in all where !text.isEmpty { annotations.add(name, text) }
  }

  /// Returns the audit record of a `create` in the group `keelson.dev`, or nil if the policy does not log that.
  func record(by issuer: UserInfo?, from address: ByteString = "", _ policy: AuditPolicy)
    -> AuditRecord?
  {
    let path = "/keelson.dev/" + resource
    var record = AuditRecord(
      RequestIdentifier.make(),
      RequestAttributes(
        call: path, verb: "create", group: "keelson.dev", resource: resource, name: user),
      target: path, by: issuer,
      from: address.isEmpty
        ? [] : RequestSource.addresses(forwardedFor: "", realAddress: "", peer: address),
      userAgent: "", at: AuditLog.now, policy)
    let annotations = AuditAnnotations()
    add(to: annotations)
    record?.annotations = annotations
    return record
  }
}

extension AuditLog {
  /// Logs a credential that this member has issued without a request.
  /// - Returns: false if the log is in blocking mode and could not be written.
  func record(_ credential: IssuedCredential) -> Bool {
    guard var record = credential.record(by: .administrator("system:apiserver"), policy) else {
      return true
    }
    record.setStatusCode(201)
    return addAhead(record, .responseComplete)
  }

  /// Like `record`, for a certificate in PEM.
  public func recordCertificate(_ pem: [UInt8]) -> Bool {
    IssuedCredential(certificate: pem).map(record) ?? true
  }
}
