import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonCertificates
import KeelsonDocuments
internal import KeelsonPrimitives

/// Validates the PEM data and the status transitions of a `CertificateSigningRequest`.
enum SigningRequestRules {
  typealias Request = CertificateSigningRequest
  typealias Conditions = ListView<CertificateSigningRequestCondition>

  /// The conditions that only the `approval` subresource may add.
  private static let decisions = ["Approved", "Denied"]
  /// The conditions that cannot be removed, and whose status must be `True`.
  private static let final = decisions + ["Failed"]

  /// Validates the PKCS #10 request of a new object.
  static func errors(in request: Request) -> [FieldError] {
    do throws(CertificateError) {
      _ = try SigningRequest(request.raw).request()
      return []
    } catch { return [.invalid(\Request.spec.request, "", "\(error)")] }
  }

  // MARK: Status updates

  /// Restores the `Approved` and `Denied` conditions, which a write to `status` cannot change.
  static func keepDecisions(in conditions: inout Conditions, of old: Request) {
    for type in decisions {
      let before = old.status.conditions.filter { $0.type == type }
      let indices = conditions.indices.filter { conditions[$0].type == type }
      // An added or removed condition is left for validation to reject.
      guard before.count == indices.count else { continue }
      for (index, condition) in zip(indices, before) { conditions[index] = condition }
    }
  }

  /// Fills in the missing timestamps of the conditions.
  static func addTimestamps(to conditions: inout Conditions, from old: Request, _ now: ByteString) {
    let before = old.status.conditions
    conditions.updateEach { condition in
      if condition.lastUpdateTime ?? "" == "" { condition.lastUpdateTime = now }
      if condition.lastTransitionTime ?? "" == "", WorkBudget.spend(steps: 5 * before.count) {
        let same = before.first { $0.type == condition.type && $0.status == condition.status }
        condition.lastTransitionTime = same?.lastTransitionTime ?? now
      }
    }
  }

  /// Validates a change of the status through a subresource.
  static func checkStatus(
    from old: Request, to new: Request, _ subresource: ByteString?, _ checker: inout RuleChecker
  ) {
    guard old.status != new.status else { return }
    checkConditions(of: new, &checker)
    let (field, certificate) = (\Request.status.conditions, \Request.status.certificate)
    func count(_ type: ByteString, in request: Request) -> Int {
      request.status.conditions.count { $0.type == type }
    }
    for type in final where count(type, in: new) < count(type, in: old) {
      checker.forbidden(field, "updates may not remove a condition of type \(GoText.quoted(type))")
    }
    for type in decisions
    where subresource != "approval" && count(type, in: new) > count(type, in: old) {
      checker.forbidden(field, "updates may not add a condition of type \(GoText.quoted(type))")
    }
    let (before, after) = (SigningRequest(old.raw).certificate, SigningRequest(new.raw).certificate)
    if before == after { return }
    if !before.isEmpty {
      checker.forbidden(certificate, "updates may not modify existing certificate content")
    }
    if !after.isEmpty, let errorMessage = errorMessage(aboutCertificates: after) {
      checker.invalid(certificate, "<certificate data>", errorMessage)
    }
  }

  /// Returns why PEM data is not a certificate chain, with kube-apiserver's messages.
  private static func errorMessage(aboutCertificates text: Bytes) -> ByteString? {
    let blocks = PEMBlock.all(in: text)
    for block in blocks {
      guard block.type == "CERTIFICATE" else {
        return
          "only CERTIFICATE PEM blocks are allowed, found \(GoText.quoted(ByteString(block.type)))"
      }
      if block.hasHeaders { return "no PEM block headers are permitted" }
      if !block.isCertificate { return "x509: malformed certificate" }
    }
    return blocks.isEmpty ? "must contain at least one CERTIFICATE PEM block" : nil
  }

  private static func checkConditions(of request: Request, _ checker: inout RuleChecker) {
    var seen: Set<ByteString> = []
    checker.each(\.status.conditions, of: request) { checker, _, condition in
      let type = condition.type
      checker.require(\.type, of: condition)
      checker.requireChoice(
        \.status, of: condition, final.contains(type) ? ["True"] : ["False", "True", "Unknown"])
      if decisions.contains(type), seen.contains(type == "Denied" ? "Approved" : "Denied") {
        let rule = "Approved and Denied conditions are mutually exclusive"
        checker.outside { $0.invalid(\Request.status.conditions, type.raw, rule) }
      }
      if !seen.insert(type).inserted { checker.duplicate(\Condition.type, type.raw) }
    }
  }
}
