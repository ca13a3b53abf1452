internal import KeelsonPrimitives

/// The CEL functions for strings. Indices and lengths count code points.
///
/// Source: https://pkg.go.dev/github.com/google/cel-go/ext#Strings.
enum StringFunctions {
  static let all: [Function] = [
    Function("(string).startsWith(string) -> bool") { values, frame in
      let (text, part) = (try values.string(0), try values.string(1))
      try frame.traverse(part.utf8.count)
      return .bool(text.utf8.starts(with: part.utf8))
    },
    Function("(string).endsWith(string) -> bool") { values, frame in
      let (text, part) = (try values.string(0), try values.string(1))
      try frame.traverse(part.utf8.count)
      return .bool(text.utf8.suffix(part.utf8.count).elementsEqual(part.utf8))
    },
    Function("(string).contains(string) -> bool") { values, frame in
      let (text, part) = (try values.string(0), try values.string(1))
      try frame.traverse(text.utf8.count + part.utf8.count)
      if text.utf8.count < part.utf8.count { return .bool(false) }
      return .bool(
        !SubstringSearch(part, inTextOf: text.utf8.count).positions(
          in: Array(text), limit: 1
        ).isEmpty)
    },
    Function("(string).charAt(int) -> string") { values, frame in
      let text = try Array(values.string(0, &frame))
      let offset = try checkedIndex(values.int(1), in: 0...text.count)
      return string(text[offset...].prefix(1))
    },
    Function("(string).indexOf(string) -> int") { try index($0, isLast: false, &$1) },
    Function("(string).indexOf(string, int) -> int") { try index($0, isLast: false, &$1) },
    Function("(string).lastIndexOf(string) -> int") { try index($0, isLast: true, &$1) },
    Function("(string).lastIndexOf(string, int) -> int") { try index($0, isLast: true, &$1) },
    Function("(string).lowerAscii() -> string") { values, frame in
      string(
        try Array(values.string(0, &frame)).map { ("A"..."Z").contains($0) ? shifted($0, 32) : $0 })
    },
    Function("(string).upperAscii() -> string") { values, frame in
      string(
        try Array(values.string(0, &frame)).map { ("a"..."z").contains($0) ? shifted($0, -32) : $0 }
      )
    },
    Function("(string).reverse() -> string") { string(try $0.string(0, &$1).reversed()) },
    Function("(string).trim() -> string") { .string(try $0.string(0, &$1).trimmed) },
    Function("(string).substring(int) -> string") { values, frame in
      let text = try Array(values.string(0, &frame))
      return string(text[try checkedIndex(values.int(1), in: 0...text.count)...])
    },
    Function("(string).substring(int, int) -> string") { values, frame in
      let text = try Array(values.string(0, &frame))
      let start = try checkedIndex(values.int(1), in: 0...text.count)
      let end = try checkedIndex(values.int(2), in: 0...text.count)
      guard start <= end else {
        throw EvaluationError("invalid substring range. start: \(start), end: \(end)")
      }
      return string(text[start..<end])
    },
    Function("(string).replace(string, string) -> string", replace),
    Function("(string).replace(string, string, int) -> string", replace),
    Function("(string).split(string) -> list(string)", split),
    Function("(string).split(string, int) -> list(string)", split),
    Function("(list(string)).join() -> string", join),
    Function("(list(string)).join(string) -> string", join),
    Function("strings.quote(string) -> string") { values, frame in
      let text = try Array(values.string(0, &frame))
      return .string("\"" + text.map { quotes[$0] ?? ByteString($0) }.joined() + "\"")
    },
    Function("(string).format(list(dyn)) -> string") { values, frame in
      .string(try StringFormatter.fill(values.string(0), with: values.list(1), &frame))
    },
  ]

  private static let quotes: [Unicode.Scalar: ByteString] = [
    "\u{7}": "\\a", "\u{8}": "\\b", "\u{c}": "\\f", "\n": "\\n", "\r": "\\r", "\t": "\\t",
    "\u{b}": "\\v", "\\": "\\\\", "\"": "\\\"",
  ]

  private static func shifted(_ scalar: Unicode.Scalar, _ distance: Int) -> Unicode.Scalar {
    Unicode.Scalar(UInt8(Int(scalar.value) + distance))
  }

  private static func string(_ scalars: some Sequence<Unicode.Scalar>) -> ExpressionValue {
    .string(ByteString(scalars))
  }

  private static func checkedIndex(_ offset: Int64, in range: ClosedRange<Int>) throws -> Int {
    guard let offset = Int(exactly: offset), range.contains(offset) else {
      throw EvaluationError("index out of range: \(offset)")
    }
    return offset
  }

  private static func index(
    _ values: [ExpressionValue], isLast: Bool, _ frame: inout Frame
  ) throws -> ExpressionValue {
    let text = try Array(values.string(0, &frame))
    let part = try values.string(1, &frame)
    let search = SubstringSearch(part, inTextOf: text.count)
    if part.isEmpty { return values.count > 2 ? values[2] : .int(isLast ? Int64(text.count) : 0) }

    let bound = values.count > 2 ? try checkedIndex(values.int(2), in: 0...Int.max) : nil
    if let bound, bound >= text.count { return .int(-1) }
    if isLast {
      let last = bound ?? text.count
      return .int(
        Int64(search.positions(in: text, isOverlapping: true).last { $0 <= last } ?? -1))
    }
    return .int(Int64(search.positions(in: text, from: bound ?? 0, limit: 1).first ?? -1))
  }

  private static func replace(
    _ values: [ExpressionValue], _ frame: inout Frame
  ) throws -> ExpressionValue {
    let text = try Array(values.string(0, &frame))
    let (part, other) = (try values.string(1), try values.string(2))
    let limit = values.count > 3 ? Int(clamping: try values.int(3)) : -1
    let search = SubstringSearch(part, inTextOf: text.count)
    let positions = search.positions(in: text, limit: limit < 0 ? .max : limit)
    let (added, overflows) = positions.count.multipliedReportingOverflow(by: other.utf8.count)
    try frame.traverse(overflows ? .max : added)
    var result = ""
    var end = 0
    for offset in positions {
      result.append(contentsOf: text[end..<offset])
      result += other
      end = offset + search.count
    }
    result.append(contentsOf: text[end...])
    return .string(result)
  }

  private static func split(
    _ values: [ExpressionValue], _ frame: inout Frame
  ) throws -> ExpressionValue {
    let text = try Array(values.string(0, &frame))
    let separator = try values.string(1)
    let limit = values.count > 2 ? Int(clamping: try values.int(2)) : -1
    if limit == 0 { return .list(ListValue([])) }
    let search = SubstringSearch(separator, inTextOf: text.count)
    var positions = search.positions(in: text, limit: limit < 0 ? .max : limit)
    if separator.isEmpty {
      // An empty separator splits between characters, but not at the start or the end.
      if text.isEmpty { return .list(ListValue([])) }
      positions = Array(positions.filter { $0 > 0 && $0 < text.count })
    }
    if limit > 0 { positions = Array(positions.prefix(limit - 1)) }
    try frame.charge(positions.count)
    var parts: [ExpressionValue] = []
    var end = 0
    for offset in positions {
      parts.append(string(text[end..<offset]))
      end = offset + search.count
    }
    parts.append(string(text[end...]))
    return .list(ListValue(parts))
  }

  private static func join(
    _ values: [ExpressionValue], _ frame: inout Frame
  ) throws -> ExpressionValue {
    let list = try values.list(0)
    let separator = values.count > 1 ? try values.string(1) : ""
    var result = ""
    for index in 0..<list.count {
      guard case .string(let part) = try list.element(at: index) else {
        throw EvaluationError.noOverload
      }
      try frame.traverse(part.utf8.count + separator.utf8.count + 1)
      if index > 0 { result += separator }
      result += part
    }
    return .string(result)
  }
}
