internal import KeelsonClient
internal import KeelsonEtcdProtocol
internal import KeelsonPrimitives
internal import SwiftProtobuf

/// The result of a command, independent of the output format.
enum CommandResult {
  /// The response of one endpoint.
  struct Of<Content: Sendable>: Sendable {
    var endpoint: String
    var content: Content
  }

  struct Health: Sendable {
    var took: Duration
    /// The error message; nil if the endpoint is healthy.
    var error: String?
  }

  /// How the records of a range are shown in the simple format.
  enum RangeStyle {
    case keysAndValues, valuesOnly
  }

  struct Snapshot {
    var hash: UInt32
    var revision: Int64
    var totalKeys: Int64
    var totalBytes: Int64
    var version: String
  }

  /// The hash of a snapshot file's history.
  struct FileHash {
    var hash: UInt32
    var revision: Int64
    /// The compaction revision; -1 if nothing was compacted, as servers report it.
    var compactRevision: Int64
  }

  case put(Etcdserverpb_PutResponse)
  case range(Etcdserverpb_RangeResponse, RangeStyle)
  case delete(Etcdserverpb_DeleteRangeResponse)
  case transaction(Etcdserverpb_TxnResponse)
  case watch(Etcdserverpb_WatchResponse)
  case leaseGrant(Etcdserverpb_LeaseGrantResponse)
  case leaseRevoke(Etcdserverpb_LeaseRevokeResponse, lease: LeaseID)
  case leaseRenewal(Etcdserverpb_LeaseKeepAliveResponse)
  case leaseTimeToLive(Etcdserverpb_LeaseTimeToLiveResponse, withKeys: Bool)
  case leases(Etcdserverpb_LeaseLeasesResponse)
  case members(Etcdserverpb_MemberListResponse)
  /// A membership change. `done` is the verb phrase to print.
  case memberChange(Etcdserverpb_MemberListResponse, member: MemberID, done: String)
  /// The added member, and its name.
  case memberAdd(Etcdserverpb_MemberAddResponse, name: String)
  case movedLeader(Etcdserverpb_MoveLeaderResponse, from: MemberID, to: MemberID)
  /// The response, and the action: validate, enable or cancel.
  case downgrade(Etcdserverpb_DowngradeResponse, String)
  case alarms(Etcdserverpb_AlarmResponse)
  /// A change to users, roles or the authentication status, with the message to print.
  case authChange(Etcdserverpb_AuthEnableResponse, String)
  case authStatus(Etcdserverpb_AuthStatusResponse)
  case user(Etcdserverpb_AuthUserGetResponse, name: String)
  case users(Etcdserverpb_AuthUserListResponse)
  case role(Etcdserverpb_AuthRoleGetResponse, name: String)
  case roles(Etcdserverpb_AuthRoleListResponse)
  case statuses([Of<Etcdserverpb_StatusResponse>])
  case healths([Of<Health>])
  case hashes([Of<Etcdserverpb_HashKVResponse>])
  case snapshot(Snapshot)
  case fileHash(FileHash)
}

extension OutputFormat {
  /// Rejects a format that a command does not support, before any request is sent.
  /// - Parameter tables: whether the command can print a table.
  /// - Parameter messages: whether there is one message that can be printed as protobuf.
  /// - Parameter fields: whether the command's result can be printed as fields.
  func require(
    tables: Bool = false, messages: Bool = true, fields: Bool = true
  ) throws(Failure) {
    let isSupported =
      switch self {
      case .simple, .json: true
      case .fields: fields
      case .table: tables
      case .protobuf: messages
      }
    if !isSupported { throw unsupported }
  }

  /// The error for a format that a command does not support.
  var unsupported: Failure { Failure(.badFeature, "\(rawValue) not supported as output format") }

  func render(_ result: CommandResult, isHexadecimal: Bool) throws(Failure) -> [UInt8] {
    switch self {
    case .simple: return SimplePrinter(isHexadecimal: isHexadecimal).render(result)
    case .json:
      if isHexadecimal, case .members(let members) = result {
        return Array((JSONPrinter.hexadecimal(members) + "\n").utf8)
      }
      return try encoded { Array((try JSONPrinter.text(result) + "\n").utf8) }
    case .fields: return Array(FieldsPrinter.text(result).utf8)
    case .table:
      guard let table = Table(result) else { throw unsupported }
      return Array(table.text.utf8)
    case .protobuf:
      guard let message = ProtobufPrinter.message(result) else { throw unsupported }
      return try encoded { try message.serializedBytes() }
    }
  }

  private func encoded(_ encode: () throws -> [UInt8]) throws(Failure) -> [UInt8] {
    do { return try encode() } catch {
      throw Failure(.error, "the response cannot be encoded: \(error)")
    }
  }
}
