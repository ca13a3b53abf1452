internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonKinds
internal import KeelsonPrimitives

/// Encodes values as protobuf messages, driven by the schema.
///
/// Absent fields are not written. Fields are ordered by number and map entries by key, so the encoding is
/// deterministic.
struct MessageEncoder: ~Copyable {
  /// The fields that were dropped because the message has no such field.
  private(set) var issues: [FieldIssue] = []
  private var writer = ReverseWriter()
  /// The object being encoded and the current position in it, for error messages.
  private var root = Value.null
  private var path = ValuePath()
  /// A stack with one frame per open message. A frame holds each field's member index, in write order.
  private var memberIndices: [Int32] = []
  private var memberIndexCount = 0
  /// Precomputed `fieldsV1` JSON for the object's only field manager; nil to encode the object's own value.
  private let creatorFields: Bytes?
  private let rawExtensions: RawExtensions
  /// Whether to reuse the precomputed encodings of the constants that admission adds to every Pod.
  private let usesInjectedValues: Bool
  private let types = KubernetesSchema.shared.types
  private let forms = FlatFieldTypes.kubernetes
  private let order = MessageOrder.kubernetes

  init(
    creatorFields: Bytes? = nil, rawExtensions: RawExtensions = RawExtensions(),
    usesInjectedValues: Bool = true
  ) {
    self.rawExtensions = rawExtensions
    self.creatorFields = creatorFields
    self.usesInjectedValues = usesInjectedValues
  }

  /// Encodes an object in the storage envelope.
  mutating func envelope(
    _ object: Value, as type: SchemaType, kind: GroupVersionKind
  ) throws(CodecError) -> Bytes {
    // The envelope ends with an empty `contentEncoding` and an empty `contentType`.
    writer.prependField(4, "")
    writer.prependField(3, "")
    let end = writer.count
    try write(object, as: type, isWhole: true)
    StorageEnvelope.wrap(&writer, messageEnd: end, kind: kind)
    return writer.bytes
  }

  /// Encodes a value as a bare message, without an envelope.
  mutating func message(_ value: Value, as type: SchemaType) throws(CodecError) -> Bytes {
    try write(value, as: type, isWhole: false)
    return writer.bytes
  }

  private mutating func write(
    _ value: Value, as type: SchemaType, isWhole: Bool
  ) throws(CodecError) {
    root = value
    guard let fieldIndex = type.builtInIndex else { throw missing(type) }
    try write(value, fieldIndex, isWhole: isWhole)
  }

  // MARK: Messages

  /// Encodes an object's fields. `type` is the index of the message's type in the schema.
  private mutating func write(
    _ value: Value, _ type: Int, isWhole: Bool = false
  ) throws(CodecError) {
    guard case .object(let object) = value else { throw mismatch(value, "a map") }
    let contents = types[type]
    guard contents.hasMessage else { throw missing(SchemaType(kubernetes: type)) }
    let members = object.members
    let start = Int(forms.starts[type])
    let base = memberIndexCount
    memberIndexCount += contents.fields.count
    if memberIndices.count < memberIndexCount {
      memberIndices += repeatElement(0, count: memberIndexCount + 64 - memberIndices.count)
    }
    var rest = locateFields(members, contents, start, base, isWhole: isWhole)
    var group = 0
    var ends = InlineArray<4, Int>(repeating: 0)
    while rest != 0 {
      let rank = rest.trailingZeroBitCount
      rest &= rest &- 1
      let step = order.steps[start + rank]
      if step.group != group { leave(&group, for: step.group, &ends) }
      let member = Int(memberIndices[base + rank])
      path.push(.part(member))
      if step.isWrapped {
        try writeWrapped(step.number, members[member].value, step.form)
      } else {
        try writeField(step.number, members[member].value, step.form)
      }
      path.pop()
    }
    if group != 0 { leave(&group, for: 0, &ends) }
    memberIndexCount = base
  }

  /// Records the member index of each field to encode.
  /// - Parameter start: the index of the type's first field in the global field tables.
  /// - Returns: a bitmask of these fields' positions in the write order.
  private mutating func locateFields(
    _ members: [Value.Object.Member], _ contents: SchemaFields, _ start: Int, _ base: Int,
    isWhole: Bool
  ) -> UInt64 {
    var found: UInt64 = 0
    var next = 0
    for index in members.indices {
      guard let fieldIndex = contents.fieldIndex(of: members, at: index, from: &next) else {
        note(index, "the type \(contents.shortName) has no such field")
        continue
      }
      let rank = order.ranks[start + fieldIndex]
      if rank == MessageOrder.none {
        if !isWhole { dropKind(members[index], at: index, contents) }
      } else if !members[index].value.isNull {
        memberIndices[base + Int(rank)] = Int32(index)
        found |= 1 &<< UInt64(rank)
      }
    }
    return found
  }

  /// Closes and opens embedded messages to move from the one at index `group` to the one at `next`.
  /// - Parameter ends: for each depth, the writer's byte count when the message was opened.
  private mutating func leave(
    _ group: inout Int, for next: Int, _ ends: inout InlineArray<4, Int>
  ) {
    while !order.contains(group, next) {
      let (number, end) = (order.groups[group].number, ends[order.groups[group].depth])
      if writer.count > end { writer.close(number, since: end) }
      group = order.groups[group].parent
    }
    var inner = next
    while inner != group {
      ends[order.groups[inner].depth] = writer.count
      inner = order.groups[inner].parent
    }
    group = next
  }

  /// A nested message does not store `apiVersion` and `kind`, so they must match its type.
  private mutating func dropKind(
    _ member: Value.Object.Member, at index: Int, _ contents: SchemaFields
  ) {
    guard let kind = contents.kind else { return }
    let expected = member.name == "kind" ? kind.kind : kind.apiVersion
    if member.value == .string(expected) { return }
    note(index, "can only be \"\(expected)\" here")
  }

  /// Records an issue for a member that cannot be encoded.
  private mutating func note(_ member: Int, _ message: ByteString) {
    path.push(.part(member))
    issues.append(FieldIssue(path: path.named(in: root).text, message: message))
    path.pop()
  }

  /// Encodes a list as field 1 of a wrapper message.
  private mutating func writeWrapped(
    _ number: UInt32, _ value: Value, _ form: FlatFieldType
  ) throws(CodecError) {
    let end = writer.count
    try writeField(1, value, form)
    writer.close(number, since: end)
  }

  // MARK: Fields

  private mutating func writeField(
    _ number: UInt32, _ value: Value, _ form: FlatFieldType
  ) throws(CodecError) {
    switch form.kind {
    case .string:
      guard case .string(let text) = value else { throw mismatch(value, "a string") }
      writer.prependField(number, text)
    case .list:
      guard case .array(let elements) = value else { throw mismatch(value, "a list") }
      let element = forms.all[Int(form.inner)]
      for index in elements.indices.reversed() {
        path.push(.part(index))
        try writeField(number, elements[index], element)
        path.pop()
      }
    case .map: try writeEntries(number, value, forms.all[Int(form.inner)])
    case .boolean:
      guard case .bool(let boolValue) = value else { throw mismatch(value, "true or false") }
      writer.prependVarintField(number, boolValue ? 1 : 0)
    case .int32, .int64:
      writer.prependVarintField(number, UInt64(bitPattern: try integerValue(value, form.kind)))
    case .double:
      let double: Double
      switch value {
      case .integer(let integer): double = Double(integer)
      case .number(let number): double = number
      default: throw mismatch(value, "a number")
      }
      writer.prepend((0..<8).map { UInt8(truncatingIfNeeded: double.bitPattern >> (8 * $0)) })
      writer.prependTag(number, wireType: 1)
    default:
      let end = writer.count
      try writeContent(value, form)
      writer.close(number, since: end)
    }
  }

  private mutating func writeEntries(
    _ number: UInt32, _ value: Value, _ element: FlatFieldType
  ) throws(CodecError) {
    guard case .object(let object) = value else { throw mismatch(value, "a map") }
    let members = object.members
    for index in members.indices.reversed() {
      path.push(.entry(index))
      let end = writer.count
      if element.kind == .list {
        try writeWrapped(2, members[index].value, element)
      } else {
        try writeField(2, members[index].value, element)
      }
      writer.prependField(1, members[index].name)
      writer.close(number, since: end)
      path.pop()
    }
  }

  private func integerValue(_ value: Value, _ kind: FlatFieldType.Kind) throws(CodecError) -> Int64
  {
    guard case .integer(let number) = value else { throw mismatch(value, "an integer") }
    guard kind == .int64 || Int32(exactly: number) != nil else {
      throw failure("must lie between -2147483648 and 2147483647, not \(number)")
    }
    return number
  }

  /// Encodes the payload of a length-delimited field.
  private mutating func writeContent(_ value: Value, _ form: FlatFieldType) throws(CodecError) {
    switch form.kind {
    case .structure:
      if usesInjectedValues, case .object(let object) = value,
        let part = InjectedValue.find(object, Int(form.inner))
      {
        writer.prepend(part.message)
      } else {
        try write(value, Int(form.inner))
      }
    case .bytes:
      guard case .string(let text) = value, let bytes = Base64.decoded(text) else {
        throw mismatch(value, "a base64 string")
      }
      writer.prepend(bytes)
    case .intOrString: try writeIntOrString(value)
    case .quantity:
      writer.prependField(1, try quantity(value))
    // An unset time is an empty message.
    case .time where value == .null: break
    case .time, .microTime:
      guard case .string(let text) = value, let stamp = Timestamp(clamping: text) else {
        throw mismatch(value, "a time such as 2006-01-02T15:04:05Z")
      }
      let nanoseconds = form.kind == .time ? 0 : stamp.nanoseconds / 1000 * 1000
      writer.prependVarintField(2, UInt64(nanoseconds))
      writer.prependVarintField(1, UInt64(bitPattern: stamp.seconds))
    case .any:
      // `fieldsV1` is the only untyped field in `metadata`.
      if let creatorFields, path.field(of: root) == "metadata" {
        writer.prependField(1, creatorFields)
      } else {
        writer.prependField(1, rawExtensions.json(of: value))
      }
    case .either:
      let first = Int(form.inner)
      try writeEither(value, forms.all[first], forms.all[first + 1])
    case .string, .boolean, .int32, .int64, .double, .list, .map:
      fatalError("a \(form.kind) is written with its tag")
    }
  }

  private mutating func writeIntOrString(_ value: Value) throws(CodecError) {
    switch value {
    case .string(let text):
      writer.prependField(3, text)
      writer.prependVarintField(2, 0)
      writer.prependVarintField(1, 1)
    case .integer:
      writer.prependField(3, "")
      writer.prependVarintField(2, UInt64(bitPattern: try integerValue(value, .int32)))
      writer.prependVarintField(1, 0)
    default: throw mismatch(value, "an integer or a string")
    }
  }

  private func quantity(_ value: Value) throws(CodecError) -> ByteString {
    let text: ByteString
    switch value {
    case .string(let string): text = string
    case .integer(let number): text = ByteString(number)
    case .number(let number): text = NumberText.text(number)
    default: throw mismatch(value, "an amount such as 100m or 2Gi")
    }
    guard Quantity.isValid(text) else { throw mismatch(value, "an amount such as 100m or 2Gi") }
    return text
  }

  /// Encodes a union of a CRD schema, such as `JSONSchemaPropsOrBool`.
  private mutating func writeEither(
    _ value: Value, _ first: FlatFieldType, _ second: FlatFieldType
  ) throws(CodecError) {
    switch (value, second.kind) {
    case (.object, .boolean):
      try writeField(2, value, first)
      writer.prependVarintField(1, 1)
    case (.bool, .boolean): try writeField(1, value, second)
    case (.object, _): try writeField(1, value, first)
    default: try writeField(2, value, second)
    }
  }

  // MARK: Errors

  private func failure(_ message: ByteString) -> CodecError {
    CodecError(path.named(in: root), message)
  }

  private func mismatch(_ value: Value, _ expected: ByteString) -> CodecError {
    failure("must be \(expected), not \(value.kindName)")
  }

  private func missing(_ type: SchemaType) -> CodecError {
    failure("the type \(type.shortName) has no protobuf message")
  }
}

extension SchemaType {
  /// The fields ordered by number; nil if the type has no protobuf message.
  var layout: ProtobufLayout? {
    hasMessage ? builtInIndex.map { ProtobufLayout.kubernetes[$0] } : nil
  }
}
