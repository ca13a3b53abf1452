internal import KeelsonPrimitives

enum JSONPathNode: Hashable, Sendable {
  /// Literal text outside braces, or a quoted string inside them.
  case text(ByteString)
  /// The steps of one expression. Each step is applied to the results of the previous one.
  case list([JSONPathNode])
  case field(ByteString)
  /// `*`: all members or elements.
  case wildcard
  /// `..`: recursive descent.
  case descent
  case slice(JSONPathSlice)
  /// The results of several paths: `['a','b']`.
  case union([[JSONPathNode]])
  /// `[?(…)]`: the elements that satisfy a condition.
  case filter(left: [JSONPathNode], operation: ByteString, right: [JSONPathNode])
  case integer(Int64)
  case number(Double)
  case bool(Bool)
  /// `{range}`: the nodes up to `{end}` are evaluated for each result.
  case range
  case end
  case unknown(ByteString)
}

/// A slice of an array: `[0]`, `[-1]`, `[1:3]`, `[::2]`.
struct JSONPathSlice: Hashable, Sendable {
  /// The first index, which counts from the end if negative.
  var start: Int
  /// The exclusive upper bound; nil for the end of the array.
  var end: Int?
  /// Whether the slice is a single index, written without a colon.
  var isIndex: Bool
  var step: Int?
}
