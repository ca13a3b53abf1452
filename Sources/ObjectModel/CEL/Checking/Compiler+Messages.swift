internal import KeelsonPrimitives

extension Compiler {
  private static let stepFields: [ByteString: ExpressionType] = [
    "op": .string, "path": .string, "from": .string, "value": .dyn,
  ]

  /// Compiles a `JSONPatch{…}` literal, or an object literal whose type name is its field path: `Object.spec{replicas:
  /// 3}`.
  mutating func message(_ name: ByteString, _ fields: [Syntax.Field], at offset: Int) -> Part {
    let isStep = name == "JSONPatch"
    guard allowsPatchTypes, isStep || name == "Object" || name.hasPrefix("Object.") else {
      return failure("undeclared reference to '\(name)' (in container '')", at: offset)
    }
    var parts: [EntryCode] = []
    for field in fields {
      let value = part(field.value)
      var type = value.type
      if field.isOptional, case .optional(let inner) = solver.shape(type) { type = inner }
      let index = field.value.offset
      if isStep {
        if let wanted = Self.stepFields[field.name] {
          if !solver.assign(type, to: wanted) {
            report(
              "expected type of field '\(field.name)' is '\(wanted.description)' but provided type is "
                + "'\(text(type))'", at: index)
          }
        } else {
          report("undefined field '\(field.name)'", at: index)
        }
      } else if let part = partName(type), part != "\(name).\(field.name)" {
        report("unexpected type name \"\(part)\", expected \"\(name).\(field.name)\"", at: index)
      }
      parts.append(({ [name = field.name] _ in .string(name) }, value.code, field.isOptional))
    }
    return Part(.extended(name), Self.mapCode(parts, cost: 40))
  }

  /// Returns the type name of an `Object` literal, or of the elements of a list of them.
  private func partName(_ type: ExpressionType) -> ByteString? {
    switch solver.shape(type) {
    case .extended(let name) where name == "Object" || name.hasPrefix("Object."): name
    case .list(let element): partName(element)
    default: nil
    }
  }
}
