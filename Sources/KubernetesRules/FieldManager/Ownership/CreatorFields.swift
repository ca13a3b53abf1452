internal import KeelsonAPIMachinery
public import KeelsonDocuments
public import KeelsonPrimitives

/// Encodes the `fieldsV1` of an object's creator: all fields that the object has and an empty object lacks.
///
/// It gives the same result as `FieldOwnership.recorded`, but in one pass and without building a `FieldSet`. It
/// supports only built-in kinds.
public struct CreatorFields: ~Copyable {
  private var text = TextBuffer(capacity: 1024)
  private let forms = OwnedForms.kubernetes
  /// A stack with the field index of each member of the objects that are being traversed.
  private var fieldIndices: [Int32] = []
  private var hasUnkeyedElement = false

  private init() { fieldIndices.reserveCapacity(64) }

  /// Returns the `fieldsV1` as JSON; nil if the creator owns no fields.
  /// - Parameter object: defaulted, but without the fields that the server adds.
  /// - Parameter position: the index of the object's type in the schema.
  /// - Parameter empty: the empty object of the kind.
  public static func text(of object: Value, _ position: Int, besides empty: Value) -> Bytes? {
    guard case .object(let members) = object else { return nil }
    var fields = CreatorFields()
    fields.text.append(UInt8(ascii: "{"))
    fields.addFields(of: members, position, besides: empty.object, .object)
    if fields.text.count == 1 || fields.hasUnkeyedElement { return nil }
    fields.text.append(UInt8(ascii: "}"))
    return fields.text.bytes
  }

  /// The location in the object, as far as it affects ownership.
  private enum Level {
    /// The top level.
    case object
    case metadata
    /// Any other nested value.
    case inside
    /// Inside a map, where unset fields are not serialized as null.
    case map
  }

  /// Which parts of a value the creator owns.
  private struct Ownership {
    /// Whether the value itself is owned.
    var isMember = true
    /// Whether the value's children may be owned.
    var hasParts = true
  }

  /// Returns which parts of a value the creator owns; nil if it owns none.
  /// - Parameter former: the corresponding value in the empty object, if there is one.
  @inline(__always)
  private static func ownership(
    of value: Value, _ parts: OwnedForms.Parts, besides former: Value?
  ) -> Ownership? {
    guard let former else { return Ownership(hasParts: !parts.isEmpty) }
    if former == value { return nil }
    if parts.isEmpty || former.isWithoutParts && value.isWithoutParts {
      return Ownership(hasParts: false)
    }
    return Ownership(isMember: false)
  }

  // MARK: Branches

  @inline(__always)
  private mutating func separate() {
    if text.last != UInt8(ascii: "{") { text.append(UInt8(ascii: ",")) }
  }

  /// Writes the children and the closing brace of a `fieldsV1` entry whose name and opening brace have been written.
  /// - Parameter start: the entry's offset. The entry is removed if neither it nor any child is owned.
  private mutating func close(
    _ value: Value, _ parts: OwnedForms.Parts, _ ownership: Ownership, besides former: Value?,
    _ level: Level, since start: Int
  ) {
    let opening = text.count
    if ownership.hasParts {
      if ownership.isMember { text.append(#"".":{}"#) }
      let rest = text.count
      addParts(of: value, parts, besides: former, level)
      if text.count == rest {
        if !ownership.isMember { return text.truncate(to: start) }
        text.truncate(to: opening)
      }
    }
    text.append(UInt8(ascii: "}"))
  }

  private mutating func addParts(
    of value: Value, _ parts: OwnedForms.Parts, besides former: Value?, _ level: Level
  ) {
    switch (parts, value) {
    case (.fields(let position), .object(let object)):
      addFields(of: object, Int(position), besides: former?.object, level)
    case (.members(let position), .object(let object)):
      let former = former?.object
      let element = forms.inner[Int(position)]
      for member in object.members {
        add(member, element, besides: former?[member.name])
      }
    case (.elements(let position), .array(let elements)):
      if elements.count == 1 {
        add(elements[0], of: Int(position), level)
      } else if let order = Self.plainOrder(of: elements, forms.lists[Int(position)].keys) {
        for index in order {
          add(elements[index], of: Int(position), level)
        }
      } else {
        addElements(elements, forms.lists[Int(position)], level)
      }
    default: break
    }
  }

  // MARK: Fields

  private mutating func addFields(
    of object: Value.Object, _ type: Int, besides former: Value.Object?, _ level: Level
  ) {
    let base = fieldIndices.count
    forms.types[type].appendFieldIndices(of: object, to: &fieldIndices)
    let start = forms.starts[type]
    // Interleave the absent fields that responses serialize as null, in field order.
    let nulls = level == .map ? [] : forms.nullFields[type]
    var next = 0
    let members = object.members
    for index in members.indices {
      let position = fieldIndices[base + index]
      if position < 0 { continue }
      while next < nulls.count, nulls[next] <= position {
        if nulls[next] < position {
          let field = forms.fields[start + Int(nulls[next])]
          add(field, .null, besides: former?[name(of: field)], level)
        }
        next += 1
      }
      add(
        forms.fields[start + Int(position)], members[index].value,
        besides: former?[members[index].name], level)
    }
    for position in nulls[next...] {
      let field = forms.fields[start + Int(position)]
      add(field, .null, besides: former?[name(of: field)], level)
    }
    fieldIndices.removeLast(members.count)
  }

  /// Adds a field and its children. `former` is the corresponding value in the empty object.
  private mutating func add(
    _ field: OwnedForms.Field, _ value: Value, besides former: Value?, _ level: Level
  ) {
    var inner = level == .map ? Level.map : .inside
    var isUnowned = false
    switch level {
    case .object:
      if field.marks.contains(.isStatus) { return }
      if field.marks.contains(.isMetadata) { inner = .metadata }
      isUnowned = field.marks.contains(.isUnowned)
    case .metadata: isUnowned = field.marks.contains(.isUnownedMetadata)
    case .inside, .map: break
    }
    guard var ownership = Self.ownership(of: value, field.parts, besides: former) else { return }
    if isUnowned {
      ownership.isMember = false
      if !ownership.hasParts { return }
    }
    let start = text.count
    separate()
    let labels = forms.text
    text.append(labels.span.extracting(Int(field.label.lowerBound)..<Int(field.label.upperBound)))
    close(value, field.parts, ownership, besides: former, inner, since: start)
  }

  /// Extracts the field's name from its `fieldsV1` prefix, `"f:NAME":{`.
  private func name(of field: OwnedForms.Field) -> ByteString {
    let label = field.label
    return ByteString(
      decoding: forms.text[Int(label.lowerBound) + 3..<Int(label.upperBound) - 3])
  }

  // MARK: Maps and lists

  private mutating func add(
    _ member: Value.Object.Member, _ parts: OwnedForms.Parts, besides former: Value?
  ) {
    guard let ownership = Self.ownership(of: member.value, parts, besides: former) else { return }
    let start = text.count
    separate()
    if member.name.utf8.allSatisfy(Self.isPlain) {
      text.append(#""f:"#)
      append(member.name)
      text.append("\":{")
    } else {
      text.append(Value.string("f:" + member.name).json)
      text.append(":{")
    }
    close(member.value, parts, ownership, besides: former, .map, since: start)
  }

  /// Returns whether a byte needs no escaping in JSON.
  private static func isPlain(_ byte: UInt8) -> Bool {
    (0x20..<0x7f).contains(byte) && byte != UInt8(ascii: "\"") && byte != UInt8(ascii: "\\")
  }

  private mutating func append(_ text: ByteString) {
    text.withUTF8 { unsafe self.text.append($0.span) }
  }

  /// Returns the indices of a list's elements in the order of `fieldsV1`, without encoding their keys. Returns nil
  /// unless the key is a single string, which is unique and sorts as its JSON does.
  private static func plainOrder(of elements: [Value], _ keys: [ByteString]) -> [Int]? {
    guard keys.count == 1, WorkBudget.spend(steps: 10 * elements.count) else { return nil }

    var names: [ByteString] = []
    names.reserveCapacity(elements.count)
    for element in elements {
      guard let name = element[keys[0]]?.string, name.utf8.allSatisfy(keepsOrderInJSON) else {
        return nil
      }
      names.append(name)
    }

    let order = names.indices.sorted { names[$0] < names[$1] }
    let hasDuplicates = order.indices.dropFirst().contains {
      names[order[$0]] == names[order[$0 - 1]]
    }
    return hasDuplicates ? nil : order
  }

  /// Returns whether a byte needs no escaping, and sorts after the quote that ends a shorter string.
  private static func keepsOrderInJSON(_ byte: UInt8) -> Bool {
    byte > UInt8(ascii: "\"") && isPlain(byte) && !JSONText.isMarkup(byte)
  }

  /// Adds an element whose key is unique in its list. `list` is an index into `forms.lists`.
  private mutating func add(_ element: Value, of list: Int, _ level: Level) {
    let start = text.count
    separate()
    if !appendPlainStep(to: element, forms.lists[list].labels) {
      let (schema, keys) = (forms.lists[list].schema, forms.lists[list].keys)
      guard let step = schema.step(to: element, keys: keys) else {
        hasUnkeyedElement = true
        return text.truncate(to: start)
      }
      text.appendText(step.text)
    }
    text.append(":{")
    let parts = forms.lists[list].element
    close(element, parts, Ownership(hasParts: !parts.isEmpty), besides: nil, level, since: start)
  }

  /// Appends an element's key, such as `"k:{\"name\":\"a\"}"`. Returns false unless all key values are integers, or
  /// strings that need no escaping.
  private mutating func appendPlainStep(
    to element: Value, _ labels: [(key: ByteString, text: Bytes)]
  ) -> Bool {
    guard !labels.isEmpty, case .object(let object) = element else { return false }
    let start = text.count
    text.append("\"k:{")
    for index in labels.indices {
      separate()
      text.append(labels[index].text)
      switch object[labels[index].key] {
      case .integer(let number)?: text.append(number: number)
      case .string(let key)?
      where key.utf8.allSatisfy({ Self.isPlain($0) && !JSONText.isMarkup($0) }):
        text.append("\\\"")
        append(key)
        text.append("\\\"")
      default:
        text.truncate(to: start)
        return false
      }
    }
    text.append("}\"")
    return true
  }

  /// Adds the elements of a list that has no elements in the empty object.
  private mutating func addElements(
    _ elements: [Value], _ list: OwnedForms.List, _ level: Level
  ) {
    var steps = elements.compactMap { element in
      list.schema.step(to: element, keys: list.keys).map { (text: $0.text, element: element) }
    }
    if steps.count < elements.count { hasUnkeyedElement = true }
    steps.sort { $0.text < $1.text }
    var position = 0
    while position < steps.count {
      let first = position
      repeat {
        position += 1
      } while position < steps.count && steps[position].text == steps[first].text
      let start = text.count
      separate()
      text.appendText(steps[first].text)
      text.append(":{")
      // Elements with duplicate keys are indistinguishable, so their children are not tracked.
      let hasParts = position == first + 1 && !list.element.isEmpty
      close(
        steps[first].element, list.element, Ownership(hasParts: hasParts), besides: nil, level,
        since: start)
    }
  }
}

extension Value {
  /// Whether the value is null, an empty map or an empty list.
  var isWithoutParts: Bool {
    switch self {
    case .null: true
    case .array(let elements): elements.isEmpty
    case .object(let object): object.isEmpty
    default: false
    }
  }
}
