internal import Access
internal import Authorization
internal import Certificates
internal import Environment
internal import LinuxEnvironment
internal import MVCC
internal import Member
internal import Primitives
internal import ReplicaCore

/// The cluster-wide CA of the Kubernetes API, which signs the serving and administrator certificates.
///
/// The first member that serves the API creates the CA and stores it under a key. With etcd authentication on, only
/// root can read that key. With authentication off, any client can.
struct ClusterCA: Sendable {
  var pair: CertifiedKey
  /// The administrator's bearer token.
  var token: String
  /// Administrator certificates with a notBefore earlier than this Unix time are revoked.
  var administratorNotBefore: Int64 = 0

  private static let key = StoredCA.key
  /// The validity period of a new CA: ten years.
  static let usualSeconds: Int64 = 10 * 365 * 86_400

  /// The cluster's CA, which is created if the store has none.
  ///
  /// A stored CA is never replaced, even if it seems expired: the clock may be wrong, and a new CA invalidates every kubeconfig.
  /// - Throws: `ProposalError` if the store is unavailable or rejects the write; `KubernetesError` if the stored CA is
  ///   malformed.
  static func of(_ member: Member) async throws -> ClusterCA {
    var authority = try await find(in: member)
    try authority.readRevocations(in: member)
    return authority
  }

  /// Reads the CA from the member's local store; nil if there is none.
  static func stored(in member: Member) throws -> ClusterCA? {
    let found = try member.store.range(RangeOperation(KeyRange(key)))
    guard let record = found.records.first else { return nil }
    var authority = try read(record)
    try authority.readRevocations(in: member)
    return authority
  }

  private mutating func readRevocations(in member: Member) throws {
    let found = try member.store.range(RangeOperation(KeyRange(StoredRevocations.key)))
    let revocations = found.records.first.flatMap { StoredRevocations($0.value) }
    administratorNotBefore = revocations?.minNotBefore(of: StoredCA.administrator) ?? 0
  }

  /// Returns the mod revisions of the keys that `stored` reads, for detecting changes.
  static func revisions(in member: Member) -> [Revision] {
    [key, StoredRevocations.key].map {
      member.store.get($0, in: 0..<$0.count).record?.revision.main ?? .zero
    }
  }

  private static func find(in member: Member) async throws -> ClusterCA {
    // Read first, because a store that is over its quota rejects writes but still serves reads.
    let isUpToDate = await withCheckedContinuation { continuation in
      member.linearizableRead { continuation.resume(returning: $0) }
    }
    try isUpToDate.get()
    if let stored = try member.store.range(RangeOperation(KeyRange(key))).records.first {
      return try read(stored)
    }
    let new = try make()
    var transaction = TransactionOperation()
    transaction.comparisons = [Comparison(KeyRange(key), .equal, .modRevision(0))]
    transaction.success = [.put(PutOperation(key: key, value: new.encoded))]
    transaction.failure = [.range(RangeOperation(KeyRange(key)))]
    let author: CommandAuthor =
      member.access.isEnabled
      ? .user(Caller(user: "root", revision: member.access.revision)) : .unknown
    let result = await withCheckedContinuation { continuation in
      member.propose(.store(.transaction(transaction)), by: author) { result, _ in
        continuation.resume(returning: result)
      }
    }
    guard case .store(.transaction(let done)) = try result.get() else {
      throw KubernetesError("unexpected response from the store")
    }
    if done.succeeded { return new }
    guard case .range(let found)? = done.steps.first, let record = found.records.first else {
      throw KubernetesError("unexpected response from the store")
    }
    return try read(record)
  }

  private static func read(_ record: Record) throws(KubernetesError) -> ClusterCA {
    if let stored = ClusterCA(record.value) { return stored }
    throw KubernetesError("the value of \(String(decoding: key, as: UTF8.self)) cannot be read")
  }

  private static func make() throws -> ClusterCA {
    let entropy = LinuxEntropy()
    return ClusterCA(
      pair: try CertificateIssuer.makeCA(
        commonName: "keelson-kubernetes", validSeconds: usualSeconds),
      token: StoredCA.makeToken { entropy.next() })
  }

  init(pair: CertifiedKey, token: String) {
    self.pair = pair
    self.token = token
  }

  private init?(_ stored: Bytes) {
    guard let stored = StoredCA(stored) else { return nil }
    pair = CertifiedKey(certificate: stored.certificate, privateKey: stored.privateKey)
    token = stored.token
  }

  private var encoded: Bytes {
    StoredCA(certificate: pair.certificate, privateKey: pair.privateKey, token: token)
      .encoded
  }
}

/// The CA is expired or not yet valid according to this member's clock, so the member issues no certificates.
struct InvalidAuthorityError: Error, CustomStringConvertible {
  /// The validity period of the CA, in Unix time.
  let validity: Range<Int64>

  var description: String {
    "the CA is valid from \(CertificateDetails.formatted(validity.lowerBound)) to"
      + " \(CertificateDetails.formatted(validity.upperBound)), and this machine's clock is outside that period."
      + " Correct the clock. If the clock is right, replace the CA, which invalidates every kubeconfig: run"
      + " 'keelsonctl del \(String(decoding: StoredCA.key, as: UTF8.self))' and restart each member"
  }
}

/// The reason why the Kubernetes API cannot be served, for the operator.
struct KubernetesError: Error, CustomStringConvertible {
  let description: String

  init(_ description: String) { self.description = description }
}
