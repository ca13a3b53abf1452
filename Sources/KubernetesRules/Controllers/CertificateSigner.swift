internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonAuthentication
internal import KeelsonCertificates
internal import KeelsonDocuments
internal import KeelsonKinds
public import KeelsonPrimitives
internal import KeelsonRequests
internal import KeelsonSerialization

/// Records a new PEM certificate. Returns false if it must not be handed out, because it could not be recorded.
public typealias CertificateAudit = @Sendable (_ certificate: Bytes) -> Bool

/// Signs approved CertificateSigningRequests for users and kubelets. It never approves a request itself.
struct CertificateSigner: ObjectController {
  static let names = ["csrsigning", "certificatesigningrequest-signing-controller"]

  /// The signing CA; nil disables signing.
  private let ca: CertifiedKey?
  /// Whether a kube-controller-manager, if there is one, has the CA that clients trust.
  private let yields: Bool
  private let audit: CertificateAudit

  /// The default and maximum validity period of a certificate.
  private static let defaultSeconds: Int64 = 365 * 86_400
  private static let secondsMin: Int64 = 600
  private static let retrySeconds: Int64 = 600
  private static let auditRetrySeconds: Int64 = 10
  private static let managerRetrySeconds: Int64 = 10

  init(_ cluster: ClusterDescription, yields: Bool, _ audit: @escaping CertificateAudit) {
    (ca, self.yields, self.audit) = (cluster.signer, yields, audit)
  }

  func watches(_ type: ResourceType) -> Bool {
    ca != nil && type.storagePath == SigningRequest.type.storagePath
  }

  mutating func observe(_ object: ObservedObject, _ queue: inout WorkQueue) {
    if object.record != nil { queue.add(object.key) }
  }

  mutating func reconcile(
    _ key: Bytes, in view: some StoreView, _ pass: inout ControllerPass
  ) throws(StoreFailure) {
    let type = SigningRequest.type
    guard let ca, let record = try view.record(key),
      let object = try? record.object(type, in: type.apiVersion("v1"))
    else { return }
    let csr = SigningRequest(object)
    guard let signer = csr.signer, csr.needsSigning else { return }
    // An expired Lease counts too, because a certificate outlasts the manager's outage.
    if yields, try view.record(ControlPlaneLeases.managerKey) != nil {
      return pass.requeue(after: Self.managerRetrySeconds)
    }
    func fail(_ errorMessage: ByteString) {
      var conditions = StatusConditions(of: object, time: pass.time)
      conditions.set("Failed", true, "SignerValidationFailure", errorMessage)
      pass.replace("status", type, conditions.applied(to: object))
    }
    let request: CertificateRequest
    do throws(CertificateError) { request = try csr.request() } catch {
      return fail("\(error)")
    }
    let usages = CertificateSigningRequest(object).spec.usages.strings
    if let errorMessage = signer.errorMessage(about: request, usages: usages) {
      return fail(errorMessage)
    }
    let revocations = try view.record(StoredRevocations.key).flatMap {
      StoredRevocations($0.value)
    }
    do throws(CertificateError) {
      // The new certificate must start after any revocation of the user's earlier ones.
      let begin = revocations?.minNotBefore(of: request.commonName.map(ByteString.init) ?? "") ?? 0
      let requested = CertificateSigningRequest(object).spec[\.expirationSeconds]
      let seconds = requested?.integerValue ?? Self.defaultSeconds
      let certificate = try CertificateIssuer.issue(
        request, for: signer.usage,
        keyUsages: BuiltInSigner.keyUsages.filter { usages.contains($0.key) }.map {
          String($0.value)
        },
        validSeconds: min(max(seconds, Self.secondsMin), Self.defaultSeconds), beginning: begin,
        at: pass.stamp.seconds, by: ca)
      guard audit(certificate) else { return pass.requeue(after: Self.auditRetrySeconds) }
      var signed = CertificateSigningRequest(object)
      signed.status.certificate = ByteString(Base64.encoded(certificate))
      pass.replace("status", type, signed.raw)
    } catch {
      // The CA has expired, or the clock is wrong.
      pass.requeue(after: Self.retrySeconds)
    }
  }
}

/// Deletes CertificateSigningRequests that are finished or expired, or have been pending for a day.
struct SigningRequestExpiry: ExpiryController {
  static let names = ["csrcleaner", "certificatesigningrequest-cleaner-controller"]
  static let type = SigningRequest.type
  static let policy = WriteOptions.PropagationPolicy.background

  private static let doneSeconds: Int64 = 3_600
  private static let pendingSeconds: Int64 = 86_400

  func expiry(of object: Value) -> Int64? {
    let request = SigningRequest(object)
    func time(_ text: ByteString, _ seconds: Int64) -> Int64? {
      Timestamp.seconds(text).map { $0 &+ seconds }
    }
    if request.conditions.isEmpty {
      return time(object.metadata.text(\.creationTimestamp), Self.pendingSeconds)
    }
    let certificate = request.certificate
    var ends = CertificateSigningRequest(object).status.conditions.filter {
      let type = $0.type
      return ["Denied", "Failed"].contains(type) || type == "Approved" && !certificate.isEmpty
    }.map { time($0.text(\.lastUpdateTime), Self.doneSeconds) }
    if request.has("Approved"), !certificate.isEmpty {
      ends.append(CertificateIssuer.end(of: certificate))
    }
    return ends.compactMap(\.self).min()
  }
}
