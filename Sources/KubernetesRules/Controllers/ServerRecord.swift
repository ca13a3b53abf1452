internal import KeelsonDocuments
public import KeelsonPrimitives

/// The address of a member's Kubernetes API. The member keeps it in the store, under a lease, while it is ready.
public struct ServerRecord: Hashable, Sendable {
  /// The key prefix, which the member's ID follows.
  public static let prefix = Bytes("/keelson/kubernetes/servers/".utf8)
  private static let format: Value = 1

  package static func key(of member: MemberID) -> Bytes { prefix + "\(member)".utf8 }

  /// An IP address, in canonical form.
  public let address: ByteString
  public let port: Int64

  /// Returns nil for a host name, and for an unspecified, loopback or link-local address, which Endpoints must not contain.
  public init?(address: ByteString, port: Int64) {
    guard let parsed = IPAddress(address), IPAddressText.endpointMessage(parsed) == nil else {
      return nil
    }
    (self.address, self.port) = (parsed.text, port)
  }

  /// Decodes a stored value; nil if it is malformed or has another format.
  public init?(_ stored: Bytes) {
    guard let value = try? Value(json: stored), value["format"] == Self.format else { return nil }
    self.init(address: value.string("address"), port: value.number("port"))
  }

  public var encoded: Bytes {
    Value.object(["address": .string(address), "format": Self.format, "port": .integer(port)]).json
  }
}
