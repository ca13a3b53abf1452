/// A part of an expression as it is written, macros recognised.
final class Syntax: Sendable {
  enum Kind: Sendable {
    case constant(ExpressionValue)
    /// A name; with a leading dot it is never a macro's variable.
    case identifier(String, isAbsolute: Bool)
    case select(Syntax, String, isOptional: Bool)
    case has(Syntax, String)
    case index(Syntax, Syntax, isOptional: Bool)
    case call(String, target: Syntax?, [Syntax])
    /// Operators with one and two operands, by the names that messages have: `_+_`.
    case unary(String, Syntax)
    case binary(String, Syntax, Syntax)
    case and([Syntax])
    case or([Syntax])
    case conditional(Syntax, Syntax, Syntax)
    case list([Element])
    case map([Entry])
    /// A structure of a named type.
    case message(String, [Field])
    case comprehension(Comprehension)
    /// `cel.bind` (`value` becomes `name` in `body`).
    case bind(name: String, value: Syntax, body: Syntax)
    /// `optMap` and `optFlatMap`.
    case mapOptional(Syntax, name: String, body: Syntax, isFlat: Bool)
  }

  struct Element: Sendable {
    let value: Syntax
    let isOptional: Bool
  }

  struct Field: Sendable {
    let name: String
    let value: Syntax
    let isOptional: Bool
  }

  struct Entry: Sendable {
    let key: Syntax
    let value: Syntax
    let isOptional: Bool
  }

  /// A macro that goes through a list or a map.
  struct Comprehension: Sendable {
    let macro: Macro
    let range: Syntax
    /// One name, or those of the index or key and of the value.
    let names: [String]
    let filter: Syntax?
    let body: Syntax
  }

  enum Macro: String, Sendable {
    case all, exists, existsOne, map, filter, transformList, transformMap, transformMapEntry, sortBy
  }

  let kind: Kind
  /// Bytes before the place that messages point to.
  let offset: Int
  /// How many parts lie inside one another here.
  let height: Int

  init(_ kind: Kind, at offset: Int) throws(SyntaxError) {
    self.kind = kind
    self.offset = offset
    height = 1 + Self.parts(of: kind).reduce(0) { max($0, $1.height) }
    if height > ExpressionLimits.height {
      throw SyntaxError(
        "more than \(ExpressionLimits.height) operations in one another", at: offset)
    }
  }

  private static func parts(of kind: Kind) -> [Syntax] {
    switch kind {
    case .constant, .identifier: []
    case .message(_, let fields): fields.map(\.value)
    case .select(let part, _, _), .has(let part, _), .unary(_, let part): [part]
    case .index(let first, let second, _), .binary(_, let first, let second): [first, second]
    case .call(_, let target, let arguments): arguments + (target.map { [$0] } ?? [])
    case .and(let parts), .or(let parts): parts
    case .conditional(let condition, let first, let second): [condition, first, second]
    case .list(let elements): elements.map(\.value)
    case .map(let entries): entries.map(\.key) + entries.map(\.value)
    case .comprehension(let loop):
      [loop.range, loop.body] + (loop.filter.map { [$0] } ?? [])
    case .bind(_, let value, let body), .mapOptional(let value, _, let body, _): [value, body]
    }
  }
}
