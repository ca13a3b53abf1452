/// Where something stands in a file.
public struct Position: Hashable, Sendable, Comparable, CustomStringConvertible {
  /// From 1.
  public var line: Int
  /// In characters, from 1.
  public var column: Int

  /// Names a place.
  public init(line: Int, column: Int) {
    self.line = line
    self.column = column
  }

  /// The beginning of a file.
  public static let start = Position(line: 1, column: 1)

  public static func < (left: Position, right: Position) -> Bool {
    left.line != right.line ? left.line < right.line : left.column < right.column
  }

  /// `LINE:COLUMN`.
  public var description: String { "\(line):\(column)" }
}

/// Why a document cannot be read.
public struct SyntaxError: Error, Hashable, Sendable {
  /// Where the reader stood.
  public var position: Position
  /// What is wrong, for a person.
  public var message: String

  /// Describes what is wrong.
  public init(_ position: Position, _ message: String) {
    self.position = position
    self.message = message
  }
}
