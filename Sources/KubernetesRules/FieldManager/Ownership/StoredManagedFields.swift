internal import KeelsonDocuments
internal import KeelsonPrimitives

/// A fast path for updates of a decoded object, such as a custom resource, that take no field from another manager. It
/// decodes the field set of the writing manager at most, and none if only its timestamp changes.
struct StoredManagedFields {
  private let entries: [Value]

  /// Wraps an encoded `managedFields` list; nil if it is empty, or so long that entries may have to be merged.
  init?(_ list: Value?) {
    guard let entries = list?.elements, !entries.isEmpty,
      entries.count <= ManagedFields.updatersMax
    else { return nil }
    self.entries = entries
  }

  /// Returns the updated list; nil if the change affects another manager's entry.
  func noting(_ changes: FieldComparison, by manager: ManagedFields.Manager, time: ByteString)
    -> Value?
  {
    let fields = changes.modified.union(changes.added)
    let changed = changes.removed.isEmpty ? fields : changes.all
    var own: (index: Int, fields: Value.Object)?
    for index in entries.indices {
      guard let entry = ManagedFields.Manager(entries[index]),
        case .object(let owned)? = entries[index]["fieldsV1"], !owned.isEmpty,
        !entries[index].string("manager").isEmpty
      else { return nil }
      if entry == manager, own == nil {
        own = (index, owned)
      } else if entry == manager || !Self.has(owned, noneOf: changed) {
        return nil
      }
    }
    var entries = entries
    if let own, changes.removed.isEmpty, Self.has(own.fields, all: fields),
      fields.intersection(ManagedFields.unowned).isEmpty
    {
      if !fields.isEmpty { entries[own.index] = entries[own.index].with("time", .string(time)) }
      return ManagedFields.list(entries)
    }
    guard !manager.applies,
      var managed = ManagedFields(own.map { .array([entries.remove(at: $0.index)]) })
    else { return nil }
    managed.record(changes, by: manager, apiVersion: manager.apiVersion, time: time)
    entries += managed.entries.map(\.value)
    return (1...ManagedFields.updatersMax).contains(entries.count)
      ? ManagedFields.list(entries) : nil
  }

  /// Returns whether the encoded `fieldsV1` in `owned` contains all the fields.
  private static func has(_ owned: Value.Object, all fields: FieldSet) -> Bool {
    fields.branches.allSatisfy { branch in
      guard let inside = owned[branch.element.text]?.object else { return false }
      return (!branch.isMember || isMember(inside)) && has(inside, all: branch.inside)
    }
  }

  private static func has(_ owned: Value.Object, noneOf fields: FieldSet) -> Bool {
    fields.branches.allSatisfy { branch in
      guard let inside = owned[branch.element.text]?.object else { return true }
      return !(branch.isMember && isMember(inside)) && has(inside, noneOf: branch.inside)
    }
  }

  /// Returns whether an encoded field is itself a member, and not only the parent of members.
  private static func isMember(_ inside: Value.Object) -> Bool {
    inside.isEmpty || inside["."] != nil
  }
}
