internal import APIMachinery
internal import Authorization
internal import KubernetesRuntime
internal import MVCC
internal import Member
internal import Primitives
internal import ReplicaCore

extension KubernetesContext {
  /// Audits a certificate for a CSR, and records it for `keelsonctl kube users`. The record is
  /// proposed before the write that hands the certificate out.
  /// - Returns: false if the audit log is in blocking mode and could not be written.
  func recordSigned(_ pem: Bytes) -> Bool {
    guard auditLog?.recordCertificate(pem) ?? true else { return false }
    guard let issued = IssuedCertificate(pem: pem, origin: "CSR") else { return true }
    var transaction = TransactionOperation()
    transaction.success = [
      .deleteRange(
        DeleteRangeOperation(IssuedCertificate.outdated(at: RequestStamp.currentSeconds))),
      .put(PutOperation(key: issued.key, value: issued.encoded)),
    ]
    member.propose(.store(.transaction(transaction)), by: member.administrator) { _, _ in }
    return true
  }
}
