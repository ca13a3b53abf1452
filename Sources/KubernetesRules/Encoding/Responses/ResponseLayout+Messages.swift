internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonSerialization

/// Transcodes messages, fields, lists and maps to JSON. `ResponseLayout+Values` handles scalars.
extension ResponseLayout {
  /// Appends a message and a trailing comma. Every value gets a trailing comma, and a closing bracket overwrites the
  /// last one.
  /// - Parameter type: the index of the message's type in the schema.
  @inline(never)
  func append(
    _ type: Int, _ bytes: Span<UInt8>, in range: Range<Int>, includesTypeMeta: Bool,
    to json: inout MessageJSON
  ) throws(TranscodingError) {
    let structure = structures[type]
    json.depth &+= 1
    guard json.depth <= depthMax else { throw .damaged }
    json.text.append(UInt8(ascii: "{"))
    if includesTypeMeta { append(structure.identity, to: &json.text) }
    // A bitmask of the remaining fields that are written even if absent.
    var rest = structure.alwaysPresent
    if structure.isAscending {
      var fieldIndex = structure.fields.lowerBound
      try appendAscending(
        structure.table, bytes, in: range, structure.fields.lowerBound, &fieldIndex, &rest,
        to: &json)
      try appendAbsences(rest, structure.fields.lowerBound, bytes, to: &json)
    } else {
      let slot = json.slots.open(structure.fields.count)
      // A bitmask of the fields that are present.
      var found: UInt64 = 0
      try find(
        structure.table, bytes, in: range, structure.fields.lowerBound, slot, &json.slots, &found)
      rest |= found
      while rest != 0 {
        let index = rest.trailingZeroBitCount
        rest &= rest &- 1
        let fieldIndex = structure.fields.lowerBound &+ index
        if found & (1 &<< UInt64(index)) != 0 {
          try append(fieldIndex, json.slots[slot &+ index], bytes, to: &json)
        } else {
          try appendAbsence(fieldIndex, bytes, to: &json)
        }
      }
      json.slots.close(slot)
    }
    json.text.close(UInt8(ascii: "}"))
    json.depth &-= 1
  }

  /// Appends the fields of a message in a single pass, including the absent fields between them.
  /// - Parameter first: the index of the type's first field.
  /// - Parameter next: the lowest index that the next field may have.
  /// - Parameter alwaysPresent: a bitmask of the remaining fields that are written even if absent.
  /// - Throws: `unsupported` if the fields are not in ascending order, which is rare.
  private func appendAscending(
    _ table: Int, _ bytes: Span<UInt8>, in range: Range<Int>, _ first: Int, _ next: inout Int,
    _ alwaysPresent: inout UInt64, to json: inout MessageJSON
  ) throws(TranscodingError) {
    let (numbers, count) = (tables[table].lowerBound, UInt64(tables[table].count))
    // Local copies avoid loading the `inout` parameters for each field.
    var (least, rest) = (next, alwaysPresent)
    var position = range.lowerBound
    while position < range.upperBound {
      let start = position
      let (tag, content) = try bytes.field(&position, until: range.upperBound)
      switch target(of: tag, numbers, count) {
      case .unknown: continue
      case .embedded(let inner):
        guard tag & 7 == 2 else { throw .damaged }
        (next, alwaysPresent) = (least, rest)
        try appendAscending(Int(inner), bytes, in: content, first, &next, &alwaysPresent, to: &json)
        (least, rest) = (next, alwaysPresent)
      case .field(let index):
        let fieldIndex = first &+ Int(index)
        guard fieldIndex >= least else { throw .unsupported }
        least = fieldIndex &+ 1
        // The always-present fields up to and including this one.
        let passed = rest & ((2 &<< UInt64(truncatingIfNeeded: index)) &- 1)
        if passed != 0 {
          rest ^= passed
          let earlier = passed & ((1 &<< UInt64(truncatingIfNeeded: index)) &- 1)
          try appendAbsences(earlier, first, bytes, to: &json)
        }
        let field = unsafe fields[unchecked: fieldIndex]
        if case .text = field.strategy, tag & 7 == 2, !content.isEmpty {
          // Fast path for non-empty strings, the most common fields.
          json.text.appendText(
            bytes, in: content, behind: field.labelStart, field.labelCount &+ 1)
          continue
        }
        if field.isRepeated {
          try bytes.skipFields(numbered: tag >> 3, &position, until: range.upperBound)
        }
        let slot = FieldSlots.Slot(
          start: start, end: position, contentStart: content.lowerBound,
          wireType: UInt8(truncatingIfNeeded: tag & 7))
        try append(fieldIndex, slot, bytes, to: &json)
      }
    }
    (next, alwaysPresent) = (least, rest)
  }

  /// Appends the defaults of the absent fields in the bitmask `fields`.
  private func appendAbsences(
    _ fields: UInt64, _ first: Int, _ bytes: Span<UInt8>, to json: inout MessageJSON
  ) throws(TranscodingError) {
    var rest = fields
    while rest != 0 {
      try appendAbsence(first &+ rest.trailingZeroBitCount, bytes, to: &json)
      rest &= rest &- 1
    }
  }

  /// Records the location of each field of a message.
  /// - Parameter first: the index of the type's first field.
  /// - Parameter slot: the index of that field's slot.
  /// - Throws: `unsupported` if a field that is not repeated occurs twice, because that needs merging.
  private func find(
    _ table: Int, _ bytes: Span<UInt8>, in range: Range<Int>, _ first: Int, _ slot: Int,
    _ slots: inout FieldSlots, _ found: inout UInt64
  ) throws(TranscodingError) {
    let (numbers, count) = (tables[table].lowerBound, UInt64(tables[table].count))
    var position = range.lowerBound
    while position < range.upperBound {
      var start = position
      let (tag, content) = try bytes.field(&position, until: range.upperBound)
      switch target(of: tag, numbers, count) {
      case .unknown: continue
      case .embedded(let inner):
        guard tag & 7 == 2 else { throw .damaged }
        try find(Int(inner), bytes, in: content, first, slot, &slots, &found)
      case .field(let index):
        let bit: UInt64 = 1 &<< UInt64(index)
        if found & bit != 0 {
          start = slots[slot &+ Int(index)].start
          guard start >= range.lowerBound, unsafe fields[unchecked: first &+ Int(index)].isRepeated
          else { throw .unsupported }
        }
        found |= bit
        slots[slot &+ Int(index)] = FieldSlots.Slot(
          start: start, end: position, contentStart: content.lowerBound,
          wireType: UInt8(truncatingIfNeeded: tag & 7))
      }
    }
  }

  /// Returns the field that a protobuf tag refers to, using the `count` entries of `targets` from `start`.
  @inline(__always)
  private func target(of tag: UInt64, _ start: Int, _ count: UInt64) -> Target {
    tag >> 3 < count
      ? unsafe targets[unchecked: start &+ Int(truncatingIfNeeded: tag >> 3)] : .unknown
  }

  // MARK: Fields

  private func append(
    _ fieldIndex: Int, _ slot: FieldSlots.Slot, _ bytes: Span<UInt8>, to json: inout MessageJSON
  ) throws(TranscodingError) {
    let field = fields[fieldIndex]
    switch field.strategy {
    case .text, .revision:
      guard slot.wireType == 2 else { throw .damaged }
      // Depth 2 is the object's own metadata. Templates keep their stored `resourceVersion`.
      if case .revision = field.strategy, json.depth == 2 {
        return appendRevision(fieldIndex, to: &json)
      }
      if slot.content.isEmpty, !field.showsZero {
        return try appendAbsence(fieldIndex, bytes, to: &json)
      }
      json.text.appendText(
        bytes, in: slot.content, behind: field.labelStart, field.labelCount &+ 1)
    case .structure(let type):
      guard slot.wireType == 2 else { throw .damaged }
      appendLabel(fieldIndex, to: &json.text)
      try appendPart(Int(type), bytes, in: slot.content, to: &json)
    case .number: try appendNumber(fieldIndex, slot, bytes, to: &json)
    case .single: try appendSingle(fieldIndex, slot, bytes, to: &json)
    case .list: try appendList(fieldIndex, slot, bytes, to: &json)
    case .map: try appendEntries(fieldIndex, isOfLists: false, slot, bytes, to: &json)
    case .mapOfLists: try appendEntries(fieldIndex, isOfLists: true, slot, bytes, to: &json)
    }
  }

  private func appendAbsence(
    _ fieldIndex: Int, _ bytes: Span<UInt8>, to json: inout MessageJSON
  ) throws(TranscodingError) {
    let field = fields[fieldIndex]
    if case .revision = field.strategy, json.depth == 2 {
      return appendRevision(fieldIndex, to: &json)
    }
    guard field.absence == .emptyStructure, case .structure(let type) = field.element else {
      return append(field.absentText, to: &json.text)
    }
    appendLabel(fieldIndex, to: &json.text)
    // Raise the depth, so that absent metadata does not get a `resourceVersion`.
    let depth = json.depth
    json.depth = max(depth, 2)
    try append(Int(type), bytes, in: 0..<0, includesTypeMeta: false, to: &json)
    json.depth = depth
  }

  private func appendRevision(_ fieldIndex: Int, to json: inout MessageJSON) {
    appendLabel(fieldIndex, to: &json.text)
    json.text.append(UInt8(ascii: "\""))
    json.text.append(number: json.revision.rawValue)
    json.text.append(UInt8(ascii: "\""), UInt8(ascii: ","))
  }

  /// Appends an integer or boolean field. A zero counts as absent if Go would omit it.
  private func appendNumber(
    _ fieldIndex: Int, _ slot: FieldSlots.Slot, _ bytes: Span<UInt8>, to json: inout MessageJSON
  ) throws(TranscodingError) {
    let field = fields[fieldIndex]
    let number = try Self.number(field.element, bytes, in: slot.content, slot.wireType)
    if number == 0, !field.showsZero { return try appendAbsence(fieldIndex, bytes, to: &json) }
    appendLabel(fieldIndex, to: &json.text)
    Self.append(number, field.element, to: &json.text)
  }

  /// Appends any other single-valued field. An unset value counts as absent, and so does a zero that Go would omit.
  private func appendSingle(
    _ fieldIndex: Int, _ slot: FieldSlots.Slot, _ bytes: Span<UInt8>, to json: inout MessageJSON
  ) throws(TranscodingError) {
    let field = fields[fieldIndex]
    let start = json.text.count
    appendLabel(fieldIndex, to: &json.text)
    let value = json.text.count
    let isThere = try appendValue(
      field.element, bytes, in: slot.content, slot.wireType, to: &json)
    let isZero =
      switch field.element {
      case .string, .bytes: json.text.holds("\"\",", since: value)
      case .double: json.text.holds("0,", since: value)
      default: false
      }
    if isThere, !isZero || field.showsZero { return }
    json.text.truncate(to: start)
    try appendAbsence(fieldIndex, bytes, to: &json)
  }

  /// Appends a nested message, from the cache if possible.
  func appendPart(
    _ type: Int, _ bytes: Span<UInt8>, in range: Range<Int>, to json: inout MessageJSON
  ) throws(TranscodingError) {
    if json.appendCached(type, bytes, in: range) { return }
    let start = json.text.count
    try append(
      type, bytes, in: range, includesTypeMeta: !structures[type].identity.isEmpty, to: &json)
    json.note(type, in: range, since: start)
  }

  // MARK: Lists

  private func appendList(
    _ fieldIndex: Int, _ slot: FieldSlots.Slot, _ bytes: Span<UInt8>, to json: inout MessageJSON
  ) throws(TranscodingError) {
    let field = fields[fieldIndex]
    let start = json.text.count
    appendLabel(fieldIndex, to: &json.text)
    json.text.append(UInt8(ascii: "["))
    let opening = json.text.count
    let range = field.isWrapped ? slot.content : slot.start..<slot.end
    try appendElements(field.element, bytes, in: range, field.isWrapped ? 1 : nil, to: &json)
    if json.text.count == opening {
      json.text.truncate(to: start)
      return try appendAbsence(fieldIndex, bytes, to: &json)
    }
    json.text.close(UInt8(ascii: "]"))
  }

  /// Appends the elements of a repeated field. If `number` is nil, the first field in the range determines it.
  private func appendElements(
    _ element: Element, _ bytes: Span<UInt8>, in range: Range<Int>, _ number: UInt64?,
    to json: inout MessageJSON
  ) throws(TranscodingError) {
    var position = range.lowerBound
    var wanted = number
    while position < range.upperBound {
      let (tag, content) = try bytes.field(&position, until: range.upperBound)
      if wanted == nil { wanted = tag >> 3 }
      guard tag >> 3 == wanted else { continue }
      if tag & 7 == 2, element.isVarint {
        // A packed repeated field.
        var fieldIndex = content.lowerBound
        while fieldIndex < content.upperBound {
          let start = fieldIndex
          _ = try bytes.varint(&fieldIndex, until: content.upperBound)
          _ = try appendValue(element, bytes, in: start..<fieldIndex, 0, to: &json)
        }
        continue
      }
      let wireType = UInt8(truncatingIfNeeded: tag & 7)
      if try !appendValue(element, bytes, in: content, wireType, to: &json) {
        json.text.append("null,")
      }
    }
  }

  // MARK: Maps

  /// The ranges of a map entry's key and value. Protobuf may omit either.
  private struct Entry {
    var key = 0..<0
    var value = 0..<0
    var wireType: UInt8 = 2
  }

  private func appendEntries(
    _ fieldIndex: Int, isOfLists: Bool, _ slot: FieldSlots.Slot, _ bytes: Span<UInt8>,
    to json: inout MessageJSON
  ) throws(TranscodingError) {
    let element = fields[fieldIndex].element
    appendLabel(fieldIndex, to: &json.text)
    let start = json.text.count
    json.text.append(UInt8(ascii: "{"))
    var previous: Range<Int>?
    var position = slot.start
    while let entry = try Self.nextEntry(of: bytes, &position, slot) {
      if let previous, !Self.isOrdered(bytes, previous, before: entry.key) {
        json.rollBack(to: start)
        return try appendUnordered(isOfLists: isOfLists, element, slot, bytes, to: &json)
      }
      previous = entry.key
      try append(entry, isOfLists: isOfLists, element, bytes, to: &json)
    }
    json.text.close(UInt8(ascii: "}"))
  }

  /// The slow path for a map whose entries are not sorted by key. For duplicate keys, the last entry wins.
  private func appendUnordered(
    isOfLists: Bool, _ element: Element, _ slot: FieldSlots.Slot, _ bytes: Span<UInt8>,
    to json: inout MessageJSON
  ) throws(TranscodingError) {
    var entries: [(key: Bytes, entry: Entry)] = []
    var position = slot.start
    while let entry = try Self.nextEntry(of: bytes, &position, slot) {
      entries.append((bytes.copy(entry.key), entry))
    }
    let order = entries.indices.sorted {
      entries[$0].key == entries[$1].key
        ? $0 < $1 : entries[$0].key.lexicographicallyPrecedes(entries[$1].key)
    }
    json.text.append(UInt8(ascii: "{"))
    for (fieldIndex, index) in order.enumerated()
    where fieldIndex + 1 == order.count || entries[index].key != entries[order[fieldIndex + 1]].key
    {
      try append(entries[index].entry, isOfLists: isOfLists, element, bytes, to: &json)
    }
    json.text.close(UInt8(ascii: "}"))
  }

  private func append(
    _ entry: Entry, isOfLists: Bool, _ element: Element, _ bytes: Span<UInt8>,
    to json: inout MessageJSON
  ) throws(TranscodingError) {
    json.text.appendText(bytes, in: entry.key, before: UInt8(ascii: ":"))
    if isOfLists {
      guard entry.wireType == 2 else { throw .damaged }
      json.text.append(UInt8(ascii: "["))
      try appendElements(element, bytes, in: entry.value, 1, to: &json)
      json.text.close(UInt8(ascii: "]"))
    } else if try !appendValue(element, bytes, in: entry.value, entry.wireType, to: &json) {
      json.text.append("null,")
    }
  }

  /// Returns the next entry of a map and skips unrelated fields. Returns nil at the end.
  private static func nextEntry(
    of bytes: Span<UInt8>, _ position: inout Int, _ slot: FieldSlots.Slot
  ) throws(TranscodingError) -> Entry? {
    var fieldIndex = slot.start
    let number = try bytes.varint(&fieldIndex, until: slot.end) >> 3
    while position < slot.end {
      let (tag, content) = try bytes.field(&position, until: slot.end)
      guard tag >> 3 == number else { continue }
      guard tag & 7 == 2 else { throw .damaged }
      var entry = Entry()
      var fieldIndex = content.lowerBound
      while fieldIndex < content.upperBound {
        let (tag, part) = try bytes.field(&fieldIndex, until: content.upperBound)
        if tag >> 3 == 1 {
          guard tag & 7 == 2 else { throw .damaged }
          entry.key = part
        } else if tag >> 3 == 2 {
          (entry.value, entry.wireType) = (part, UInt8(truncatingIfNeeded: tag & 7))
        }
      }
      return entry
    }
    return nil
  }

  /// Compares two ranges bytewise.
  private static func isOrdered(
    _ bytes: Span<UInt8>, _ left: Range<Int>, before right: Range<Int>
  ) -> Bool {
    let count = min(left.count, right.count)
    var offset = 0
    // Label keys often share a long prefix, so compare eight bytes at a time.
    while offset &+ 8 <= count,
      bytes.word(at: left.lowerBound &+ offset) == bytes.word(at: right.lowerBound &+ offset)
    { offset &+= 8 }
    while offset < count {
      let (first, second) = (bytes[left.lowerBound + offset], bytes[right.lowerBound + offset])
      if first != second { return first < second }
      offset += 1
    }
    return left.count < right.count
  }
}
