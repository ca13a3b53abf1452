internal import KeelsonAccess
public import KeelsonEnvironment
public import KeelsonPrimitives

/// A change of the replicated state that has no history in the store: leases, users and roles.
public enum StateChange: Hashable, Sendable {
  case leaseGranted(LeaseID, seconds: Int64)
  case leaseRevoked(LeaseID)
  /// `encoded` is an `authpb.User`, or empty if the user was deleted.
  case user(name: Bytes, encoded: Bytes)
  /// `encoded` is an `authpb.Role`, or empty if the role was deleted.
  case role(name: Bytes, encoded: Bytes)
  case authentication(isEnabled: Bool, revision: UInt64)

  static func all(in outcome: AccessOutcome, of state: AccessState) -> [StateChange] {
    [.authentication(isEnabled: state.isEnabled, revision: state.revision.rawValue)]
      + outcome.users.map {
        .user(name: $0.bytes, encoded: state.user($0).map(AccessCodec.encode) ?? [])
      }
      + outcome.roles.map {
        .role(name: $0.bytes, encoded: state.role($0).map(AccessCodec.encode) ?? [])
      }
  }
}

/// The state changes of one log entry.
///
/// Its encoding is part of the engine's meta table and of backup archives: index, revision and time as varints, and then
/// each change as a tag byte and its fields, as varints or with a length prefix.
public struct JournalEntry: Hashable, Sendable {
  public var index: LogIndex
  /// The first revision whose state includes the changes.
  public var revision: Revision
  /// When the leader had proposed the entry, as in `RevisionTimes`. Nil if it created `revision`, and so must not be
  /// separated from that revision's records.
  public var time: WallTime?
  public var changes: [StateChange]

  public init(index: LogIndex, revision: Revision, time: WallTime?, changes: [StateChange]) {
    (self.index, self.revision, self.time, self.changes) = (index, revision, time, changes)
  }

  public var encoded: Bytes {
    var writer = ByteWriter(capacity: 48)
    func number(_ value: Int64) { writer.appendVarint(UInt64(bitPattern: value)) }
    func entry(_ tag: UInt8, _ name: Bytes, _ encoded: Bytes) {
      writer.append(tag)
      for field in [name, encoded] {
        number(Int64(field.count))
        writer.append(field)
      }
    }
    writer.appendVarint(index.rawValue)
    number(revision.rawValue)
    number(time.map { max(1, $0.nanoseconds) } ?? 0)
    for change in changes {
      switch change {
      case .leaseGranted(let lease, let seconds):
        for value in [1, lease.rawValue, seconds] { number(value) }
      case .leaseRevoked(let lease): for value in [2, lease.rawValue] { number(value) }
      case .user(let name, let encoded): entry(3, name, encoded)
      case .role(let name, let encoded): entry(4, name, encoded)
      case .authentication(let isEnabled, let revision):
        for value in [5, isEnabled ? 1 : 0, Int64(bitPattern: revision)] { number(value) }
      }
    }
    return writer.bytes
  }

  public init(decoding bytes: Bytes) throws(DecodingError) {
    var reader = ByteReader(bytes)
    func number() throws(DecodingError) -> Int64 { Int64(bitPattern: try reader.readVarint()) }
    func field() throws(DecodingError) -> Bytes { Bytes(bytes[try reader.readLengthDelimited()]) }
    let (index, revision, time) = (LogIndex(try reader.readVarint()), try number(), try number())
    var changes: [StateChange] = []
    while !reader.isAtEnd {
      switch try number() {
      case 1: changes.append(.leaseGranted(LeaseID(try number()), seconds: try number()))
      case 2: changes.append(.leaseRevoked(LeaseID(try number())))
      case 3: changes.append(.user(name: try field(), encoded: try field()))
      case 4: changes.append(.role(name: try field(), encoded: try field()))
      case 5:
        changes.append(
          .authentication(isEnabled: try number() != 0, revision: try reader.readVarint()))
      default: throw .malformed
      }
    }
    self.init(
      index: index, revision: Revision(revision),
      time: time == 0 ? nil : WallTime(nanoseconds: time),
      changes: changes)
  }
}
