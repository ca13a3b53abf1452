public import KeelsonAPIMachinery
public import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives

/// Merges a manifest into an existing object by the rules of client-side `kubectl apply`.
public enum ManifestMerge {
  /// Returns the merged object. Fields that other writers set are kept.
  /// - Parameter manifest: the result of `LastApplied.annotated`.
  /// - Parameter existing: the stored object in the manifest's version.
  /// - Parameter applied: the configuration in the manifest's annotation, if the caller has it.
  /// - Parameter previous: the last applied configuration, in case `existing` has no annotation.
  /// - Parameter renewsDefaults: whether derived defaults become those of a new object.
  public static func merged(
    _ manifest: Value, into existing: Value, _ type: ResourceType, _ schema: SchemaType?,
    applying applied: Value? = nil, after previous: Value? = nil, renewsDefaults: Bool = false
  ) -> Value {
    let version = manifest["apiVersion"]?.string ?? ""
    let recorded = LastApplied.configuration(of: existing, besides: manifest, with: applied)
    let original = (recorded ?? previous)
      .map { StorageVersion.converted(desiredState($0, type), to: version) }
    let comparable = original?["apiVersion"]?.string == version ? original : nil
    let modified = desiredState(manifest, type)
    var merged = ThreeWayMerge.merged(
      original: comparable, modified: modified, current: existing, type: schema,
      isCustom: type.isCustom)
    // The defaults in the immutable spec of a Pod or Job must stay as they are.
    let isMutable = type.strategy.traits.hasMutableTemplate
    if let comparable, let schema {
      merged = DerivedDefaults(renewsAll: renewsDefaults && isMutable)
        .renewed(in: merged, original: comparable, modified: modified, schema)
    }
    guard case .object(var object) = merged, case .object(var metadata)? = object["metadata"] else {
      return merged
    }
    if !LastApplied.isIn(manifest), case .object(var annotations)? = metadata["annotations"] {
      // The manifest is too large for the annotation, so the annotation of an earlier apply is stale.
      annotations[LastApplied.annotation] = nil
      metadata["annotations"] = annotations.isEmpty ? nil : .object(annotations)
      object["metadata"] = .object(metadata)
    }
    type.strategy.keepUnlistedElements(in: &object, of: existing)
    return .object(object)
  }

  /// Removes a manifest's server-owned metadata and status, and normalizes write-only fields such as `stringData`.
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
