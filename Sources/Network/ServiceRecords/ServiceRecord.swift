/// A DNS SRV record (RFC 2782).
public struct ServiceRecord: Hashable, Sendable {
  /// The target, without the trailing dot.
  public var host: String
  public var port: UInt16
  /// Lower values are tried first.
  public var priority: UInt16
  /// The relative share of the load among records of equal priority.
  public var weight: UInt16

  public init(host: String, port: UInt16, priority: UInt16 = 0, weight: UInt16 = 0) {
    self.host = host
    self.port = port
    self.priority = priority
    self.weight = weight
  }

  /// `host:port`.
  public var address: String { "\(host):\(port)" }
}

public struct ServiceLookupError: Error, Hashable, CustomStringConvertible {
  public enum Reason: Hashable, Sendable {
    /// The name does not exist, or has no SRV records.
    case unknown
    /// The lookup timed out or the server failed. A retry may succeed.
    case unavailable
    case malformed
  }

  public var name: String
  public var reason: Reason

  public init(name: String, reason: Reason) {
    self.name = name
    self.reason = reason
  }

  public var description: String {
    switch reason {
    case .unknown: "DNS has no SRV records of \(name)"
    case .unavailable: "no name server responds for the SRV records of \(name)"
    case .malformed: "a name server's response for the SRV records of \(name) cannot be read"
    }
  }
}
