/// A violation of a safety or liveness property.
public struct Violation: Error, Hashable, Sendable, CustomStringConvertible {
  public enum Property: String, Hashable, Sendable {
    case electionSafety = "election safety"
    case logMatching = "log matching"
    case committedEntries = "committed entries"
    case stateMachines = "state machines"
    case linearizability
    case durability
    case watch
    case leases
    case progress
    /// The program failed or refused to continue where it should have succeeded.
    case operation
  }

  public var property: Property
  /// A human-readable description of the observed behavior.
  public var detail: String

  public init(_ property: Property, _ detail: String) {
    self.property = property
    self.detail = detail
  }

  public var description: String { "\(property.rawValue): \(detail)" }
}
