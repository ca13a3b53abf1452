internal import KeelsonAPIMachinery
internal import KeelsonAdmission
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives
internal import KeelsonRequests

extension WriteTarget {
  /// Applies the feature gates that are off in a release to an object of a built-in kind.
  /// - Returns: warnings about the fields that the release does not know.
  func applyGates(of settings: AdmissionSettings, to object: inout Value, replacing old: Value?)
    throws(APIError) -> [ByteString]
  {
    let release = settings.release
    let gates = DisabledGates.of(release)
    if old == nil, let gate = gates.gate(of: type) {
      let rule = "needs the feature gate \(gate.name), which is off in Kubernetes \(release)"
      throw invalid([.invalid("kind", .string(type.kind), rule)], object)
    }
    guard let schema, let findings = gates.drop(from: &object, replacing: old, schema) else {
      return []
    }

    var errors = findings.errors
    if options.fieldValidation == .strict {
      errors += findings.unknownFields.map {
        .forbidden($0, "unknown field in Kubernetes \(release)")
      }
    }
    if !errors.isEmpty { throw invalid(errors, object) }
    if options.fieldValidation == .ignore { return [] }
    return findings.unknownFields.map { "unknown field \(GoText.quoted($0))" }
  }
}
