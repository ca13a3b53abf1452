package import KeelsonAPIMachinery
package import KeelsonDocuments
internal import KeelsonFieldManager
internal import KeelsonKinds
internal import KeelsonObjectPrinting
package import KeelsonPrimitives
internal import KeelsonStoredObjects

/// The fields in which a member differs from what an apply of its manifest would leave.
///
/// The comparison calls no webhook. But a write's field manager also owns the values that admission
/// has put in place of the manifest's, and every later change takes a field away from it.
package struct MemberDrift {
  private let differences: [ChangedField]
  /// The differences that are not the work of admission.
  private let drifted: [ChangedField]

  /// - Parameter wanted: the object as an apply without admission would leave it.
  /// - Parameter mayBeMutated: whether admission can have changed the values of the manifest.
  init(of live: Value, from wanted: Value, _ schema: SchemaType?, mayBeMutated: Bool) {
    differences = ChangedField.all(
      from: Self.content(of: wanted), to: Self.content(of: live), schema,
      managedBy: live.list("metadata", "managedFields"))
    drifted = differences.filter { field in
      !mayBeMutated || !field.writers.contains { $0.manager == ObjectImport.fieldManager }
    }
  }

  /// Whether no other manifest has been applied to an object since this one. `kubectl apply` has
  /// the same field manager, and shows only in the annotation.
  static func isLastApplied(_ manifest: Value, to live: Value) -> Bool {
    guard let applied = LastApplied.configuration(of: live) else { return true }
    return applied.withMetadata(removeIgnored) == manifest.withMetadata(removeIgnored)
  }

  /// Whether admission accounts for all differences.
  var isAdmitted: Bool { drifted.isEmpty && !differences.isEmpty }

  /// The paths of the differences that admission accounts for.
  var admitted: [ByteString] { differences.filter { !drifted.contains($0) }.map(\.title) }

  /// Returns the JSON form of the fields that have drifted.
  /// - Parameter edited: those of `admitted` that an etcd client has changed. Their manager has not.
  func fields(with edited: Set<ByteString>) -> [Value] {
    differences.filter { drifted.contains($0) || edited.contains($0.title) }.map { field in
      let writers = edited.contains(field.title) ? [] : field.writers
      return Self.entry(
        field.title, field.change.rawValue, by: writers.max { $0.time ?? "" < $1.time ?? "" })
    }
  }

  /// Returns the JSON form of one field.
  static func entry(_ path: ByteString, _ change: ByteString, by writer: OwnedField.Writer?)
    -> Value
  {
    Value.object(["change": .string(change), "field": .string(path)])
      .with("manager", writer.map { .string($0.manager) })
      .with("time", writer?.time.map(Value.string))
  }

  /// Returns the paths of the fields that a write has changed, as `fields` names them.
  package static func paths(
    from before: Value, to after: Value, _ type: ResourceType, _ table: ResourceTable
  )
    -> [ByteString]
  {
    let schema = StorageVersion.schema(of: type, after.string("apiVersion"), in: table.schema)
    return ChangedField.all(from: content(of: before), to: content(of: after), schema).map(\.title)
  }

  /// Whether two paths are equal, or one leads into the other.
  package static func overlap(_ first: ByteString, _ second: ByteString) -> Bool {
    func leads(_ path: ByteString, to other: ByteString) -> Bool {
      path.isEmpty || other.hasPrefix(path + ".") || other.hasPrefix(path + "[")
    }
    return first == second || leads(first, to: second) || leads(second, to: first)
  }

  private static func content(of object: Value) -> Value {
    ObjectDifference.content(of: object).with(path: ["metadata", "generation"], nil)
  }

  /// Removes the metadata that a version does not record as it was written.
  private static func removeIgnored(_ metadata: inout Value.Object) {
    for name in ServerFields.names + ["namespace", "ownerReferences"] {
      metadata[name] = nil
    }
    let annotations = metadata["annotations"]?.with(LastApplied.annotation, nil)
    metadata["annotations"] = annotations?.object?.isEmpty == false ? annotations : nil
  }
}
