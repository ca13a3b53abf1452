import APIMachinery
internal import APITypes
internal import Certificates
import Documents
internal import Primitives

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
  static func errors(from old: Request, to new: Request, subresource: ByteString?) -> [FieldError] {
    guard old.status != new.status else { return [] }
    let (before, after) = (SigningRequest(old.raw), SigningRequest(new.raw))
    var errors = conditionErrors(new.status.conditions)
    let field = \Request.status.conditions
    func count(_ type: ByteString, in request: Request) -> Int {
      request.status.conditions.count { $0.type == type }
    }
    for type in final where count(type, in: new) < count(type, in: old) {
      errors.append(
        .forbidden(field, "updates may not remove a condition of type \(GoText.quoted(type))"))
    }
    for type in decisions
    where subresource != "approval" && count(type, in: new) > count(type, in: old) {
      errors.append(
        .forbidden(field, "updates may not add a condition of type \(GoText.quoted(type))"))
    }
    if !before.certificate.isEmpty, before.certificate != after.certificate {
      errors.append(
        .forbidden(
          \Request.status.certificate, "updates may not modify existing certificate content"))
    }
    if before.certificate != after.certificate, !after.certificate.isEmpty,
      let errorMessage = errorMessage(aboutCertificates: after.certificate)
    {
      errors.append(.invalid(\Request.status.certificate, "<certificate data>", errorMessage))
    }
    return errors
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

  private static func conditionErrors(_ conditions: Conditions) -> [FieldError] {
    var errors: [FieldError] = []
    var seen: Set<ByteString> = []
    for (index, condition) in conditions.enumerated() {
      let field = "\(\Request.status.conditions)[\(index)]"
      let (type, status) = (condition.type, condition.status)
      let supported = final.contains(type) ? ["True"] : ["False", "True", "Unknown"]
      if type.isEmpty { errors.append(.required("\(field).\(\Condition.type)")) }
      if status.isEmpty {
        errors.append(.required("\(field).\(\Condition.status)"))
      } else if !supported.contains(status) {
        errors.append(.unsupported("\(field).\(\Condition.status)", .string(status), supported))
      }
      if decisions.contains(type), seen.contains(type == "Denied" ? "Approved" : "Denied") {
        errors.append(
          .invalid(
            \Request.status.conditions, .string(type),
            "Approved and Denied conditions are mutually exclusive"))
      }
      if !seen.insert(type).inserted {
        errors.append(
          FieldError(
            .duplicate, "\(field).\(\Condition.type)", "Duplicate value: \(GoText.quoted(type))"))
      }
    }
    return errors
  }
}
