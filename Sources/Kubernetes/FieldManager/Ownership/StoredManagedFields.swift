internal import Documents

/// `metadata.managedFields` as an object holds it, for changes of fields that their manager has set before. Nearly all changes are
/// such, as those of leases and states: then a time changes and nothing else, and the sets of fields need not be read.
struct StoredManagedFields {
  private let entries: [Value]

  /// Nil if there are none, or so many that some may have to be put together.
  init?(_ list: Value?) {
    guard let entries = list?.elements, !entries.isEmpty,
      entries.count <= ManagedFields.updatersMax
    else { return nil }
    self.entries = entries
  }

  /// The list after a change.
  /// - Returns: nil if the change makes a field somebody else's, or nobody's.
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
        !entries[index].text("manager").isEmpty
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

  /// - Parameter owned: fields as the list holds them.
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

  /// Whether a field itself is meant, and not only what is inside it.
  private static func isMember(_ inside: Value.Object) -> Bool {
    inside.isEmpty || inside["."] != nil
  }
}
