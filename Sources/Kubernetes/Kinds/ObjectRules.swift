public import APIMachinery
public import Documents

/// The rules that an API server has for objects beyond their schema: for all who store objects.
public enum ObjectRules {

  /// All that is wrong with an object whose defaults are filled in; empty if nothing is.
  /// - Parameter existing: the object that it replaces; nil if it is new.
  /// - Parameter schema: what objects of the version are made of.
  /// - Parameter evaluatesRules: whether the rules that a stored definition has for its objects are looked at.
  /// - Parameter isDefaulted: whether `existing` has the defaults of its kind.
  public static func errors(
    in object: Value, replacing existing: Value?, _ type: ResourceType, _ schema: SchemaType,
    evaluatesRules: Bool = true, isDefaulted: Bool = false
  ) -> [FieldError] {
    var errors = RuleChecker.errors(in: object, of: type, schema, isNew: existing == nil)
    if type.isCustom {
      return errors + (existing.map { updateErrors(from: $0, to: object, type) } ?? [])
        + (evaluatesRules
          ? schema.contents.rules?.errors(in: object, replacing: existing) ?? [] : [])
    }
    guard let existing,
      let version = existing["apiVersion"]?.text,
      let schema = StorageVersion.schema(of: type, version, in: .kubernetes)
    else { return errors }
    // What was stored is read with its defaults, too.
    let defaulted = isDefaulted ? existing : ObjectDefaults.defaulted(existing, schema)
    if !errors.isEmpty, let prefix = type.strategy.ratchetedFieldPrefix {
      let known = Set(RuleChecker.errors(in: defaulted, of: type, schema, isNew: false))
      errors.removeAll { $0.field.hasPrefix(prefix) && known.contains($0) }
    }
    let changes = updateErrors(from: defaulted, to: object, type)
    if changes.isEmpty { return errors }
    // An amount that is written in another way is no change.
    let (before, after) = (
      ObjectDefaults.comparable(defaulted, schema), ObjectDefaults.comparable(object, schema)
    )
    return updateErrors(from: before, to: after, type).isEmpty ? errors : errors + changes
  }

  /// Whether a selector, as objects have it, takes objects with these labels; no selector takes none.
  public static func selects(_ selector: Value?, _ labels: Value?) -> Bool {
    RuleChecker.matches(selector, labels)
  }

  private static func updateErrors(from old: Value, to new: Value, _ type: ResourceType)
    -> [FieldError]
  {
    let strategy = type.strategy
    return addedFinalizers(old["metadata"], new["metadata"])
      + strategy.immutableFields.compactMap { $0.validate(from: old, to: new) }
      + strategy.validateUpdate(from: old, to: new)
  }

  /// Whoever deletes an object waits for its finalizers: no more may come.
  private static func addedFinalizers(_ old: Value?, _ new: Value?) -> [FieldError] {
    guard old?["deletionTimestamp"] != nil else { return [] }
    let known = Set(old?["finalizers"]?.elements ?? [])
    let added = (new?["finalizers"]?.elements ?? []).filter { !known.contains($0) }
    if added.isEmpty { return [] }
    let names = added.map(FieldError.text).joined(separator: ", ")
    return [
      .forbidden(
        "metadata.finalizers",
        "no new finalizers can be added if the object is being deleted, found new finalizers "
          + "[]string{\(names)}")
    ]
  }
}
