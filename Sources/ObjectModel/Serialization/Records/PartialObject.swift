package import KeelsonAPIMachinery
package import KeelsonDocuments
package import KeelsonPrimitives

/// A stored protobuf object of which some fields are not decoded, and keep their bytes in an update.
///
/// `metadata.managedFields` is always among them.
package struct PartialObject: Sendable {
  /// A set of fields of an object's top-level messages, such as `spec.volumes`.
  package struct Fields: Sendable {
    /// For each top-level field number, a bit for each field number inside it.
    private var masks = InlineArray<4, UInt64>(repeating: 0)

    package init() { masks[metadataNumber] = 1 << managedFieldsNumber }

    /// - Parameter numbers: the field numbers of a path of two names.
    package mutating func insert(_ numbers: [UInt32]) {
      masks[Int(numbers[0])] |= 1 << UInt64(numbers[1])
    }

    fileprivate func inside(_ tag: UInt64) -> UInt64 {
      tag & 7 == 2 && tag >> 3 < 4 ? masks[Int(tag >> 3)] : 0
    }
  }

  private static var metadataNumber: Int { 1 }
  package static var managedFieldsNumber: UInt64 { 17 }

  /// The object without the skipped fields.
  package let value: Value
  /// The whole stored value.
  package let bytes: Bytes
  /// The range of each entry of `managedFields` in `bytes`.
  package let managedFields: [Range<Int>]
  /// The skipped fields with their tags, in stored order.
  private let kept: [(parent: UInt64, tag: UInt64, range: Range<Int>)]
  private let skipped: Fields
  private let form: StoredForm

  /// Returns nil unless the value is well-formed protobuf in the storage version, without unknown
  /// fields outside `skipped`.
  package init?(_ bytes: Bytes, _ form: StoredForm, skipping skipped: Fields) {
    guard let content = form.content(of: bytes.span) else { return nil }
    var (message, inner) = (Bytes(), Bytes())
    message.reserveCapacity(content.count)
    inner.reserveCapacity(content.count)
    var managedFields: [Range<Int>] = []
    var kept: [(parent: UInt64, tag: UInt64, range: Range<Int>)] = []
    let isRead = bytes.forEachField(in: content) { parent, whole, content in
      let mask = skipped.inside(parent)
      if mask == 0 {
        message += bytes[whole]
        return true
      }
      inner.removeAll(keepingCapacity: true)
      var next = content.lowerBound
      let isRead = bytes.forEachField(in: content) { tag, whole, content in
        if mask >> (tag >> 3) & 1 == 0 { return true }
        inner += bytes[next..<whole.lowerBound]
        next = whole.upperBound
        if parent >> 3 == Self.metadataNumber { managedFields.append(content) }
        kept.append((parent, tag, whole))
        return tag & 7 == 2
      }
      inner += bytes[next..<content.upperBound]
      ProtobufEnvelope.appendField(UInt8(parent >> 3), inner, to: &message)
      return isRead
    }
    let type = SchemaType(kubernetes: form.typeIndex)
    var reader = FastProtobufReader(message)
    guard isRead, let kind = type.kind, var object = reader.object(type, in: message.indices) else {
      return nil
    }
    object.set(("apiVersion", .string(kind.apiVersion)), ("kind", .string(kind.kind)))
    (value, self.bytes, self.form) = (.object(object), bytes, form)
    (self.managedFields, self.kept, self.skipped) = (managedFields, kept, skipped)
  }

  /// Returns the stored value of a changed `value`, with the skipped fields as they were; nil if it
  /// cannot be encoded, or has lost their parent.
  /// - Parameter managedFields: the encoded entries, with their tags; nil to keep the stored ones.
  package func encoded(_ object: Value, managedFields: Bytes?) -> Bytes? {
    guard let new = object.message(as: SchemaType(kubernetes: form.typeIndex)) else { return nil }
    var (message, inner) = (Bytes(), Bytes())
    message.reserveCapacity(bytes.count + new.count)
    inner.reserveCapacity(bytes.count + new.count)
    var kept = kept[...]
    func keep(in parent: UInt64, before tag: UInt64) {
      while let field = kept.first, field.parent == parent, field.tag < tag {
        kept.removeFirst()
        if parent >> 3 != Self.metadataNumber || managedFields == nil {
          inner += bytes[field.range]
        }
      }
    }
    let isRead = new.forEachField(in: new.indices) { parent, whole, content in
      let mask = skipped.inside(parent)
      if mask == 0 {
        message += new[whole]
        return true
      }
      inner.removeAll(keepingCapacity: true)
      let isRead = new.forEachField(in: content) { tag, whole, _ in
        keep(in: parent, before: tag)
        // Defaulting may have added a field that only seemed to be absent.
        if mask >> (tag >> 3) & 1 == 0 { inner += new[whole] }
        return true
      }
      keep(in: parent, before: .max)
      // It has the highest number in `ObjectMeta`.
      if parent >> 3 == Self.metadataNumber, let managedFields { inner += managedFields }
      ProtobufEnvelope.appendField(UInt8(parent >> 3), inner, to: &message)
      return isRead
    }
    return isRead && kept.isEmpty ? form.wrapped(message) : nil
  }
}

extension Value {
  /// Decodes a bare protobuf message; nil if it is damaged or unusual.
  package init?(message bytes: Bytes, in range: Range<Int>, as type: SchemaType) {
    var reader = FastProtobufReader(bytes)
    guard let object = reader.object(type, in: range) else { return nil }
    self = .object(object)
  }

  /// Decodes a stored object without the fields and the binary data that no table column reads. Returns nil for
  /// invalid or unusual input.
  package init?(forColumns bytes: Bytes, _ form: StoredForm) {
    var reader = FastProtobufReader(bytes)
    reader.isForColumns = true
    let type = SchemaType(kubernetes: form.typeIndex)
    guard let content = form.content(of: bytes.span), let kind = type.kind,
      var object = reader.object(type, in: content)
    else { return nil }
    object.set(("apiVersion", .string(kind.apiVersion)), ("kind", .string(kind.kind)))
    self = .object(object)
  }

  /// Encodes a bare protobuf message; nil if it cannot hold the whole value.
  package func message(as type: SchemaType, _ raw: RawExtensions = RawExtensions()) -> Bytes? {
    var encoder = MessageEncoder(rawExtensions: raw)
    let bytes = try? encoder.message(self, as: type)
    return encoder.issues.isEmpty ? bytes : nil
  }
}
