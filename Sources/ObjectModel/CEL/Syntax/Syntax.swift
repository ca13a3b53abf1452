internal import KeelsonPrimitives

/// A node of the syntax tree, in which macros have their own kinds.
final class Syntax: Sendable {
  enum Kind: Sendable {
    case constant(ExpressionValue)
    /// An identifier. An absolute one, written with a leading dot, never refers to a local variable.
    case identifier(ByteString, isAbsolute: Bool)
    case select(Syntax, ByteString, isOptional: Bool)
    case has(Syntax, ByteString)
    case index(Syntax, Syntax, isOptional: Bool)
    case call(ByteString, target: Syntax?, [Syntax])
    /// A unary operation. Operators are identified by their CEL names, such as `!_`.
    case unary(ByteString, Syntax)
    case binary(ByteString, Syntax, Syntax)
    case and([Syntax])
    case or([Syntax])
    case conditional(Syntax, Syntax, Syntax)
    case list([Element])
    case map([Entry])
    /// A message literal: `Name{field: value}`.
    case message(ByteString, [Field])
    case comprehension(Comprehension)
    /// `cel.bind`, which binds `name` to `value` in `body`.
    case bind(name: ByteString, value: Syntax, body: Syntax)
    /// `optMap` and `optFlatMap`.
    case mapOptional(Syntax, name: ByteString, body: Syntax, isFlat: Bool)
  }

  struct Element: Sendable {
    let value: Syntax
    let isOptional: Bool
  }

  struct Field: Sendable {
    let name: ByteString
    let value: Syntax
    let isOptional: Bool
  }

  struct Entry: Sendable {
    let key: Syntax
    let value: Syntax
    let isOptional: Bool
  }

  /// A macro that iterates over a list or a map.
  struct Comprehension: Sendable {
    let macro: Macro
    let range: Syntax
    /// The iteration variables: either one, or the index or key followed by the value.
    let names: [ByteString]
    let filter: Syntax?
    let body: Syntax
  }

  enum Macro: ByteString, Sendable {
    case all, exists, existsOne, map, filter, transformList, transformMap, transformMapEntry, sortBy
  }

  let kind: Kind
  /// The byte offset in the source that error messages point to.
  let offset: Int
  /// The depth of this subtree.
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

  var children: [Syntax] { Self.parts(of: kind) }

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
