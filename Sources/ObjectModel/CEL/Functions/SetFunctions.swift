internal import KeelsonPrimitives

/// The CEL functions that treat lists as sets.
///
/// Source: https://pkg.go.dev/github.com/google/cel-go/ext#Sets.
enum SetFunctions {
  static let all: [Function] = [
    Function("sets.contains(list(A), list(A)) -> bool") { values, frame in
      .bool(try containsAll(of: values.list(1), in: values.list(0), &frame))
    },
    Function("sets.equivalent(list(A), list(A)) -> bool") { values, frame in
      let (left, right) = (try values.list(0), try values.list(1))
      return .bool(
        try containsAll(of: left, in: right, &frame) && containsAll(of: right, in: left, &frame))
    },
    Function("sets.intersects(list(A), list(A)) -> bool") { values, frame in
      let elements = try values.list(0).elements(&frame)
      return .bool(
        try values.list(1).elements(&frame).contains { try contains(elements, $0, &frame) })
    },
  ]

  private static func containsAll(
    of part: ListValue, in whole: ListValue, _ frame: inout Frame
  ) throws -> Bool {
    let elements = try whole.elements(&frame)
    return try part.elements(&frame).allSatisfy { try contains(elements, $0, &frame) }
  }

  static func contains(
    _ elements: [ExpressionValue], _ value: ExpressionValue, _ frame: inout Frame
  ) throws -> Bool {
    try frame.traverse(1)
    for element in elements {
      try frame.traverse(1)
      if try Comparison.areEqual(element, value, &frame) { return true }
    }
    return false
  }
}
