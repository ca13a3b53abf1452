internal import KeelsonAPIMachinery
internal import KeelsonAuthentication
internal import KeelsonKubernetesRuntime
internal import KeelsonMVCC
internal import KeelsonMember
internal import KeelsonPrimitives
internal import KeelsonReplicaCore

extension KubernetesContext {
  /// The records of certificates may take this fraction of the quota: about 50,000 by default.
  private static let quotaPartsForRecords: Int64 = 32

  /// Audits a certificate for a CSR, and records it for `keelsonctl kube users`. The record is
  /// proposed before the write that hands the certificate out.
  /// - Returns: false if the audit log is in blocking mode and could not be written.
  func recordSigned(_ pem: Bytes, log: (MemberNotice) -> Void) -> Bool {
    guard monitoring.auditLog?.recordCertificate(pem) ?? true else { return false }
    guard let issued = IssuedCertificate(pem: pem, origin: "CSR") else { return true }
    var transaction = TransactionOperation()
    transaction.success = [
      .deleteRange(
        DeleteRangeOperation(IssuedCertificate.outdated(at: RequestStamp.currentSeconds)))
    ]

    // A node can have any number of its own requests approved, and the records outlive them.
    let ownKeys = member.store.usage[StorageGroup(prefix: StorageBudgets.ownKeys)]
    if ownKeys.bytes < member.configuration.quotaBytes / Self.quotaPartsForRecords {
      transaction.success.append(.put(PutOperation(key: issued.key, value: issued.encoded)))
    } else {
      log(
        MemberNotice(
          .warning,
          "`kube users` will not list a certificate, because the space for records is full",
          [.init("credential", IssuedCertificate.id(of: issued.der))]))
    }
    member.propose(.store(.transaction(transaction)), by: member.administrator) { _, _ in }
    return true
  }
}
