/// An error in a selector, a JSONPath template or a column specification.
public struct SelectionError: Error, Hashable, Sendable {
  public var message: String

  public init(_ message: String) { self.message = message }
}
