public import KeelsonPrimitives

/// An error in a selector, a JSONPath template or a column specification.
public struct SelectionError: Error, Hashable, Sendable {
  public var message: ByteString

  public init(_ message: ByteString) { self.message = message }
}
