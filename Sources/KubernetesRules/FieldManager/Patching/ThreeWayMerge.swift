internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The three-way merge of client-side apply, between the last applied, the modified and the current object.
///
/// The manifest's fields are set, fields that were removed from the manifest are deleted, and all other fields are
/// kept. The schema determines how lists are merged (docs/adr/0009-merge.md). In custom resources and in kinds without
/// a schema, lists are atomic, as in a JSON Merge Patch (RFC 7386).
struct ThreeWayMerge {
  /// Whether lists are merged by the schema's patch strategies.
  private let isStrategic: Bool

  /// Merges the manifest `modified`, in which null deletes a field, into `current`.
  /// - Parameter original: the last applied configuration; if nil, no omitted field is deleted.
  static func merged(
    original: Value?, modified: Value, current: Value, type: SchemaType?, isCustom: Bool
  ) -> Value {
    let merge = ThreeWayMerge(isStrategic: !isCustom && type != nil)
    guard case .object(let modified) = modified, case .object(let current) = current else {
      return modified
    }
    return .object(
      merge.objects(original?.object, modified, current, type.map(FieldType.structure)))
  }

  private func objects(
    _ original: Value.Object?, _ modified: Value.Object, _ current: Value.Object,
    _ type: FieldType?
  ) -> Value.Object {
    var result: [Value.Object.Member] = []
    result.reserveCapacity(max(modified.count, current.count))
    for (name, own, stored) in MemberPairs(modified, current) {
      if let own {
        if own == .null {
          // A null that was also in the last applied configuration is not a change, so the server's default is kept.
          if let stored, original?[name] == .null { result.append(.init(name, stored)) }
          continue
        }
        let value =
          stored.map { values(original?[name], own, $0, Self.field(name, of: type)) } ?? own
        result.append(.init(name, value))
      } else if let stored, original?[name] == nil {
        result.append(.init(name, stored))
      }
    }
    return Value.Object(ordered: result)
  }

  /// The schema of a member: a structure's field, or a map's value type.
  private enum MemberSchema {
    case field(FieldReference)
    case value(FieldType)
  }

  /// Refers to a schema field, so that only the properties in use are copied.
  private struct FieldReference {
    let contents: SchemaFields
    let index: Int

    var type: FieldType { contents.fields[index].type }
    var listType: ListType? { contents.fields[index].listType }
    var patchStrategy: PatchStrategy? { contents.fields[index].patchStrategy }
  }

  private static func field(_ name: ByteString, of type: FieldType?) -> MemberSchema? {
    switch type {
    case .structure(let type)?:
      let contents = type.contents
      return contents.fieldIndex(of: name).map {
        .field(FieldReference(contents: contents, index: $0))
      }
    case .map(let value)?: return .value(value)
    case .either(let first, _)?: return field(name, of: first)
    default: return nil
    }
  }

  private func values(
    _ original: Value?, _ modified: Value, _ current: Value, _ schema: MemberSchema?
  ) -> Value {
    switch (modified, current) {
    case (.object(let own), .object(let stored)):
      guard case .field(let field)? = schema else {
        var type: FieldType?
        if case .value(let value)? = schema { type = value }
        return .object(objects(original?.object, own, stored, type))
      }
      let strategy = isStrategic ? field.patchStrategy : nil
      if let strategy, !strategy.merges, !strategy.retainsKeys { return modified }
      let merged = objects(original?.object, own, stored, field.type)
      if strategy?.retainsKeys == true { return Self.retaining(own, merged, stored) }
      return .object(merged)
    case (.array(let own), .array(let stored)):
      guard isStrategic, case .field(let field)? = schema,
        let keys = Self.identity(of: field)
      else { return modified }
      let list = ListMerge(keys: keys, type: field.type)
      return .array(
        list.merged(original: original?.elements ?? [], modified: own, current: stored) {
          merged(element: $0, $1, $2, field)
        })
    default: return modified
    }
  }

  private func merged(
    element original: Value?, _ modified: Value, _ current: Value, _ field: FieldReference
  ) -> Value {
    guard case .object(let own) = modified, case .object(let stored) = current,
      case .list(let type) = field.type
    else { return modified }
    let merged = objects(original?.object, own, stored, type)
    return field.patchStrategy?.retainsKeys == true
      ? Self.retaining(own, merged, stored) : .object(merged)
  }

  /// Implements `retainKeys`: if the merge changes the map, members that the manifest omits are removed.
  private static func retaining(
    _ own: Value.Object, _ merged: Value.Object, _ stored: Value.Object
  ) -> Value {
    if merged == stored { return .object(merged) }
    let kept = merged.members.filter { own[$0.name] != nil }
    return Value.Object(unordered: kept).map(Value.object) ?? .object(merged)
  }

  /// Returns the keys that identify a list's elements; empty for a set, and nil for an atomic list.
  private static func identity(of field: FieldReference) -> [ByteString]? {
    if let strategy = field.patchStrategy {
      guard strategy.merges else { return nil }
      if case .map(let keys)? = field.listType { return keys }
      return strategy.mergeKey.map { [$0] } ?? []
    }
    switch field.listType {
    case .map(let keys)?: return keys
    case .set?: return []
    default: return nil
    }
  }
}

/// Merges lists whose elements are identified by key fields or by their values.
struct ListMerge {
  /// The key fields; empty if elements are identified by their values.
  let keys: [ByteString]
  let type: FieldType

  /// An element's key, and the number of earlier elements with the same key.
  private struct Key: Hashable {
    var values: [Value?]
    var occurrence: Int
  }

  private func keyed(_ elements: [Value]) -> [(key: Key, value: Value)] {
    var occurrences: [[Value?]: Int] = [:]
    return elements.map { element in
      let values = keys.isEmpty ? [element] : ListKeys.key(of: keys, type) { element[$0] }
      let occurrence = occurrences[values, default: 0]
      occurrences[values] = occurrence + 1
      return (Key(values: values, occurrence: occurrence), element)
    }
  }

  /// Returns the elements of `modified` in order. Each element that another writer added is inserted before the first
  /// common element that it preceded in `current`.
  func merged<Failure>(
    original: [Value], modified: [Value], current: [Value],
    _ merge: (Value?, Value, Value) throws(Failure) -> Value
  ) throws(Failure) -> [Value] {
    let before = Dictionary(keyed(original).map { ($0.key, $0.value) }) { first, _ in first }
    let own = keyed(modified)
    let ownKeys = Set(own.map(\.key))
    var stored: [Key: (index: Int, value: Value)] = [:]
    var others: [(index: Int, value: Value)] = []
    for (index, element) in keyed(current).enumerated() {
      stored[element.key] = (index, element.value)
      if !ownKeys.contains(element.key), before[element.key] == nil {
        others.append((index, element.value))
      }
    }
    var result: [Value] = []
    result.reserveCapacity(own.count + others.count)
    var rest = others[...]
    for element in own {
      guard let known = stored[element.key] else {
        result.append(element.value)
        continue
      }
      while let other = rest.first, other.index < known.index {
        result.append(other.value)
        rest.removeFirst()
      }
      result.append(
        keys.isEmpty ? element.value : try merge(before[element.key], element.value, known.value))
    }
    return result + rest.map(\.value)
  }
}
