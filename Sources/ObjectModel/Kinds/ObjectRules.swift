public import KeelsonAPIMachinery
internal import KeelsonAPITypes
public import KeelsonDocuments
internal import KeelsonPrimitives

/// The validation that kube-apiserver applies to objects beyond their schema. Every writer of objects uses it.
public enum ObjectRules {

  /// Validates a defaulted object. Of a custom resource, it validates only the metadata.
  /// - Parameter existing: the stored object; nil on create.
  /// - Parameter isDefaulted: whether `existing` is already defaulted.
  public static func errors(
    in object: Value, replacing existing: Value?, _ type: ResourceType, _ schema: SchemaType,
    isDefaulted: Bool = false
  ) -> [FieldError] {
    var unchangedPodSpec: Value.Object?
    func errors(in object: Value, replacing old: Value?) -> [FieldError] {
      var checker = RuleChecker(
        root: object, kind: type.groupedKind, replacing: old,
        rules: type.isCustom ? [] : Strategies.validation)
      checker.unchangedPodSpec = unchangedPodSpec
      let strategy = type.strategy
      let isMetadataLast =
        old == nil && strategy.validatesMetadataLast(in: GenericObject(object).apiVersion)
      if !isMetadataLast { checker.checkMetadata(strategy.traits) }
      if !type.isCustom { checker.check(object, .structure(schema)) }
      if isMetadataLast, checker.errors.isEmpty { checker.checkMetadata(strategy.traits) }
      return checker.errors
    }
    guard let existing else { return errors(in: object, replacing: nil) }
    if type.isCustom {
      return errors(in: object, replacing: existing).ratcheted {
        errors(in: existing, replacing: existing)
      }
        + updateErrors(from: existing, to: object, type)
    }
    guard let version = GenericObject(existing)[\.apiVersion]?.string,
      let schema = StorageVersion.schema(of: type, version, in: .kubernetes)
    else { return errors(in: object, replacing: existing) }
    // kube-apiserver also defaults the stored object when it reads it.
    let defaulted = isDefaulted ? existing : ObjectDefaults.defaulted(existing, schema)
    let changes = updateErrors(from: defaulted, to: object, type)
    // Ratcheting would drop all errors in an unchanged pod spec. Outside it, its rules read only immutable fields.
    if changes.isEmpty, let spec = podSpec(in: object),
      podSpec(in: defaulted)?.isCopy(of: spec) == true
    {
      unchangedPodSpec = spec
    }
    let found = errors(in: object, replacing: defaulted).ratcheted {
      errors(in: defaulted, replacing: defaulted)
    }
    if changes.isEmpty { return found }
    // A Quantity that is only written differently has not changed.
    let (before, after) = (
      ObjectDefaults.comparable(defaulted, schema), ObjectDefaults.comparable(object, schema)
    )
    let real = Set(updateErrors(from: before, to: after, type).map(\.field))
    return found
      + changes.filter { real.contains($0.field) }.ratcheted {
        updateErrors(from: defaulted, to: defaulted, type)
      }
  }

  /// Returns whether a `LabelSelector` object matches the labels. A nil selector matches nothing.
  public static func selects(_ selector: Value?, _ labels: Value?) -> Bool {
    RuleChecker.matches(selector.map(MetaV1LabelSelector.init(raw:)), MapView(raw: labels ?? .null))
  }

  private static func podSpec(in object: Value) -> Value.Object? {
    PodTemplates.pod(in: object).flatMap { Pod($0.pod).spec.raw.object }
  }

  private static func updateErrors(from old: Value, to new: Value, _ type: ResourceType)
    -> [FieldError]
  {
    addedFinalizers(old.metadata, new.metadata)
      + type.strategy.validateUpdate(from: old, to: new)
  }

  /// Rejects new finalizers on an object that is being deleted.
  private static func addedFinalizers(_ old: ObjectMeta, _ new: ObjectMeta) -> [FieldError] {
    guard old.deletionTimestamp != nil else { return [] }
    let known = Set(old.finalizers.values)
    let added = new.finalizers.values.filter { !known.contains($0) }
    if added.isEmpty { return [] }
    let names = added.map(FieldError.text).joined(separator: ", ")
    return [
      .forbidden(
        \GenericObject.metadata.finalizers,
        "no new finalizers can be added if the object is being deleted, found new finalizers "
          + "[]string{\(names)}")
    ]
  }
}
