internal import KeelsonAPIMachinery
internal import KeelsonDependencies
internal import KeelsonDocuments
internal import KeelsonFieldManager
internal import KeelsonKinds
internal import KeelsonPrimitives
internal import KeelsonRegistry
internal import KeelsonSerialization
internal import KeelsonStoredObjects

/// A controller's value that an update has left in place of the manifest's.
struct KeptValue: Sendable {
  let field: OwnedField
  let wanted: Value
  let stored: Value?

  var isScale: Bool { field.writer.subresource == "scale" }
}

/// Keeps the values that controllers have set, as long as the manifest says nothing new about them.
///
/// A three-way merge alone would reset an autoscaler's replicas with every apply.
struct ControllerFields: Sendable {
  private let manifest: Value
  private let type: ResourceType
  private let schema: SchemaType?
  /// The apply set's last manifest, for an object without the last-applied annotation.
  private let previous: Value?
  /// The entry of `managedFields` that an autoscaler would have, if its scaling were recorded.
  private(set) var unrecorded: [Value] = []

  /// A client chooses its own field manager, so it could keep the rights that it has given itself.
  static func areRespected(in type: ResourceType) -> Bool { !type.isRoleOrBinding }

  /// Returns nil if the manifest always wins.
  init?(of item: ManifestWrite, over record: StoredRecord?, in store: any WritableObjectStore)
    async throws(WriteFailure)
  {
    manifest = item.manifest.object
    type = item.manifest.type
    schema = item.write.request.schema
    previous = item.write.request.previouslyApplied
    guard Self.areRespected(in: type), !Set(allowedBy: manifest).contains(.resetField) else {
      return nil
    }

    let object = item.write.object
    guard let path = type.scalePaths(in: object.version)?.replicas, let record,
      (manifest.value(at: path) ?? previous?.value(at: path)) != nil,
      let live = StoredValue(record.value).object,
      let entry = OtherWriters.unrecordedScale(at: path, in: live, by: "an autoscaler")
    else { return }
    do throws(StoreFailure) {
      let autoscalers = try await Autoscalers(of: object, in: store)
      unrecorded = autoscalers.mayHaveSet(live.value(at: path)) ? [entry] : []
    } catch { throw .store(error) }
  }

  /// Returns the merged object with the stored values of the fields that are kept.
  func restored(in merged: Value, from stored: Value) -> Value {
    let changed = all(in: stored.list("metadata", "managedFields")).filter {
      $0.value(in: merged, schema) != $0.value(in: stored, schema)
    }
    if changed.isEmpty { return merged }

    let wanted = type.strategy.normalize(manifest)
    let last = (LastApplied.configuration(of: stored) ?? previous).map(type.strategy.normalize)
    return changed.filter { respects($0, beside: last) }.reduce(merged) { object, field in
      let new = field.value(in: wanted, schema)
      // A field that leaves the manifest is handed over to its controller.
      let isKept =
        new == nil
        ? field.value(in: merged, schema) == nil
        : new == last.flatMap { field.value(in: $0, schema) }
      guard isKept, let value = field.value(in: stored, schema) else { return object }
      return field.setting(value, in: object, schema)
    }
  }

  /// Returns the values of controllers that an update has left in place of the manifest's.
  func kept(by merge: CompletedMerge) -> [KeptValue] {
    let owned = all(in: merge.plan.managedFields)
    if owned.isEmpty { return [] }

    let object = merge.object
    let written = type.strategy.normalize(manifest)
    let ignored = try? IgnoredFields(of: manifest, type, schema)
    let wanted = ignored?.restored(in: written, from: object) ?? written
    let different = owned.compactMap { field -> KeptValue? in
      // The fields of a list's element are owned one by one.
      guard field.name != nil, respects(field, beside: written),
        let new = field.value(in: wanted, schema), !new.isNull
      else { return nil }
      let stored = field.value(in: object, schema)
      return new == stored ? nil : KeptValue(field: field, wanted: new, stored: stored)
    }
    guard !different.isEmpty, let schema else { return different }

    // The server adds defaults to the lists and maps that are owned as a whole.
    let defaulted = ObjectDefaults.defaulted(wanted, schema).inResponseForm(schema)
    return different.filter { $0.field.value(in: defaulted, schema) != $0.stored }
  }

  private func all(in entries: [Value]) -> [OwnedField] {
    OwnedField.overwritten(from: entries + unrecorded, to: [], of: \.isProgram)
  }

  /// A script's edit is reverted like a person's, unless it fills in what a manifest has left empty.
  private func respects(_ field: OwnedField, beside applied: Value?) -> Bool {
    field.writer.isController || applied.flatMap { field.value(in: $0, schema) } == ""
  }
}

extension OwnedField.Writer {
  /// Whether it is a program that maintains fields.
  var isController: Bool { isProgram && !isScript }

  /// Whether it has only the name of its client library.
  var isScript: Bool { ClientName.isScript(manager: manager) }

  /// Whether it is neither a person nor a tool that deploys.
  fileprivate var isProgram: Bool {
    subresource != "status" && !ClientName.isInteractive(manager: manager)
      && !ClientName.isDeployTool(manager: manager)
  }
}
