internal import Documents

/// A fast path for updates of fields that their manager already owns, such as Lease renewals and status updates. Only a
/// timestamp changes then, so the field sets are not decoded.
struct StoredManagedFields {
  private let entries: [Value]

  /// Wraps an encoded `managedFields` list; nil if it is empty, or so long that entries may have to be merged.
  init?(_ list: Value?) {
    guard let entries = list?.elements, !entries.isEmpty,
      entries.count <= ManagedFields.updatersMax
    else { return nil }
    self.entries = entries
  }

  /// Returns the updated list; nil if the change affects the ownership of any field.
  func noting(_ changes: FieldComparison, by manager: ManagedFields.Manager, time: String) -> Value?
  {
    let fields = changes.modified.union(changes.added)
    guard changes.removed.isEmpty, fields.intersection(ManagedFields.unowned).isEmpty else {
      return nil
    }
    var entries = entries
    var hasEntry = false
    for index in entries.indices {
      guard let entry = ManagedFields.Manager(entries[index]),
        case .object(let owned)? = entries[index]["fieldsV1"], !owned.isEmpty,
        !entries[index].string("manager").isEmpty
      else { return nil }
      if entry == manager, !hasEntry {
        guard Self.has(owned, all: fields) else { return nil }
        hasEntry = true
        if !fields.isEmpty { entries[index] = entries[index].with("time", .string(time)) }
      } else if entry == manager || !Self.has(owned, noneOf: fields) {
        return nil
      }
    }
    return hasEntry ? ManagedFields.list(entries) : nil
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
