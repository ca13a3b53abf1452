import APIMachinery
internal import Certificates
import Documents
internal import Primitives

/// What a `CertificateSigningRequest` may say beyond its fields, and who may decide what about it.
enum SigningRequestRules {
  /// Conditions that are decisions: they come with the part `approval` alone.
  private static let decisions = ["Approved", "Denied"]
  /// Conditions that are never taken back, nor anything but true.
  private static let final = decisions + ["Failed"]

  /// What is wrong with a new request.
  static func errors(in object: Value) -> [FieldError] {

    do throws(CertificateError) {
      _ = try SigningRequest(object).request()
      return []
    } catch { return [.invalid("spec.request", "", error.description)] }
  }

  // MARK: Decisions

  /// The request with another status, whose decisions stay as they were.
  static func changed(_ proposed: Value, from old: Value, _ now: Value) -> Value {
    var conditions = proposed.list("status", "conditions")
    for type in decisions {
      let before = old.list("status", "conditions").filter { $0.text("type") == type }
      let indices = conditions.indices.filter { conditions[$0].text("type") == type }
      // Whoever adds one, or takes one away, is refused for that.
      guard before.count == indices.count else { continue }
      for (index, condition) in zip(indices, before) { conditions[index] = condition }
    }
    let status = (proposed["status"] ?? .emptyObject)
      .with("conditions", conditions.isEmpty ? nil : .array(conditions))
    return withTimestamps(proposed.with("spec", old["spec"]).with("status", status), from: old, now)
  }

  /// The request with the times that its conditions lack.
  static func withTimestamps(_ request: Value, from old: Value, _ now: Value) -> Value {
    let before = old.list("status", "conditions")
    let conditions = request.list("status", "conditions").map { condition -> Value in
      var withTimestamps = condition
      if Value.isMissing(condition["lastUpdateTime"]) {
        withTimestamps = withTimestamps.with("lastUpdateTime", now)
      }
      if Value.isMissing(condition["lastTransitionTime"]) {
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

  /// What is wrong with a change of what was decided.
  /// - Parameter subresource: the part of the object that is written.
  static func errors(
    from old: Value, to new: Value, subresource: String?
  ) -> [FieldError] {
    guard old["status"] != new["status"] else { return [] }
    let (before, after) = (SigningRequest(old), SigningRequest(new))
    var errors = conditionErrors(after.conditions)
    let field = "status.conditions"
    func count(_ type: String, in request: SigningRequest) -> Int {
      request.conditions.count { $0.text("type") == type }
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
    } else if before.certificate != after.certificate,
      let errorMessage = errorMessage(aboutCertificates: after.certificate)
    {
      errors.append(.invalid("status.certificate", "<certificate data>", errorMessage))
    }
    return errors
  }

  /// Why a text is no chain of certificates. The messages about PEM are those of a kube-apiserver.
  private static func errorMessage(aboutCertificates text: Bytes) -> String? {
    let blocks = PEMBlock.all(in: text)
    for block in blocks {
      guard block.type == "CERTIFICATE" else {
        return "only CERTIFICATE PEM blocks are allowed, found \(GoText.quoted(block.type))"
      }
      if block.hasHeaders { return "no PEM block headers are permitted" }
      if !block.isCertificate { return "x509: malformed certificate" }
    }
    return blocks.isEmpty ? "must contain at least one CERTIFICATE PEM block" : nil
  }

  private static func conditionErrors(_ conditions: [Value]) -> [FieldError] {
    var errors: [FieldError] = []
    var seen: Set<String> = []
    for (index, condition) in conditions.enumerated() {
      let field = "status.conditions[\(index)]"
      let (type, status) = (condition.text("type"), condition.text("status"))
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
