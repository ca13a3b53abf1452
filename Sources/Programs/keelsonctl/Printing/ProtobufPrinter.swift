internal import KeelsonEtcdProtocol
internal import SwiftProtobuf

/// Prints results as the protobuf message that the server sent.
enum ProtobufPrinter {
  /// Returns a result's protobuf message, or nil if it is not a single message.
  static func message(_ result: CommandResult) -> (any Message)? {
    switch result {
    case .put(let message): message
    case .range(let message, _): message
    case .delete(let message): message
    case .transaction(let message): message
    case .watch(let message): message
    case .leaseGrant(let message): message
    case .leaseRevoke(let message, lease: _): message
    case .leaseRenewal(let message): message
    case .leaseTimeToLive(let message, withKeys: _): message
    case .leases(let message): message
    case .members(let message), .memberChange(let message, member: _, done: _): message
    case .memberAdd(let message, name: _): message
    case .movedLeader(let message, from: _, to: _): message
    case .downgrade(let message, _): message
    case .alarms(let message): message
    case .authChange(let message, _): message
    case .authStatus(let message): message
    case .user(let message, name: _): message
    case .users(let message): message
    case .role(let message, name: _): message
    case .roles(let message): message
    case .statuses, .healths, .hashes, .snapshot, .fileHash: nil
    }
  }
}
