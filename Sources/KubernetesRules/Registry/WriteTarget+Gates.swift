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
      let remedy = settings.awaitsUpgrade ? " \(Self.untilFinal)" : ""
      throw invalid([.invalid("kind", .string(type.kind), rule + remedy)], object)
    }
    let sent = settings.awaitsUpgrade ? object : nil
    guard let schema, let findings = gates.drop(from: &object, replacing: old, schema) else {
      return []
    }

    // A user who has upgraded expects the new fields, so none of them is dropped silently.
    let notes = (sent.map { Self.postponedGates(of: $0, gates, schema) } ?? []).map {
      "the feature gate \($0) is off \(Self.untilFinal)"
    }
    var errors = findings.errors
    if options.fieldValidation == .strict {
      errors += findings.unknownFields.map {
        .forbidden($0, "unknown field in Kubernetes \(release)")
      }
    }
    if !errors.isEmpty { throw invalid(errors + notes.map { .forbidden("kind", $0) }, object) }
    if options.fieldValidation == .ignore { return notes }
    return findings.unknownFields.map { "unknown field \(GoText.quoted($0))" } + notes
  }

  private static let untilFinal = "until the upgrade is final; see `keelsonctl upgrade finalize`"

  /// Returns the gates that an object uses, and that only the newest release enables.
  private static func postponedGates(of object: Value, _ gates: DisabledGates, _ schema: SchemaType)
    -> [ByteString]
  {
    let alwaysOff = DisabledGates.of(.newest).names(usedBy: object, schema)
    return gates.names(usedBy: object, schema).filter { !alwaysOff.contains($0) }
  }
}
