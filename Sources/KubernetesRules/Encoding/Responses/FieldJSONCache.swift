internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import Synchronization

/// The JSON of the top-level fields and metadata fields of objects that are encoded repeatedly with small changes, as
/// for each webhook of a write.
///
/// It holds two values for each field, which suffices for an object and the one that it replaces.
package final class FieldJSONCache: Sendable {
  private struct Entry {
    /// The field's index in `ResponseLayout`.
    let field: Int
    let value: Value
    let json: Bytes
  }

  private static let entriesOfFieldMax = 2

  /// The entries, least recently used first.
  private let entries = Mutex<[Entry]>([])

  package init() {}

  func json(of value: Value, inField field: Int) -> Bytes? {
    entries.withLock { entries in
      // Unchanged parts share their storage, so the comparison rarely reads them.
      guard let index = entries.lastIndex(where: { $0.field == field && $0.value == value }) else {
        return nil
      }
      let entry = entries.remove(at: index)
      entries.append(entry)
      return entry.json
    }
  }

  func insert(_ json: Bytes, of value: Value, inField field: Int) {
    entries.withLock { entries in
      let indices = entries.indices.filter { entries[$0].field == field }
      if indices.count == Self.entriesOfFieldMax {
        entries.remove(at: indices[0])
      }
      entries.append(Entry(field: field, value: value, json: json))
    }
  }
}
