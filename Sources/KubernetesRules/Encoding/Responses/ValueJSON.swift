public import KeelsonAPIMachinery
public import KeelsonDocuments
internal import KeelsonPrimitives

/// Writes decoded values as kube-apiserver does: fields in the order of the Go structs, including never-omitted fields.
///
/// This is the slow path. `MessageJSON` transcodes stored protobuf directly.
public enum ValueJSON {
  /// Appends an object of any kind, with `kind` and `apiVersion`.
  /// - Parameter cache: provides and receives the JSON of a built-in object's fields.
  package static func appendObject(
    _ object: Value, cache: FieldJSONCache? = nil, to output: inout TextBuffer
  ) {
    let kind = GroupVersionKind(
      apiVersion: object["apiVersion"]?.string ?? "", kind: object["kind"]?.string ?? "")
    guard let typeIndex = Schema.kubernetes.type(kind)?.builtInIndex, let members = object.object
    else { return output.appendGoJSON(object) }

    append(members, typeIndex, includesTypeMeta: true, cache: cache, to: &output)
  }

  /// Appends an object of a built-in type, which is given by its index in the schema.
  /// - Parameter includesTypeMeta: whether to write `kind` and `apiVersion`, which list items omit.
  /// - Parameter revision: the `resourceVersion` to set, or nil to keep the object's own.
  static func appendObject(
    _ object: Value, _ typeIndex: Int, includesTypeMeta: Bool, revision: Revision? = nil,
    to output: inout TextBuffer
  ) {
    var object = object
    if let revision, case .object(var members) = object {
      var metadata = members["metadata"]?.object ?? Value.Object()
      metadata["resourceVersion"] = .string("\(revision)")
      members["metadata"] = .object(metadata)
      object = .object(members)
    }
    append(
      object.object ?? Value.Object(), typeIndex, includesTypeMeta: includesTypeMeta, to: &output)
  }

  private static func append(
    _ object: Value.Object, _ typeIndex: Int, includesTypeMeta: Bool, cache: FieldJSONCache? = nil,
    to output: inout TextBuffer
  ) {
    let layout = ResponseLayout.kubernetes
    let structure = layout.structures[typeIndex]
    output.append(UInt8(ascii: "{"))
    if includesTypeMeta { layout.append(structure.identity, to: &output) }
    for fieldIndex in structure.fields {
      let field = layout.fields[fieldIndex]
      if let value = object[layout.names[fieldIndex]],
        !field.isOmitted(value, layout.types[fieldIndex])
      {
        layout.appendLabel(fieldIndex, to: &output)
        if let cache {
          append(value, inField: fieldIndex, isOfList: structure.isList, cache, to: &output)
        } else {
          append(value, layout.types[fieldIndex], isOfList: structure.isList, to: &output)
        }
        output.append(UInt8(ascii: ","))
        continue
      }
      switch field.absence {
      case .nothing: continue
      case .text: layout.append(field.absentText, to: &output)
      case .emptyStructure:
        layout.appendLabel(fieldIndex, to: &output)
        append(.emptyObject, layout.types[fieldIndex], to: &output)
        output.append(UInt8(ascii: ","))
      }
    }
    close(UInt8(ascii: "}"), &output)
  }

  /// Appends the value of a field, from the cache if it is there.
  private static func append(
    _ value: Value, inField fieldIndex: Int, isOfList: Bool, _ cache: FieldJSONCache,
    to output: inout TextBuffer
  ) {
    let layout = ResponseLayout.kubernetes
    let type = layout.types[fieldIndex]

    // Metadata is cached field by field, because a new label leaves the large `managedFields` unchanged.
    if layout.names[fieldIndex] == "metadata", case .structure(let metadata) = type,
      let typeIndex = metadata.builtInIndex, let object = value.object
    {
      return append(object, typeIndex, includesTypeMeta: false, cache: cache, to: &output)
    }
    if value.object == nil, value.elements == nil { return append(value, type, to: &output) }
    if let json = cache.json(of: value, inField: fieldIndex) { return output.append(json) }

    let start = output.count
    append(value, type, isOfList: isOfList, to: &output)
    output.withSpan { cache.insert($0.copy(start..<$0.count), of: value, inField: fieldIndex) }
  }

  private static func close(_ bracket: UInt8, _ output: inout TextBuffer) {
    if output.last == UInt8(ascii: ",") {
      output.replaceLast(with: bracket)
    } else {
      output.append(bracket)
    }
  }

  /// Appends a value in which some structs are written like maps, with their members sorted by name.
  /// - Parameter sorted: a tree of nested objects that mirrors the paths of these structs.
  public static func append(
    _ value: Value, _ type: FieldType, sorted: Value?, to output: inout TextBuffer
  ) {
    switch (value, sorted) {
    case (.object(let object), .object(let sorted)?):
      output.append(UInt8(ascii: "{"))
      for member in object.members {
        output.appendText(member.name)
        output.append(UInt8(ascii: ":"))
        append(
          member.value, type.member(member.name) ?? .any, sorted: sorted[member.name], to: &output)
        output.append(UInt8(ascii: ","))
      }
      close(UInt8(ascii: "}"), &output)
    case (.array(let elements), .object(let sorted)?):
      output.append(UInt8(ascii: "["))
      for (index, element) in elements.enumerated() {
        append(element, type.element ?? .any, sorted: sorted[ByteString(index)], to: &output)
        output.append(UInt8(ascii: ","))
      }
      close(UInt8(ascii: "]"), &output)
    default: append(value, type, to: &output)
    }
  }

  /// Appends a value. `isOfList` is whether it is in a list kind, whose items omit `kind` and `apiVersion`.
  private static func append(
    _ value: Value, _ type: FieldType, isOfList: Bool = false, to output: inout TextBuffer
  ) {
    switch (type, value) {
    case (.structure(let type), .object(let object)):
      if let typeIndex = type.builtInIndex {
        append(object, typeIndex, includesTypeMeta: type.kind != nil && !isOfList, to: &output)
      } else {
        output.appendGoJSON(value)
      }
    case (.list(let element), .array(let elements)):
      output.append(UInt8(ascii: "["))
      for value in elements {
        append(value, element, isOfList: isOfList, to: &output)
        output.append(UInt8(ascii: ","))
      }
      close(UInt8(ascii: "]"), &output)
    case (.map(let element), .object(let object)):
      output.append(UInt8(ascii: "{"))
      for member in object.members {
        output.appendText(member.name)
        output.append(UInt8(ascii: ":"))
        append(member.value, element, to: &output)
        output.append(UInt8(ascii: ","))
      }
      close(UInt8(ascii: "}"), &output)
    case (.either(let first, _), .object): append(value, first, to: &output)
    case (.either(_, let second), _): append(value, second, to: &output)
    default: output.appendGoJSON(value)
    }
  }
}

extension ResponseLayout.Field {
  /// Returns whether Go treats the value like an absent field.
  fileprivate func isOmitted(_ value: Value, _ type: FieldType) -> Bool {
    switch value {
    case .null: element != .any || shape != .single
    case .array(let elements): elements.isEmpty && shape == .list
    case .object(let object): object.isEmpty && (shape == .map || shape == .mapOfLists)
    // In a field of a union type, such as `IntOrString`, a zero is a real value.
    default: !showsZero && type.canBeAbsent && value.isZero
    }
  }
}
