public import APIMachinery
public import Documents
internal import Kinds

/// What a manifest makes of an object that is there, by the rules of `kubectl apply`.
public enum ManifestMerge {
  /// The object with what the manifest says; what belongs to others stays.
  /// - Parameter manifest: as `LastApplied.annotated` has it.
  /// - Parameter existing: in the manifest's version.
  /// - Parameter schema: what objects of the version are made of; nil if that is not known.
  /// - Parameter applied: what the annotation was made of, if that is known.
  public static func merged(
    _ manifest: Value, into existing: Value, _ type: ResourceType, _ schema: SchemaType?,
    applying applied: Value? = nil
  ) -> Value {
    let version = manifest["apiVersion"]?.text ?? ""
    let original = LastApplied.configuration(of: existing, besides: manifest, with: applied)
      .map { StorageVersion.converted(desiredState($0, type), to: version) }
    let merged = ThreeWayMerge.merged(
      original: original?["apiVersion"]?.text == version ? original : nil,
      modified: desiredState(manifest, type),
      current: LegacyDefaults.removed(from: existing, original, type), type: schema,
      isCustom: type.isCustom)
    guard case .object(var object) = merged, case .object(var metadata)? = object["metadata"] else {
      return merged
    }
    if !LastApplied.isIn(manifest), case .object(var annotations)? = metadata["annotations"] {
      // What an earlier, shorter manifest said is no longer what was applied last.
      annotations[LastApplied.annotation] = nil
      metadata["annotations"] = annotations.isEmpty ? nil : .object(annotations)
      object["metadata"] = .object(metadata)
    }
    type.strategy.keepUnlistedElements(in: &object, of: existing)
    return .object(object)
  }

  /// What a manifest's object asks for: nothing that only a server sets, nothing of a status that controllers write, and
  /// texts as data.
  private static func desiredState(_ value: Value, _ type: ResourceType) -> Value {
    guard case .object(var object) = value else { return value }
    if case .object(var metadata)? = object["metadata"] {
      for name in ServerFields.names where metadata[name] != nil { metadata[name] = nil }
      object["metadata"] = .object(metadata)
    }
    if ServerFields.dropsStatus(type) { object["status"] = nil }
    return type.strategy.normalize(.object(object))
  }
}
