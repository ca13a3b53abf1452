public import KeelsonPrimitives

public struct Position: Hashable, Sendable, Comparable, ByteStringConvertible {
  /// The 1-based line number.
  public var line: Int
  /// The 1-based column, in characters.
  public var column: Int

  public init(line: Int, column: Int) {
    self.line = line
    self.column = column
  }

  public static let start = Position(line: 1, column: 1)

  public static func < (left: Position, right: Position) -> Bool {
    left.line != right.line ? left.line < right.line : left.column < right.column
  }

  public var description: ByteString { "\(line):\(column)" }
}

/// An error in parsing a YAML or JSON document.
public struct SyntaxError: Error, Hashable, Sendable {
  public var position: Position
  public var message: ByteString

  public init(_ position: Position, _ message: ByteString) {
    self.position = position
    self.message = message
  }
}
