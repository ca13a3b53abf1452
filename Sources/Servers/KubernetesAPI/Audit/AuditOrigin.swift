internal import KeelsonAPIMachinery
internal import KeelsonAudit
internal import KeelsonPrimitives
internal import KeelsonRequests

/// Who sent a request, from where, and when.
struct AuditOrigin: Sendable {
  var id: ByteString
  var sender: UserInfo
  var impersonated: UserInfo?
  var addresses: [ByteString] = []
  var userAgent = "keelson"
  var received = AuditLog.now

  /// Returns nil if the policy does not log the request.
  func record(_ request: RequestAttributes, target: ByteString, _ policy: AuditPolicy)
    -> AuditRecord?
  {
    var record = AuditRecord(
      id, request, target: target, by: sender, from: addresses, userAgent: userAgent, at: received,
      policy)
    record?.impersonated = impersonated
    return record
  }
}
