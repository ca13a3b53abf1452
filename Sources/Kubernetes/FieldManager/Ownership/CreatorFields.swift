internal import APIMachinery
public import Documents
public import Primitives

/// Writes down which fields the creator of an object owns: all that it has and an empty object would not, as
/// `FieldOwnership.recorded` finds by comparing the two. Here it takes one pass and no set.
///
/// Only for Kubernetes' own kinds: their types say which parts of a field are owned by themselves.
public struct CreatorFields: ~Copyable {
  private var text = TextBuffer(capacity: 1024)
  private let forms = OwnedForms.kubernetes
  /// The fields that the members of the objects are that are being gone through, one object behind the other.
  private var fieldIndices: [Int32] = []

  private init() { fieldIndices.reserveCapacity(64) }

  /// The fields as `managedFields` has them in JSON; nil if the creator owns none.
  /// - Parameter object: with the defaults of its kind, and before the server itself adds something.
  /// - Parameter position: the place of its type in the schema.
  /// - Parameter empty: what an object of the kind has that says nothing.
  public static func text(of object: Value, _ position: Int, besides empty: Value) -> Bytes? {
    guard case .object(let members) = object else { return nil }
    var fields = CreatorFields()
    fields.text.append(UInt8(ascii: "{"))
    fields.addFields(of: members, position, besides: empty.object, .object)
    if fields.text.count == 1 { return nil }
    fields.text.append(UInt8(ascii: "}"))
    return fields.text.bytes
  }

  /// What stands where, as far as that decides who owns it.
  private enum Level {
    /// The object itself.
    case object
    /// Its metadata.
    case metadata
    /// Anywhere else.
    case inside
    /// In a map, where answers do not have the fields that they have elsewhere.
    case map
  }

  /// What of a value can be owned.
  private struct Ownership {
    /// The value as such.
    var isMember = true
    /// What is in it.
    var hasParts = true
  }

  /// - Parameter former: what an object that says nothing has in the place of the value; nil: nothing.
  /// - Returns: nil if nothing can be.
  @inline(__always)
  private static func ownership(
    of value: Value, _ parts: OwnedForms.Parts, besides former: Value?
  ) -> Ownership? {
    guard let former else { return Ownership(hasParts: !parts.isEmpty) }
    if former.isIdentical(to: value) { return nil }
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

  /// Adds what is inside of something whose name and opening brace have been written, and the closing one.
  /// - Parameter start: where that began. If it is not owned, and has nothing inside that is, it goes away.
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
    // Those that an answer has as null where the object has nothing come in between.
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

  /// Adds a field with what is inside it.
  /// - Parameter former: what an object that says nothing has there; nil: nothing.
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

  /// The field's name, which stands in its label between `"f:` and `":{`.
  private func name(of field: OwnedForms.Field) -> String {
    let label = field.label
    return String(
      decoding: forms.text[Int(label.lowerBound) + 3..<Int(label.upperBound) - 3], as: UTF8.self)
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

  /// Whether a byte stands for itself in any JSON.
  private static func isPlain(_ byte: UInt8) -> Bool {
    (0x20..<0x7f).contains(byte) && byte != UInt8(ascii: "\"") && byte != UInt8(ascii: "\\")
  }

  private mutating func append(_ text: String) {
    var text = text
    text.withUTF8 { unsafe self.text.append($0.span) }
  }

  /// Adds the only element of a list.
  /// - Parameter list: its place in `forms.lists`.
  private mutating func add(_ element: Value, of list: Int, _ level: Level) {
    let start = text.count
    separate()
    if !appendPlainStep(to: element, forms.lists[list].labels) {
      let (schema, keys) = (forms.lists[list].schema, forms.lists[list].keys)
      guard let step = schema.step(to: element, keys: keys) else {
        return text.truncate(to: start)
      }
      text.appendText(step.text)
    }
    text.append(":{")
    let parts = forms.lists[list].element
    close(element, parts, Ownership(hasParts: !parts.isEmpty), besides: nil, level, since: start)
  }

  /// Appends what tells an element from others, such as `"k:{\"name\":\"a\"}"`, if that is texts and numbers that nothing in
  /// them has to be escaped of.
  private mutating func appendPlainStep(
    to element: Value, _ labels: [(key: String, text: Bytes)]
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

  /// Adds the elements of a list in which an object that says nothing has none.
  private mutating func addElements(
    _ elements: [Value], _ list: OwnedForms.List, _ level: Level
  ) {
    var steps = elements.compactMap { element in
      list.schema.step(to: element, keys: list.keys).map { (text: $0.text, element: element) }
    }
    steps.sort { isOrdered($0.text, before: $1.text) }
    var position = 0
    while position < steps.count {
      let first = position
      repeat {
        position += 1
      } while position < steps.count && isSame(steps[position].text, steps[first].text)
      let start = text.count
      separate()
      text.appendText(steps[first].text)
      text.append(":{")
      // Of elements that occur more than once, none can be told from the others.
      let hasParts = position == first + 1 && !list.element.isEmpty
      close(
        steps[first].element, list.element, Ownership(hasParts: hasParts), besides: nil, level,
        since: start)
    }
  }
}

extension Value {
  /// Whether it is null, or a map or list with nothing in it.
  fileprivate var isWithoutParts: Bool {
    switch self {
    case .null: true
    case .array(let elements): elements.isEmpty
    case .object(let object): object.isEmpty
    default: false
    }
  }
}
