public import KeelsonAPIMachinery
internal import KeelsonAPITypes
public import KeelsonDocuments
public import KeelsonPrimitives

/// The `Warning` headers of a write.
public enum ObjectWarnings {
  /// Returns the warnings for writing an object. `old` is nil on create.
  public static func texts(for object: Value, replacing old: Value?, _ type: ResourceType)
    -> [ByteString]
  {
    if type.isCustom { return finalizerWarnings(for: object, replacing: old) }
    let strategy = type.strategy
    if let old, GenericObject(old).spec == GenericObject(object).spec,
      old.metadata == object.metadata,
      !strategy.traits.warnsOnEveryUpdate
    {
      return []
    }
    var warnings: [ByteString] = []
    if old == nil, let use = strategy.traits.useOfNameInDNS {
      let messages = NameRules.errorMessages(label: object.metadata.name)
      if !messages.isEmpty {
        warnings.append(
          "metadata.name: this is used in \(use), which can result in surprising behavior; a DNS label is "
            + "recommended: [\(messages.joined(separator: " "))]")
      }
    }
    warnings += strategy.warnings(for: object, replacing: old)
    return warnings + PodTemplates.warnings(forTemplateIn: object)
  }

  /// Warns about the new finalizers of a custom resource that have no domain prefix.
  private static func finalizerWarnings(for object: Value, replacing old: Value?) -> [ByteString] {
    let known: [ByteString] =
      ["orphan", "foregroundDeletion", "kubernetes"] + Array(old?.metadata.finalizers ?? [])
    let added = Set(object.metadata.finalizers).subtracting(known)
    return added.filter { !$0.contains("/") }.sorted().map { name in
      "metadata.finalizers: \(GoText.quoted(name)): prefer a domain-qualified finalizer name "
        + (name.contains(".") ? "including a path (/) " : "")
        + "to avoid accidental conflicts with other finalizer writers"
    }
  }
}
