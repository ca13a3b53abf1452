internal import KeelsonAPIMachinery
package import KeelsonDocuments
package import KeelsonPrimitives
package import KeelsonSerialization

/// The `managedFields` of a `PartialObject`. An update decodes only the entries whose fields it
/// changes, and none if the manager writes fields that it owns already.
package struct EncodedManagedFields {
  /// One `ManagedFieldsEntry`, as ranges of `bytes`.
  private struct Entry {
    let bytes: Bytes
    let range: Range<Int>
    var manager = 0..<0
    var operation = 0..<0
    var apiVersion = 0..<0
    var subresource = 0..<0
    /// The JSON of `fieldsV1`.
    var fields = 0..<0
    /// The field `time` with its tag, and its seconds.
    var time = 0..<0
    var seconds = Int64.min
  }

  private static let type = SchemaType(
    kubernetes: KubernetesSchema.typeIndex(of: "meta.v1.ManagedFieldsEntry"))

  private let object: PartialObject

  package init(of object: PartialObject) { self.object = object }

  /// Returns whether a request's list is the stored one.
  package func equal(_ list: Value) -> Bool {
    guard let entries = list.elements else { return false }
    return entries.elementsEqual(object.managedFields) {
      $0.message(as: Self.type)?[...] == object.bytes[$1]
    }
  }

  /// Returns the entries after an update, with their tags; nil if that needs all of them decoded.
  package func recording(
    _ changes: FieldComparison, by manager: ManagedFields.Manager, at seconds: Int64
  ) -> Bytes? {
    if object.managedFields.isEmpty { return [] }
    guard !changes.hasUnkeyedElement, object.managedFields.count < ManagedFields.updatersMax else {
      return nil
    }
    let changed = changes.all
    var (entries, affected) = ([Entry](), [Entry]())
    var ownsAll = false
    for range in object.managedFields {
      guard let entry = Self.entry(object.bytes, range),
        let count = changed.count(inJSON: entry.bytes, entry.fields)
      else { return nil }
      let isOwn = Self.belongs(entry, to: manager)
      if isOwn { ownsAll = count == changed.count && !entry.time.isEmpty }
      if count > 0 || isOwn && !changed.isEmpty {
        affected.append(entry)
      } else {
        entries.append(entry)
      }
    }
    var messages: [Bytes?] = []
    if ownsAll, affected.count == 1, changes.removed.isEmpty,
      changed.intersection(ManagedFields.unowned).isEmpty
    {
      messages = [Self.message(of: affected[0], at: seconds)]
    } else if !changed.isEmpty {
      let decoded = affected.map { Value(message: $0.bytes, in: $0.range, as: Self.type) ?? .null }
      guard var managed = ManagedFields(.array(decoded)) else { return nil }
      managed.record(
        changes, by: manager, apiVersion: manager.apiVersion, time: Timestamp.text(seconds))
      messages = managed.entries.map { $0.value.message(as: Self.type) }
    }
    for message in messages {
      guard let message, let entry = Self.entry(message, message.indices) else { return nil }
      entries.insert(entry, at: entries.firstIndex { Self.precedes(entry, $0) } ?? entries.count)
    }
    var encoded = Bytes()
    encoded.reserveCapacity(entries.reduce(0) { $0 + $1.range.count + 5 })
    for entry in entries {
      encoded.appendVarint(PartialObject.managedFieldsNumber << 3 | 2)
      encoded.appendVarint(UInt64(entry.range.count))
      encoded += entry.bytes[entry.range]
    }
    return encoded
  }

  /// Returns nil for an entry that `ManagedFields` would reject or rewrite.
  private static func entry(_ bytes: Bytes, _ range: Range<Int>) -> Entry? {
    var entry = Entry(bytes: bytes, range: range)
    var fieldsType = 0..<0
    let isRead = bytes.forEachField(in: range) { tag, whole, content in
      // `Time` and `FieldsV1` are messages, whose first field is what matters.
      var position = content.lowerBound + 1
      switch tag >> 3 {
      case 1: entry.manager = content
      case 2: entry.operation = content
      case 3: entry.apiVersion = content
      case 4:
        guard let seconds = try? bytes.span.varint(&position, until: content.upperBound) else {
          return false
        }
        (entry.time, entry.seconds) = (whole, Int64(bitPattern: seconds))
      case 6: fieldsType = content
      case 7:
        guard (try? bytes.span.varint(&position, until: content.upperBound)) != nil else {
          return false
        }
        entry.fields = position..<content.upperBound
      case 8: entry.subresource = content
      default: return false
      }
      return tag & 7 == 2
    }
    guard isRead, !entry.manager.isEmpty, !entry.apiVersion.isEmpty, entry.fields.count > 2,
      "FieldsV1".equals(bytes.span, in: fieldsType),
      "Update".equals(bytes.span, in: entry.operation)
        || "Apply".equals(bytes.span, in: entry.operation)
    else { return nil }
    return entry
  }

  private static func belongs(_ entry: Entry, to manager: ManagedFields.Manager) -> Bool {
    let bytes = entry.bytes
    return manager.name.equals(bytes.span, in: entry.manager)
      && manager.subresource.equals(bytes.span, in: entry.subresource)
      && manager.apiVersion.equals(bytes.span, in: entry.apiVersion)
      && "Update".equals(bytes.span, in: entry.operation)
  }

  /// The order of `ManagedFields.list`.
  private static func precedes(_ left: Entry, _ right: Entry) -> Bool {
    func order(_ field: (Entry) -> Range<Int>) -> Bool? {
      let (first, second) = (left.bytes[field(left)], right.bytes[field(right)])
      return first == second ? nil : first.lexicographicallyPrecedes(second)
    }
    if let isBefore = order(\.operation) { return isBefore }
    if left.seconds != right.seconds { return left.seconds < right.seconds }
    return order(\.manager) ?? order(\.apiVersion) ?? order(\.subresource) ?? false
  }

  /// Returns an entry with another time.
  private static func message(of entry: Entry, at seconds: Int64) -> Bytes {
    var message = Bytes()
    message.reserveCapacity(entry.range.count + 16)
    message += entry.bytes[entry.range.lowerBound..<entry.time.lowerBound]
    message += [4 << 3 | 2, 0, 1 << 3]
    let length = message.count - 2
    message.appendVarint(UInt64(bitPattern: seconds))
    message += [2 << 3, 0]
    message[length] = UInt8(message.count - length - 1)
    message += entry.bytes[entry.time.upperBound..<entry.range.upperBound]
    return message
  }
}
