internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The entries of `managedFields` that have one field, each with what it has below that field.
struct FieldOwners {
  private var entries: [(writer: PastWrite.Writer, fields: Value)] = []

  /// The owners of the whole object.
  init(of object: Value) {
    entries = object.list("metadata", "managedFields").compactMap { entry in
      guard let fields = entry["fieldsV1"], fields != .emptyObject else { return nil }
      return (PastWrite.Writer(ofEntry: entry), fields)
    }
  }

  /// - Parameter step: a key of `fieldsV1`, such as `f:spec` or `k:{"name":"web"}`.
  subscript(step: ByteString) -> FieldOwners {
    var inner = self
    inner.entries = entries.compactMap { entry in
      entry.fields[step].map { (entry.writer, $0) }
    }
    return inner
  }

  /// Who has set the field. One without an owner counts as a person's.
  var writer: PastWrite.Writer { entries.map(\.writer).min() ?? .person }

  /// Whether the value is atomic, as a reference is, so that its members are not listed.
  var haveWholeValue: Bool { !entries.isEmpty && entries.allSatisfy { $0.fields == .emptyObject } }

  /// The steps to the list elements that have owners.
  var elementSteps: [ByteString] {
    entries.flatMap { $0.fields.object?.members.map(\.name) ?? [] }
      .filter { $0.hasPrefix("k:") || $0.hasPrefix("v:") }
  }

  /// Returns the member or the list element that a step leads to.
  static func child(of value: Value?, at step: ByteString) -> Value? {
    let text = ByteString(step.dropFirst(2))
    if step.hasPrefix("f:") { return value?[text] }
    guard let identity = try? Value(json: Bytes(text.utf8)) else { return nil }
    return value?.elements?.first { element in
      identity.object?.members.allSatisfy { element[$0.name] == $0.value } ?? (element == identity)
    }
  }
}
