import APIMachinery
internal import Certificates
import Documents
internal import Primitives

/// Validates the PEM data and the status transitions of a `CertificateSigningRequest`.
enum SigningRequestRules {
  /// The conditions that only the `approval` subresource may add.
  private static let decisions = ["Approved", "Denied"]
  /// The conditions that cannot be removed, and whose status must be `True`.
  private static let final = decisions + ["Failed"]

  /// Validates the PKCS #10 request of a new object.
  static func errors(in object: Value) -> [FieldError] {

    do throws(CertificateError) {
      _ = try SigningRequest(object).request()
      return []
    } catch { return [.invalid("spec.request", "", "\(error)")] }
  }

  // MARK: Status updates

  /// Applies a write to the `status` subresource, which preserves the `Approved` and `Denied` conditions.
  static func changed(_ proposed: Value, from old: Value, _ now: Value) -> Value {
    var conditions = proposed.list("status", "conditions")
    for type in decisions {
      let before = old.list("status", "conditions").filter { $0.string("type") == type }
      let indices = conditions.indices.filter { conditions[$0].string("type") == type }
      // An added or removed condition is left for validation to reject.
      guard before.count == indices.count else { continue }
      for (index, condition) in zip(indices, before) { conditions[index] = condition }
    }
    let status = (proposed["status"] ?? .emptyObject)
      .with("conditions", conditions.isEmpty ? nil : .array(conditions))
    return withTimestamps(proposed.with("spec", old["spec"]).with("status", status), from: old, now)
  }

  /// Fills in the missing timestamps of the conditions.
  static func withTimestamps(_ request: Value, from old: Value, _ now: Value) -> Value {
    let before = old.list("status", "conditions")
    let conditions = request.list("status", "conditions").map { condition -> Value in
      var withTimestamps = condition
      if Value.isMissing(condition["lastUpdateTime"]) {
        withTimestamps = withTimestamps.with("lastUpdateTime", now)
      }
      if Value.isMissing(condition["lastTransitionTime"]), WorkBudget.spend(steps: 5 * before.count)
      {
        let same = before.first {
          $0["type"] == condition["type"] && $0["status"] == condition["status"]
        }
        withTimestamps = withTimestamps.with(
          "lastTransitionTime", same?["lastTransitionTime"] ?? now)
      }
      return withTimestamps
    }
    let status = (request["status"] ?? .emptyObject)
      .with("conditions", conditions.isEmpty ? nil : .array(conditions))
    return request.with("status", status)
  }

  /// Validates a change of the status through a subresource.
  static func errors(
    from old: Value, to new: Value, subresource: ByteString?
  ) -> [FieldError] {
    guard old["status"] != new["status"] else { return [] }
    let (before, after) = (SigningRequest(old), SigningRequest(new))
    var errors = conditionErrors(after.conditions)
    let field = "status.conditions"
    func count(_ type: ByteString, in request: SigningRequest) -> Int {
      request.conditions.count { $0.string("type") == type }
    }
    for type in final where count(type, in: after) < count(type, in: before) {
      errors.append(
        .forbidden(field, "updates may not remove a condition of type \(GoText.quoted(type))"))
    }
    for type in decisions
    where subresource != "approval" && count(type, in: after) > count(type, in: before) {
      errors.append(
        .forbidden(field, "updates may not add a condition of type \(GoText.quoted(type))"))
    }
    if !before.certificate.isEmpty, before.certificate != after.certificate {
      errors.append(
        .forbidden("status.certificate", "updates may not modify existing certificate content"))
    }
    if before.certificate != after.certificate, !after.certificate.isEmpty,
      let errorMessage = errorMessage(aboutCertificates: after.certificate)
    {
      errors.append(.invalid("status.certificate", "<certificate data>", errorMessage))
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

  private static func conditionErrors(_ conditions: [Value]) -> [FieldError] {
    var errors: [FieldError] = []
    var seen: Set<ByteString> = []
    for (index, condition) in conditions.enumerated() {
      let field = "status.conditions[\(index)]"
      let (type, status) = (condition.string("type"), condition.string("status"))
      let supported = final.contains(type) ? ["True"] : ["False", "True", "Unknown"]
      if type.isEmpty { errors.append(.required("\(field).type")) }
      if status.isEmpty {
        errors.append(.required("\(field).status"))
      } else if !supported.contains(status) {
        errors.append(.unsupported("\(field).status", .string(status), supported))
      }
      if decisions.contains(type), seen.contains(type == "Denied" ? "Approved" : "Denied") {
        errors.append(
          .invalid(
            "status.conditions", .string(type),
            "Approved and Denied conditions are mutually exclusive"))
      }
      if !seen.insert(type).inserted {
        errors.append(
          FieldError(.duplicate, "\(field).type", "Duplicate value: \(GoText.quoted(type))"))
      }
    }
    return errors
  }
}
