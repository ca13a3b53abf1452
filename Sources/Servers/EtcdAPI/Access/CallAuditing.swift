internal import KeelsonAccess
internal import KeelsonHTTPServer
internal import KeelsonHTTPTransport
internal import KeelsonMVCC
internal import KeelsonPrimitives

/// Records the calls of the etcd API in the audit log.
struct CallAuditing: Sendable {
  let log: any CallAudit
  let access: Authorizer
  let operationsMax: Int

  /// The Watch stream is not audited as a call, because each watch on it is audited separately.
  private static let watches = "/etcdserverpb.Watch/Watch"

  /// Not UNAVAILABLE, which clients would retry until their deadline, and then report without the reason.
  static let unlogged = CallStatus(.internalError, "the audit log cannot be written")

  /// Adds auditing to all registered methods.
  func observe(_ router: inout CallRouter) {
    for path in router.paths where path != Self.watches {
      router.observe(path) { call, message in
        let events = CallNames(path, message, operationsMax: operationsMax).events.compactMap {
          begin(call, $0)
        }
        if events.isEmpty { return }
        call.onOutcome = {
          for event in events { event.recordResponse($0.httpStatus.code, $0.message) }
        }
        if events.contains(where: \.isUnlogged) { call.finish(Self.unlogged) }
      }
    }
  }

  /// Starts the audit event for a new watch. Returns nil if the log does not record it.
  func begin(watching keys: KeyRange, _ call: ServerCall) -> (any AuditedResponse)? {
    var names = CallNames()
    names.note(.watch, keys, as: "key")
    return begin(call, names.events[0])
  }

  private func begin(_ call: ServerCall, _ event: CallNames.Event) -> (any AuditedResponse)? {
    var audited = AuditedCall(path: call.path)
    audited.names = event.names
    audited.uses = event.uses
    if let (user, groups) = access.identity(of: call) {
      (audited.user, audited.groups) = (user, groups)
    }
    audited.address = call.peer.remoteAddress
    audited.program = String(call.headers.first(named: "user-agent") ?? "")
    return log.begin(audited)
  }
}

/// The identifiers in a request, for the audit log: keys, names and IDs, but never values or credentials.
struct CallNames {
  struct Event {
    var names: [(field: String, text: Bytes)] = []
    var uses: [(use: KeyUse, keys: KeyRange)] = []
  }

  /// One event, or several for a long transaction, so that every key is named.
  private(set) var events = [Event()]

  /// The maximum bytes of one logged name, and the maximum names per event. "..." marks a truncation.
  private static let nameBytes = 1_024
  private static let namesMax = 128

  /// A protobuf field that is logged.
  private indirect enum Field {
    case named(String)
    /// The name of a lock or an election, whose keys the call reads.
    case prefix(String)
    case key(KeyUse)
    case message([UInt64: Field])
  }

  private static let identifier: [UInt64: Field] = [1: .named("ID")]
  private static let name: [UInt64: Field] = [1: .named("name")]
  private static let queue: [UInt64: Field] = [1: .prefix("name")]
  private static let role: [UInt64: Field] = [1: .named("role")]

  /// The identifying fields of each method's request, by field number.
  private static let fields: [String: [UInt64: Field]] = [
    "KV/Compact": [1: .named("revision")],
    "Lease/LeaseGrant": [2: .named("ID")], "Lease/LeaseRevoke": identifier,
    "Lease/LeaseTimeToLive": identifier,
    "Cluster/MemberAdd": [1: .named("peerURLs")], "Cluster/MemberRemove": identifier,
    "Cluster/MemberUpdate": [1: .named("ID"), 2: .named("peerURLs")],
    "Cluster/MemberPromote": identifier, "Maintenance/MoveLeader": [1: .named("targetID")],
    "Auth/Authenticate": name, "Auth/UserAdd": name, "Auth/UserGet": name, "Auth/UserDelete": name,
    "Auth/UserChangePassword": name,
    "Auth/UserGrantRole": [1: .named("user"), 2: .named("role")],
    "Auth/UserRevokeRole": [1: .named("name"), 2: .named("role")],
    "Auth/RoleAdd": name, "Auth/RoleGet": role, "Auth/RoleDelete": role,
    "Auth/RoleGrantPermission": [
      1: .named("name"), 2: .message([2: .named("key"), 3: .named("range_end")]),
    ],
    "Auth/RoleRevokePermission": [1: .named("role"), 2: .named("key"), 3: .named("range_end")],
    "Lock/Lock": queue, "Lock/Unlock": [1: .key(.delete)], "Election/Campaign": queue,
    "Election/Leader": queue,
    "Election/Observe": queue,
    "Election/Proclaim": [1: .message([2: .key(.write(isThere: true, value: nil))])],
    "Election/Resign": [1: .message([2: .key(.delete)])],
  ]

  init() {}

  /// Extracts the identifiers from a request. A malformed request or a transaction above `operationsMax` has none,
  /// because it is rejected anyway.
  init(_ path: String, _ message: Bytes, operationsMax: Int) {
    let method = path.drop { $0 != "." }.dropFirst()
    switch method {
    case "KV/Range", "KV/RangeStream", "v1.History/Versions":
      if let request = try? RangeOperation.decode(message, in: 0..<message.count) {
        note(.read, request.operation.keys, as: "key")
      }
    case "KV/Put":
      if let put = try? PutOperation.decode(message, in: 0..<message.count) {
        note(
          .write(isThere: nil, value: nil), KeyRange(put.key), as: "key",
          isRead: put.returnsPrevious)
      }
    case "KV/DeleteRange":
      if let deletion = try? DeleteRangeOperation.decode(message, in: 0..<message.count) {
        note(.delete, deletion.keys, as: "key", isRead: deletion.returnsPrevious)
      }
    case "KV/Txn":
      if let (transaction, _) = try? TransactionOperation.decode(
        message, in: 0..<message.count, limit: operationsMax),
        (try? transaction.checkSteps(limit: operationsMax)) != nil
      {
        note(transaction)
      }
    case "v1.Batch/Txn": if let batch = try? TransactionOperation(batch: message) { note(batch) }
    case "v1.Mirror/Replicate":
      let transactions = try? TransactionOperation.sequence(in: message, limit: operationsMax)
      for transaction in transactions ?? [] {
        note(transaction)
      }
    case "Maintenance/Snapshot": events[0].uses = [(.read, KeyRange([0], end: [0]))]
    default:
      if let fields = Self.fields[String(method)] {
        read(fields, in: message, 0..<message.count)
      }
    }
  }

  /// Records an operation with its key, or with the start and the end of its range.
  /// - Parameter isRead: whether a write returns the previous values, and so is a read too.
  mutating func note(_ use: KeyUse, _ keys: KeyRange, as field: String, isRead: Bool = false) {
    if events[events.count - 1].names.count >= Self.namesMax - 1 { events.append(Event()) }
    note(field, keys.key)
    if !keys.end.isEmpty { note("range_end", keys.end) }
    events[events.count - 1].uses += (isRead ? [use, .read] : [use]).map { ($0, keys) }
  }

  private mutating func note(_ field: String, _ text: Bytes) {
    let count = events[events.count - 1].names.count
    if count > Self.namesMax { return }
    let isWhole = text.count <= Self.nameBytes && count < Self.namesMax
    events[events.count - 1].names.append(
      (field, isWhole ? text : Bytes(text.prefix(Self.nameBytes)) + Bytes("...".utf8)))
  }

  /// Records a transaction's operations. Of the compares, only those of values can reveal them.
  private mutating func note(_ transaction: TransactionOperation) {
    let absent = Set(transaction.comparisons.filter(\.isForAbsence).map(\.keys.key))
    for (steps, absent) in [(transaction.success, absent), (transaction.failure, Set<Bytes>())] {
      for step in steps {
        switch step {
        case .range(let range): note(.read, range.keys, as: "range")
        case .put(let put):
          let isThere = absent.contains(put.key) ? false : nil
          note(
            .write(isThere: isThere, value: nil), KeyRange(put.key), as: "put",
            isRead: put.returnsPrevious)
        case .deleteRange(let deletion):
          note(.delete, deletion.keys, as: "delete", isRead: deletion.returnsPrevious)
        case .transaction(let nested): note(nested)
        }
      }
    }
    for comparison in transaction.comparisons {
      if case .value = comparison.target { note(.read, comparison.keys, as: "compare") }
    }
  }

  private mutating func read(_ fields: [UInt64: Field], in bytes: Bytes, _ range: Range<Int>) {
    var reader = ByteReader(bytes, in: range)
    while !reader.isAtEnd, let tag = try? reader.readTag() {
      switch (fields[tag.field], tag.wireType) {
      case (.named(let name)?, 0):
        guard let number = try? reader.readVarint() else { return }
        // etcd's tools print IDs in hexadecimal.
        note(name, Bytes(String(number, radix: name.hasSuffix("ID") ? 16 : 10).utf8))
      case (.named(let name)?, 2):
        guard let content = try? reader.readLengthDelimited() else { return }
        note(name, Bytes(bytes[content]))
      case (.prefix(let name)?, 2):
        guard let content = try? reader.readLengthDelimited() else { return }
        note(name, Bytes(bytes[content]))
        // If the field is repeated, the last one counts.
        events[events.count - 1].uses = [
          (.read, .prefix(Bytes(bytes[content]) + [UInt8(ascii: "/")]))
        ]
      case (.key(let use)?, 2):
        guard let content = try? reader.readLengthDelimited() else { return }
        note("key", Bytes(bytes[content]))
        events[events.count - 1].uses = [(use, KeyRange(Bytes(bytes[content])))]
      case (.message(let inner)?, 2):
        guard let content = try? reader.readLengthDelimited() else { return }
        read(inner, in: bytes, content)
      default: if (try? reader.skipField(wireType: tag.wireType)) == nil { return }
      }
    }
  }
}

extension Comparison {
  /// Whether the compare holds only if the key does not exist.
  fileprivate var isForAbsence: Bool {
    guard keys.isSingleKey, relation == .equal else { return false }
    switch target {
    case .version(let number), .createRevision(let number), .modRevision(let number):
      return number == 0
    case .value, .lease: return false
    }
  }
}
