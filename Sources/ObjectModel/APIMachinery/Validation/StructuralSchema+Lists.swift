public import KeelsonDocuments
internal import KeelsonPrimitives

extension StructuralSchema {
  /// Checks that the elements of `set` lists, and the keys of `map` lists, are unique.
  public func listErrors(in value: Value) -> [FieldError] {
    var errors: [FieldError] = []
    var path = FieldPath()
    visit(value, at: &path, where: \.hasUniqueLists) { schema, value, path in
      guard let elements = value.elements, errors.count < FieldError.countMax,
        !WorkBudget.isExceeded
      else { return }
      errors += schema.duplicates(in: elements, at: path).prefix(FieldError.countMax - errors.count)
    }
    return errors
  }

  private func duplicates(in elements: [Value], at path: FieldPath) -> [FieldError] {
    var keys = elements
    switch listType {
    case .atomic: return []
    case .set: break
    case .map(let names):
      if let index = elements.firstIndex(where: { $0.object == nil && !$0.isNull }) {
        let rule = "must be an object for an array of list-type map"
        let message = "Invalid value: \(elements[index].causeText): \(rule)"
        return [FieldError(.invalid, "\(path.text)[\(index)]", message)]
      }
      guard WorkBudget.spend(steps: elements.count * names.count * (10 + names.count)) else {
        return []
      }
      keys = elements.map { element in names.reduce(.emptyObject) { $0.with($1, element[$1]) } }
    }
    if keys.count < 2 { return [] }
    var counts: [Bytes: Int] = [:]
    var errors: [FieldError] = []
    for (index, key) in keys.enumerated() {
      let json = key.json
      counts[json, default: 0] += 1
      // Only the second occurrence of a value is reported.
      guard counts[json] == 2 else { continue }
      errors.report(
        FieldError(.duplicate, "\(path.text)[\(index)]", "Duplicate value: \(key.causeText)"))
    }
    return errors
  }
}
