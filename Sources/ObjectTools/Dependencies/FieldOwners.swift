internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The entries of `managedFields` that have one field, each with what it has below that field.
struct FieldOwners {
  private var entries: [(writer: PastWrite.Writer, fields: Value)] = []

  /// The owners of the whole object.
  init(of object: Value) {
    entries = object.list("metadata", "managedFields").compactMap { entry in
      guard let fields = entry["fieldsV1"], fields != .emptyObject else { return nil }
      if ClientName.isControlPlane(manager: entry.string("manager")) {
        return (.controller, fields)
      }
      // An autoscaler and a person's script write the scale alike.
      return (PastWrite.isOfController(entry) ? .presumedController : .person, fields)
    }
  }

  subscript(name: ByteString) -> FieldOwners {
    var inner = self
    inner.entries = entries.compactMap { entry in
      entry.fields["f:" + name].map { (entry.writer, $0) }
    }
    return inner
  }

  /// Who has set the field. One without an owner counts as a person's.
  var writer: PastWrite.Writer { entries.map(\.writer).min() ?? .person }

  /// Whether the value is atomic, as a reference is, so that its members are not listed.
  var haveWholeValue: Bool { !entries.isEmpty && entries.allSatisfy { $0.fields == .emptyObject } }
}
