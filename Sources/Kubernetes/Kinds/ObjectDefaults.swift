public import APIMachinery
public import Documents
internal import Primitives

/// Puts an object into the form in which an API server would store it: with defaults, without nulls and without zero
/// values that say nothing, amounts and times written in their one way.
public struct ObjectDefaults {

  private let root: DefaultingRoot
  private var skipsDefaults = false
  /// Whether amounts become numbers of billionths.
  private var isForComparison = false
  private let types = KubernetesSchema.shared.types
  private let flatTypes = FlatFieldTypes.kubernetes

  private init(root: DefaultingRoot) { self.root = root }

  /// An object with and without what an answer never and always has, but without defaults.
  public static func normalized(_ object: Value, _ type: SchemaType) -> Value {
    var normalizer = ObjectDefaults(root: .other)
    normalizer.skipsDefaults = true
    return normalizer.defaulted(object, .structure(type))
  }

  /// An object in which amounts that are the same are written in the same way, so that it can be compared.
  static func comparable(_ object: Value, _ type: SchemaType) -> Value {
    var normalizer = ObjectDefaults(root: .other)
    normalizer.skipsDefaults = true
    normalizer.isForComparison = true
    return normalizer.defaulted(object, .structure(type))
  }

  /// Fills an object of a kind that has a schema.
  public static func defaulted(_ object: Value, _ type: SchemaType) -> Value {
    let root: DefaultingRoot =
      switch type.builtInIndex {
      case podType: .pod
      case jobType: .job
      default: .other
      }
    return ObjectDefaults(root: root).defaulted(object, .structure(type))
  }

  private static let podType = KubernetesSchema.typeIndex(of: "core.v1.Pod")
  private static let jobType = KubernetesSchema.typeIndex(of: "batch.v1.Job")

  // MARK: Kubernetes' own types

  private func defaulted(_ object: Value.Object, _ type: Int) -> Value.Object {
    changed(object, type) ?? object
  }

  /// A value with its defaults; nil if it has them, as nearly all of a stored object does: then nothing is made anew.
  private func changed(_ value: Value, _ flatType: FlatFieldType) -> Value? {
    switch (flatType.kind, value) {
    case (.structure, .object(let object)):
      return changed(object, Int(flatType.inner)).map(Value.object)
    case (.list, .array(let elements)):
      let element = flatTypes.all[Int(flatType.inner)]
      return element.needsDefaulting ? changed(elements, element).map(Value.array) : nil
    case (.map, .object(let object)):
      return changed(map: object, flatTypes.all[Int(flatType.inner)]).map(Value.object)
    case (.either, .object): return changed(value, flatTypes.all[Int(flatType.inner)])
    case (.quantity, .string(let text)):
      let quantity =
        isForComparison
        ? Quantity(text).map { "\($0.billionths)" } : Quantity.canonical(text)
      return quantity.flatMap { isSame($0, text) ? nil : .string($0) }
    case (.quantity, .integer), (.quantity, .number):
      let text = Value.string(value.jsonText)
      return changed(text, flatType) ?? text
    case (.time, .string(let text)):
      if Timestamp.isPlain(text, hasMicroseconds: false) { return nil }
      return Timestamp.seconds(text).map { .string(Timestamp.text($0)) }
    case (.bytes, .string(let text)):
      let bytes = Base64.unbroken(text)
      return isSame(bytes, text) ? nil : .string(bytes)
    default: return nil
    }
  }

  private func changed(_ elements: [Value], _ element: FlatFieldType) -> [Value]? {
    var result: [Value]?
    for index in elements.indices {
      guard let value = changed(elements[index], element) else { continue }
      if result == nil { result = elements }
      result?[index] = value
    }
    return result
  }

  private func changed(map object: Value.Object, _ element: FlatFieldType) -> Value.Object? {
    var members = ChangedMembers(of: object)
    for index in object.members.indices {
      let old = object.members[index].value
      // An API server reads null as the zero value of a map's text.
      var value = old.isNull ? element.kind.zero : changed(old, element)
      if element.kind == .quantity {
        // Lists of resources know nothing smaller than a thousandth.
        let quantity = Quantity.roundedUpToMilli(value ?? old)
        value = quantity.isIdentical(to: old) ? nil : quantity
      }
      if let value {
        members.replace(index, with: .init(object.members[index].name, value))
      } else {
        members.keep(index)
      }
    }
    return members.take()
  }

  /// - Parameter type: the place of the object's type in the schema.
  private func changed(_ object: Value.Object, _ type: Int) -> Value.Object? {
    if !skipsDefaults, InjectedValue.find(object, type) != nil { return nil }
    let contents = types[type]
    let start = Int(flatTypes.starts[type])
    let defaults = DefaultTable.byTypeIndex[type]
    let computation = skipsDefaults ? nil : ComputedDefaults.byTypeIndex[type]
    var members = ChangedMembers(
      of: object, room: defaults.count + (computation == nil ? 0 : 2))
    var next = 0
    // Both come in the order of their names.
    var nextDefault = 0
    for index in object.members.indices {
      if object.members[index].value.isNull {
        members.drop(index)
        continue
      }
      guard let fieldIndex = contents.fieldIndex(of: object.members, at: index, from: &next) else {
        let name = object.members[index].name
        let following = contents.fields.firstIndex { isOrdered(name, before: $0.name) } ?? .max
        add(defaults, &nextDefault, before: following, to: &members, index)
        members.keep(index)
        continue
      }
      let new = changed(object.members[index].value, flatTypes.all[start + fieldIndex])
      if contents.isOmitted(new ?? object.members[index].value, at: fieldIndex) {
        members.drop(index)
        continue
      }
      add(defaults, &nextDefault, before: fieldIndex, to: &members, index)
      if nextDefault < defaults.count, defaults[nextDefault].fieldIndex == fieldIndex {
        let value = new ?? object.members[index].value
        // Here a zero leaves the field open, unless that is its default.
        if !defaults[nextDefault].keepsZero, value.isZero, applies(defaults[nextDefault]),
          !value.isIdentical(to: defaults[nextDefault].value)
        {
          members.drop(index)
          continue
        }
        nextDefault += 1
      }
      if let new {
        members.replace(index, with: object.members[index].with(new, at: fieldIndex))
      } else {
        members.keep(index)
      }
    }
    add(defaults, &nextDefault, before: .max, to: &members, object.members.count)
    let changed = members.take()
    guard let computation else { return changed }
    var result = changed ?? object
    computation(&result, root)
    // Some set what is there already.
    if changed == nil, Value.object(result).isIdentical(to: .object(object)) { return nil }
    return result
  }

  /// Adds defaults of fields that the object does not have.
  /// - Parameter next: the first one that has not been looked at.
  /// - Parameter fieldIndex: that of the next field that it has.
  /// - Parameter index: that of the next member.
  private func add(
    _ defaults: [DefaultTable.Entry], _ next: inout Int, before fieldIndex: Int,
    to members: inout ChangedMembers, _ index: Int
  ) {
    while next < defaults.count, defaults[next].fieldIndex < fieldIndex {
      let entry = next
      next += 1
      if !applies(defaults[entry]) { continue }
      // A structure that is put in has defaults of its own.
      let value = defaults[entry].structure.map { Value.object(defaulted(Value.Object(), $0)) }
      members.insert(
        .init(
          defaults[entry].field, value ?? defaults[entry].value,
          key: StringKey(defaults[entry].field), at: defaults[entry].fieldIndex),
        at: index)
    }
  }

  /// Whether a default holds for the object.
  private func applies(_ entry: DefaultTable.Entry) -> Bool {
    skipsDefaults ? entry.isZeroValue : !entry.isForPodsOnly || root == .pod
  }

  // MARK: Types of stored definitions

  /// Texts are kept as they are there, whatever their format says.
  private func defaulted(_ value: Value, _ type: FieldType) -> Value {
    switch (type, value) {
    case (.structure(let type), .object(let object)):
      return .object(
        type.builtInIndex.map { defaulted(object, $0) } ?? defaulted(object, type.contents))
    case (.list(let element), .array(let elements)):
      return element.needsDefaulting ? .array(elements.map { defaulted($0, element) }) : value
    case (.map(let element), .object(let object)):
      if !element.needsDefaulting, !object.members.contains(where: { $0.value.isNull }) {
        return value
      }
      return .object(
        Value.Object(
          inOrder: object.members.map {
            .init($0.name, $0.value.isNull ? element.zero ?? .null : defaulted($0.value, element))
          }))
    default: return value
    }
  }

  private func defaulted(_ object: Value.Object, _ contents: SchemaFields) -> Value.Object {
    var members: [Value.Object.Member] = []
    members.reserveCapacity(object.count + 8)
    for member in object.members {
      guard let fieldIndex = contents.fieldIndex(of: member.name) else {
        if !member.value.isNull || contents.keepsUnknownFields { members.append(member) }
        continue
      }
      if member.value.isNull, !contents.isNullable(fieldIndex) { continue }
      members.append(.init(member.name, defaulted(member.value, contents.fields[fieldIndex].type)))
    }
    var result = Value.Object(inOrder: consume members)
    if skipsDefaults { return result }
    // Definitions say what their kinds have by default.
    for field in contents.fields where field.openAPI != nil && result[field.name] == nil {
      if let value = field.defaultValue { result[field.name] = defaulted(value, field.type) }
    }
    return result
  }
}

extension FieldType {
  /// Whether a value of it may change when it is filled, in an object of a stored definition.
  fileprivate var needsDefaulting: Bool {
    switch self {
    case .structure, .list, .map: true
    default: false
    }
  }
}

extension FlatFieldType {
  /// Whether a value of it may change when it is filled.
  fileprivate var needsDefaulting: Bool {
    switch kind {
    case .string, .boolean, .int32, .int64, .double, .intOrString, .microTime, .any: false
    default: true
    }
  }
}
