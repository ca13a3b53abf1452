internal import KeelsonAccess
internal import KeelsonAuthentication
internal import KeelsonCertificates
internal import KeelsonEncryption
internal import KeelsonEnvironment
internal import KeelsonLinuxEnvironment
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonReplicaCore

/// The CAs of the Kubernetes API, which sign the serving and administrator certificates, and the administrator's token.
struct ClusterCA: Sendable {
  var bundle: CABundle
  /// The administrator's bearer token.
  var token: String
  /// Administrator certificates with a notBefore earlier than this Unix time are revoked.
  var administratorNotBefore: Int64 = 0
}

/// Reads the cluster's CA from the store or from files.
///
/// The first member that serves the API creates the record. With etcd authentication on, only root can read it.
struct ClusterCASource: Sendable {
  let member: Member
  let keys: KeyFlags
  var provided: ProvidedCertificates?

  private static let name = String(decoding: StoredCA.key, as: UTF8.self)

  /// A value that changes whenever `read` may return something else, tokens may have been revoked, or the address of
  /// the `kubernetes` Service may have changed. It starts with the revision of the stored CA.
  var version: [Int64] {
    let files =
      (keys.ownCA.map { [$0.certificateFile, $0.keyFile] } ?? []) + (provided?.files ?? [])
    return [StoredCA.key, StoredRevocations.key, StoredTokenKeys.key, ServiceRanges.defaultKey].map
    {
      member.store.get($0, in: $0.indices).record?.revision.main.rawValue ?? 0
    } + [Int64(TLSFileTimes(files).generation)]
  }

  /// Reads the CA from the member's local store; nil if there is no record.
  /// - Throws: `EncryptionError`, `MissingCAError`, or `KubernetesError` if the record is malformed.
  func read() throws -> ClusterCA? {
    // The revocations come first, so that a revoked token is never paired with the time of its revocation.
    let revocations = try record(at: StoredRevocations.key).flatMap { StoredRevocations($0.value) }
    guard let stored = try stored()?.value else { return nil }
    let own = try keys.ownCA?.read()
    guard var bundle = own ?? CABundle(stored) else { throw MissingCAError() }
    if own != nil, let former = CABundle(stored) { bundle.overlap(with: former.serverSigner) }
    try provided?.add(to: &bundle)
    return ClusterCA(
      bundle: bundle, token: String(stored.token),
      administratorNotBefore: revocations?.minNotBefore(of: StoredCA.administrator) ?? 0)
  }

  /// Reads the CA, and creates it if the store has none. Call it after a read barrier.
  ///
  /// A stored CA is never replaced, even if it seems expired: the clock may be wrong, and a new CA invalidates every kubeconfig.
  /// - Throws: as `read` does, or `ProposalError`.
  func readOrCreate() async throws -> ClusterCA {
    // Read first, because a store that is over its quota rejects writes but still serves reads.
    if case (var stored, let revision)? = try stored() {
      let hasFiles = keys.ownCA != nil
      if !stored.certificate.isEmpty, stored.isReplacedByFiles != hasFiles {
        stored.isReplacedByFiles = hasFiles
        // A full store must not keep the API from starting.
        try? await write(stored, replacing: revision)
      }
      if let found = try read() { return found }
    }
    let entropy = LinuxEntropy()
    var new = StoredCA(
      certificate: [], privateKey: [], token: StoredCA.makeToken { entropy.next() })
    if keys.ownCA == nil {
      let pair = try CertificateIssuer.makeCA(
        commonName: "keelson-kubernetes", validSeconds: StoredCA.validSeconds)
      (new.certificate, new.privateKey) = (pair.certificate, pair.privateKey)
    }
    try await write(new, replacing: .zero)
    return try await readOrCreate()
  }

  /// Writes the record, unless another member was faster.
  private func write(_ new: StoredCA, replacing revision: Revision) async throws {
    var transaction = TransactionOperation()
    transaction.comparisons = [
      Comparison(KeyRange(StoredCA.key), .equal, .modRevision(revision.rawValue))
    ]
    transaction.success = [
      .put(
        PutOperation(
          key: StoredCA.key, value: try encryption.encrypt(new.encoded, at: StoredCA.key)))
    ]
    let author: CommandAuthor =
      member.access.isEnabled
      ? .user(Caller(user: "root", revision: member.access.revision)) : .unknown
    _ = try await withCheckedContinuation { continuation in
      member.propose(.store(.transaction(transaction)), by: author) { result, _ in
        continuation.resume(returning: result)
      }
    }.get()
  }

  private func stored() throws -> (value: StoredCA, revision: Revision)? {
    guard let record = try record(at: StoredCA.key) else { return nil }
    guard let stored = StoredCA(try encryption.decrypt(record.value, at: StoredCA.key).value) else {
      throw KubernetesError("the value of \(Self.name) cannot be read")
    }
    return (stored, record.revision.main)
  }

  private var encryption: EncryptionKeys { keys.encryption.keys ?? .none }

  private func record(at key: Bytes) throws -> Record? {
    try member.store.range(RangeOperation(KeyRange(key))).records.first
  }
}

/// The cluster was created with a CA from files, which this member lacks.
struct MissingCAError: Error, CustomStringConvertible {
  let description =
    "this cluster's CA is not in the store: set --kube-ca-file and --kube-ca-key-file, as on the other members"
}

/// The audit log is in blocking mode, and could not record the administrator's new certificate.
struct UnloggedCertificateError: Error, CustomStringConvertible {
  let description = "admin.kubeconfig needs a new certificate, and the audit log cannot be written"
}

/// The CA is expired or not yet valid according to this member's clock, so the member issues no certificates.
struct InvalidAuthorityError: Error, CustomStringConvertible {
  /// The validity period of the CA, in Unix time.
  let validity: Range<Int64>

  var description: String {
    "the CA is valid from \(CertificateDetails.formatted(validity.lowerBound)) to"
      + " \(CertificateDetails.formatted(validity.upperBound)), and this machine's clock is outside that period."
      + " Correct the clock. If the clock is right, replace the CA, which invalidates every kubeconfig: run"
      + " 'keelsonctl kube rotate-ca' and then again with --finish, or renew --kube-ca-file"
  }
}

/// The reason why the Kubernetes API cannot be served, for the operator.
struct KubernetesError: Error, CustomStringConvertible {
  let description: String

  init(_ description: String) { self.description = description }
}
