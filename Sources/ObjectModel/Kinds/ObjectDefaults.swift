public import KeelsonAPIMachinery
internal import KeelsonAPITypes
public import KeelsonDocuments
internal import KeelsonPrimitives

/// Defaults and normalizes an object as kube-apiserver does before storing it: it drops nulls and omittable zero
/// values, and writes Quantities and timestamps in canonical form.
public struct ObjectDefaults {

  private let root: DefaultingRoot
  private var skipsDefaults = false
  /// Whether Quantities are rewritten as integer billionths.
  private var isForComparison = false
  private var isCharged = false
  private var roundsResources = true
  private let types = KubernetesSchema.shared.types
  private let flatTypes = FlatFieldTypes.kubernetes

  private init(root: DefaultingRoot) { self.root = root }

  /// Adds the zero values that responses always have and drops those that they omit, but applies no defaults.
  public static func normalized(_ object: Value, _ type: SchemaType) -> Value {
    var normalizer = ObjectDefaults(root: .other)
    normalizer.skipsDefaults = true
    return normalizer.defaulted(object, as: type)
  }

  /// Normalizes an object for comparison, so that equal Quantities have the same representation.
  static func comparable(_ object: Value, _ type: SchemaType) -> Value {
    var normalizer = ObjectDefaults(root: .other)
    normalizer.skipsDefaults = true
    normalizer.isForComparison = true
    return normalizer.defaulted(object, as: type)
  }

  /// Defaults and normalizes an object. A custom resource is pruned first.
  /// - Parameter isCharged: whether built-in defaults count against the `WorkBudget`. They must not
  ///   for a stored object.
  public static func defaulted(_ object: Value, _ type: SchemaType, isCharged: Bool = false)
    -> Value
  {
    defaulted(object, type, replacing: nil, isCharged: isCharged)
  }

  /// - Parameter old: a defaulted object. The fields that share its storage are skipped.
  package static func defaulted(
    _ object: Value, _ type: SchemaType, replacing old: Value?, isCharged: Bool
  ) -> Value {
    if type.isCustom, let schema = type.structural {
      let defaulted = schema.defaulted(schema.pruned(object))
      return normalized(EmbeddedResources.normalized(defaulted, schema), type)
    }
    var defaults = ObjectDefaults(root: root(ofType: type.builtInIndex))
    defaults.isCharged = isCharged
    return defaults.defaulted(object, as: type, replacing: old)
  }

  package static func root(ofType index: Int?) -> DefaultingRoot {
    switch index {
    case podType: .pod
    case jobType: .job
    default: .other
    }
  }

  private static let podType = KubernetesSchema.typeIndex(of: "core.v1.Pod")
  /// For each type, whether kube-apiserver leaves the Quantities in its maps unrounded.
  private static let keepsPrecision = KubernetesSchema.shared.types.map {
    $0.name.hasPrefix("io.k8s.api.node.") || $0.name.hasPrefix("io.k8s.api.resource.")
  }
  private static let jobType = KubernetesSchema.typeIndex(of: "batch.v1.Job")

  // MARK: Built-in types

  /// Like `changed`, for a value that replaces a defaulted one.
  private func changed(_ value: Value, _ flatType: FlatFieldType, replacing old: Value) -> Value? {
    if value.isCopy(of: old) { return nil }
    guard flatType.kind == .structure, case .object(let object) = value else {
      return changed(value, flatType)
    }
    return changed(object, Int(flatType.inner), replacing: old.object).map(Value.object)
  }

  /// Returns the defaulted value; nil if it is unchanged, which is usual for stored objects and avoids allocation.
  private func changed(_ value: Value, _ flatType: FlatFieldType) -> Value? {
    switch (flatType.kind, value) {
    case (.structure, .object(let object)):
      return changed(object, Int(flatType.inner)).map(Value.object)
    case (.list, .array(let elements)):
      let element = flatTypes.all[Int(flatType.inner)]
      guard element.needsDefaulting || elements.contains(where: { $0.isNull }) else { return nil }
      return changed(elements, element).map(Value.array)
    case (.map, .object(let object)):
      return changed(map: object, flatTypes.all[Int(flatType.inner)]).map(Value.object)
    case (.either, .object): return changed(value, flatTypes.all[Int(flatType.inner)])
    case (.quantity, .string(let text)):
      let quantity =
        isForComparison
        ? Quantity(text).map { "\($0.billionths)" } : Quantity.canonical(text)
      return quantity.flatMap { $0 == text ? nil : .string($0) }
    case (.quantity, .integer), (.quantity, .number):
      let text = Value.string(value.jsonText)
      return changed(text, flatType) ?? text
    case (.time, .string(let text)):
      if Timestamp.isPlain(text, hasMicroseconds: false) { return nil }
      return Timestamp(clamping: text).map { .string($0.text) }
    case (.microTime, .string(let text)):
      if Timestamp.isPlain(text, hasMicroseconds: true) { return nil }
      return Timestamp(clamping: text).map { .string($0.microText) }
    case (.bytes, .string(let text)):
      let bytes = Base64.unbroken(text)
      return bytes == text ? nil : .string(bytes)
    default: return nil
    }
  }

  private func changed(_ elements: [Value], _ element: FlatFieldType) -> [Value]? {
    var result: [Value]?
    for index in elements.indices {
      // kube-apiserver decodes null in a list as the element type's zero value.
      let zero = elements[index].isNull ? element.kind.zero : nil
      guard let value = changed(zero ?? elements[index], element) ?? zero else { continue }
      // Defaults can make an element a hundred times as large, for all later stages too.
      if isCharged, !WorkBudget.spend(steps: 1_000) { return nil }
      if result == nil { result = elements }
      result?[index] = value
    }
    return result
  }

  private func changed(map object: Value.Object, _ element: FlatFieldType) -> Value.Object? {
    var members = ChangedMembers(of: object)
    for index in object.members.indices {
      let old = object.members[index].value
      // kube-apiserver decodes null in a map as the element type's zero value.
      var value = old.isNull ? element.kind.zero : changed(old, element)
      // Go serializes its zero time as null.
      if element.kind == .time, value ?? old == .string("0001-01-01T00:00:00Z") { value = .null }
      if element.kind == .quantity, roundsResources {
        // Quantities in a ResourceList are rounded to thousandths.
        let quantity = Quantity.roundedUpToMilli(value ?? old)
        value = quantity == old ? nil : quantity
      }
      if let value {
        members.replace(index, with: .init(object.members[index].name, value))
      } else {
        members.keep(index)
      }
    }
    return members.take()
  }

  /// Returns the defaulted object, or nil if it is unchanged. `type` is the index of its type in the schema.
  private func changed(_ object: Value.Object, _ type: Int, replacing old: Value.Object? = nil)
    -> Value.Object?
  {
    if !skipsDefaults, InjectedValue.find(object, type) != nil { return nil }
    let contents = types[type]
    let start = Int(flatTypes.starts[type])
    let defaults = DefaultTable.byTypeIndex[type]
    let computation = skipsDefaults ? nil : DefaultTable.computations[type]
    var members = ChangedMembers(
      of: object, room: defaults.count + (computation == nil ? 0 : 2))
    var next = 0
    // Members and defaults are both sorted by name.
    var nextDefault = 0
    for index in object.members.indices {
      if object.members[index].value.isNull {
        members.drop(index)
        continue
      }
      guard let fieldIndex = contents.fieldIndex(of: object.members, at: index, from: &next) else {
        let name = object.members[index].name
        let following = contents.fields.firstIndex { name < $0.name } ?? .max
        add(defaults, &nextDefault, before: following, to: &members, index)
        members.keep(index)
        continue
      }
      let flatType = flatTypes.all[start + fieldIndex]
      let new =
        if let former = old?[counterpartOf: object.members[index]] {
          changed(object.members[index].value, flatType, replacing: former)
        } else {
          changed(object.members[index].value, flatType)
        }
      if contents.isOmitted(new ?? object.members[index].value, at: fieldIndex) {
        members.drop(index)
        continue
      }
      add(defaults, &nextDefault, before: fieldIndex, to: &members, index)
      if nextDefault < defaults.count, defaults[nextDefault].fieldIndex == fieldIndex {
        let value = new ?? object.members[index].value
        // A zero value counts as unset here, and is replaced by a nonzero default.
        if !defaults[nextDefault].keepsZero, value.isZero, applies(defaults[nextDefault]),
          value != defaults[nextDefault].value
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
    // Some computed defaults assign values that the object already has.
    if changed == nil, Value.object(result) == .object(object) { return nil }
    return result
  }

  /// Inserts the defaults of the absent fields that precede a field.
  /// - Parameter next: the index of the first default that has not been processed.
  /// - Parameter fieldIndex: the next field that the object has.
  /// - Parameter index: the member index at which to insert.
  private func add(
    _ defaults: [DefaultTable.Entry], _ next: inout Int, before fieldIndex: Int,
    to members: inout ChangedMembers, _ index: Int
  ) {
    while next < defaults.count, defaults[next].fieldIndex < fieldIndex {
      let entry = next
      next += 1
      if !applies(defaults[entry]) { continue }
      // If the missing field is a struct, insert an empty object with the defaults of its own fields applied.
      let value = defaults[entry].structure.map {
        Value.object(changed(Value.Object(), $0) ?? Value.Object())
      }
      members.insert(
        .init(
          defaults[entry].field, value ?? defaults[entry].value,
          key: StringKey(defaults[entry].field), at: defaults[entry].fieldIndex),
        at: index)
    }
  }

  private func applies(_ entry: DefaultTable.Entry) -> Bool {
    skipsDefaults ? entry.isZeroValue : !entry.isForPodsOnly || root == .pod
  }

  // MARK: Whole objects

  /// Of a custom resource, this changes only the metadata. Other strings stay as they are, whatever their format.
  private func defaulted(_ value: Value, as type: SchemaType, replacing old: Value? = nil) -> Value
  {
    guard case .object(let object) = value else { return value }
    if let index = type.builtInIndex {
      var defaults = self
      defaults.roundsResources = !Self.keepsPrecision[index]
      return .object(defaults.changed(object, index, replacing: old?.object) ?? object)
    }
    guard let metadata = GenericObject(value)[\.metadata] else { return value }
    return value.with(
      (\GenericObject.metadata).fieldPath,
      metadata.isNull ? nil : defaulted(metadata, as: EmbeddedResources.metadataType))
  }
}

extension FlatFieldType {
  /// Whether defaulting can change a value of this type.
  fileprivate var needsDefaulting: Bool {
    switch kind {
    case .string, .boolean, .int32, .int64, .double, .intOrString, .microTime, .any: false
    default: true
    }
  }
}
