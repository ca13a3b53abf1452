internal import APIMachinery
internal import Documents
internal import Kinds
internal import Primitives
internal import Requests

extension WriteTarget {
  /// Applies the feature gates that are off in a release to an object of a built-in kind.
  /// - Returns: warnings about the fields that the release does not know.
  func applyGates(of release: KubernetesRelease, to object: inout Value, replacing old: Value?)
    throws(APIError) -> [ByteString]
  {
    let gates = DisabledGates.of(release)
    if old == nil, let gate = gates.gate(of: type) {
      let rule =
        "needs the feature gate \(gate.name), which is off in Kubernetes \(release). A cluster "
        + "follows that release until all its members are upgraded"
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
