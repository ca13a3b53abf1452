internal import KeelsonPrimitives
internal import KeelsonRaft

/// The wire tag of each Raft message type. The tag 6 is retired.
private enum ContentTag: UInt8 {
  case voteRequest = 1
  case voteResponse = 2
  case append = 3
  case accepted = 4
  case rejected = 5
  case heartbeatResponse = 7
  case readRequest = 8
  case readResponse = 9
  case campaignNow = 10
  case deposed = 11
  case lostState = 12
  case demoted = 13
  case confirmingReadRequest = 14
  case heartbeat = 15
  case admitted = 16
  case bootstrap = 17
  case hasBegun = 18
  case superseded = 19
  case removalNotice = 20
  case removalNoticeAcknowledged = 21
  case contradicts = 22
}

/// The flag in a vote message that indicates that the last committed entry follows.
private let committedFlag: UInt8 = 4

extension ByteWriter {
  /// Appends a message without its sender and receiver. A snapshot message appends nothing.
  mutating func append(_ message: Message) {
    switch message.content {
    case .voteRequest(let request):
      begin(.voteRequest, message)
      append(request.last)
      let flags = (request.isPreVote ? 1 : 0) | (request.isTransfer ? 2 : 0) as UInt8
      append(flags, request.committed)
    case .voteResponse(let response):
      begin(.voteResponse, message)
      let flags = (response.isGranted ? 1 : 0) | (response.isPreVote ? 2 : 0) as UInt8
      append(flags, response.committed)
    case .append(let request):
      begin(.append, message)
      append(request)
    case .appendResponse(.accepted(let index)):
      begin(.accepted, message)
      appendVarint(index.rawValue)
    case .appendResponse(.rejected(let previous, let hint, let attempt)):
      begin(.rejected, message)
      appendVarint(previous.rawValue)
      append(hint)
      appendVarint(UInt64(attempt))
    case .heartbeat(let commit, let round, let acknowledged):
      begin(.heartbeat, message)
      appendVarint(commit.rawValue)
      appendVarint(round.rawValue)
      append(acknowledged)
    case .heartbeatResponse(let round):
      begin(.heartbeatResponse, message)
      appendVarint(round.rawValue)
    case .readRequest(let context, let confirms):
      begin(confirms ? .confirmingReadRequest : .readRequest, message)
      appendVarint(context.rawValue)
    case .readResponse(let context, let index):
      begin(.readResponse, message)
      appendVarint(context.rawValue)
      appendVarint(index.rawValue)
    case .campaignNow: begin(.campaignNow, message)
    case .deposed: begin(.deposed, message)
    case .lostState(let instance):
      begin(.lostState, message)
      appendVarint(instance.rawValue)
    case .demoted(let instance, let index):
      begin(.demoted, message)
      appendVarint(instance.rawValue)
      appendVarint(index.rawValue)
    case .admitted(let instance):
      begin(.admitted, message)
      appendVarint(instance.rawValue)
    case .bootstrap(let isNormal):
      begin(.bootstrap, message)
      append(isNormal ? 1 as UInt8 : 0)
    case .hasBegun: begin(.hasBegun, message)
    case .superseded(let instance, let index):
      begin(.superseded, message)
      appendVarint(instance.rawValue)
      appendVarint(index.rawValue)
    case .removalNotice(let entryID):
      begin(.removalNotice, message)
      append(entryID)
    case .removalNoticeAcknowledged(let index):
      begin(.removalNoticeAcknowledged, message)
      appendVarint(index.rawValue)
    case .contradicts(let index):
      begin(.contradicts, message)
      appendVarint(index.rawValue)
    case .snapshot: break
    }
  }

  private mutating func begin(_ tag: ContentTag, _ message: Message) {
    append(tag.rawValue)
    appendVarint(message.term.rawValue)
  }

  /// Appends a vote's flags, and the last committed entry if there is one.
  private mutating func append(_ flags: UInt8, _ committed: EntryID) {
    guard committed != .zero else { return append(flags) }
    append(flags | committedFlag)
    append(committed)
  }

  mutating func append(_ entryID: EntryID) {
    appendVarint(entryID.index.rawValue)
    appendVarint(entryID.term.rawValue)
  }

  private mutating func append(_ request: AppendRequest) {
    append(request.previous)
    appendVarint(request.commit.rawValue)
    appendVarint(UInt64(request.attempt))
    appendVarint(UInt64(request.entries.count))
    var index = request.previous.index
    for entry in request.entries {
      invariant(entry.index == index.next, "entry \(entry.index) follows \(index)")
      index = entry.index
      append(entry.kind.rawValue)
      appendVarint(entry.term.rawValue)
      append(counted: entry.payload)
    }
  }
}

extension ByteReader {
  mutating func readMessage(
    from: MemberID, _ instance: MemberInstance, to: MemberID
  ) throws(DecodingError) -> Message {
    guard let tag = ContentTag(rawValue: try readByte()) else { throw .malformed }
    let term = Term(try readVarint())
    return Message(
      from: from, to: to, term: term, content: try readContent(tag, term), instance: instance)
  }

  private mutating func readContent(
    _ tag: ContentTag, _ term: Term
  ) throws(DecodingError) -> Message.Content {
    switch tag {
    case .voteRequest:
      let last = try readEntryID()
      let (flags, committed) = try readFlags()
      return .voteRequest(
        VoteRequest(
          last: last, isPreVote: flags & 1 != 0, isTransfer: flags & 2 != 0,
          committed: committed))
    case .voteResponse:
      let (flags, committed) = try readFlags()
      return .voteResponse(
        VoteResponse(isGranted: flags & 1 != 0, isPreVote: flags & 2 != 0, committed: committed))
    case .append: return .append(try readAppend(term))
    case .accepted: return .appendResponse(.accepted(try readIndex()))
    case .rejected:
      return .appendResponse(
        .rejected(previous: try readIndex(), hint: try readEntryID(), attempt: try readAttempt()))
    case .heartbeat:
      return .heartbeat(
        commit: try readIndex(), round: try readRound(), acknowledged: try readEntryID())
    case .heartbeatResponse: return .heartbeatResponse(round: try readRound())
    case .readRequest:
      return .readRequest(ReadContext(rawValue: try readVarint()), confirms: false)
    case .confirmingReadRequest:
      return .readRequest(ReadContext(rawValue: try readVarint()), confirms: true)
    case .readResponse:
      return .readResponse(ReadContext(rawValue: try readVarint()), index: try readIndex())
    case .campaignNow: return .campaignNow
    case .deposed: return .deposed
    case .lostState: return .lostState(try readInstance())
    case .demoted: return .demoted(try readInstance(), at: try readIndex())
    case .admitted: return .admitted(try readInstance())
    case .bootstrap:
      let flag = try readByte()
      guard flag < 2 else { throw .malformed }
      return .bootstrap(isNormal: flag == 1)
    case .hasBegun: return .hasBegun
    case .superseded: return .superseded(try readInstance(), at: try readIndex())
    case .removalNotice: return .removalNotice(try readEntryID())
    case .removalNoticeAcknowledged: return .removalNoticeAcknowledged(try readIndex())
    case .contradicts: return .contradicts(try readIndex())
    }
  }

  private mutating func readAppend(_ term: Term) throws(DecodingError) -> AppendRequest {
    let previous = try readEntryID()
    let commit = try readIndex()
    let attempt = try readAttempt()
    let count = try readVarint()
    // An entry takes at least three bytes. The check keeps a forged count from causing a large allocation.
    guard count <= UInt64(remaining / 3) else { throw .truncated }
    var entries: [LogEntry] = []
    entries.reserveCapacity(Int(count))
    var last = previous
    for _ in 0..<count {
      guard let kind = LogEntry.Kind(rawValue: try readByte()) else { throw .malformed }
      let entryTerm = Term(try readVarint())
      // Terms never decrease within a log, and no entry has a later term than its leader.
      guard entryTerm >= last.term, entryTerm <= term else { throw .malformed }
      last = EntryID(index: last.index.next, term: entryTerm)
      entries.append(
        LogEntry(index: last.index, term: entryTerm, kind: kind, payload: try readCounted()))
    }
    return AppendRequest(previous: previous, entries: entries, commit: commit, attempt: attempt)
  }

  mutating func readEntryID() throws(DecodingError) -> EntryID {
    EntryID(index: try readIndex(), term: Term(try readVarint()))
  }

  /// Reads a log index. Unrealistically large values are rejected, so that arithmetic on indexes cannot overflow.
  private mutating func readIndex() throws(DecodingError) -> LogIndex {
    let number = try readVarint()
    guard number < 1 << 62 else { throw .malformed }
    return LogIndex(number)
  }

  private mutating func readInstance() throws(DecodingError) -> MemberInstance {
    MemberInstance(rawValue: try readVarint())
  }

  private mutating func readRound() throws(DecodingError) -> HeartbeatRound {
    HeartbeatRound(rawValue: try readVarint())
  }

  private mutating func readAttempt() throws(DecodingError) -> UInt32 {
    guard let attempt = UInt32(exactly: try readVarint()) else { throw .malformed }
    return attempt
  }

  private mutating func readFlags() throws(DecodingError) -> (UInt8, committed: EntryID) {
    let flags = try readByte()
    guard flags & ~(3 | committedFlag) == 0 else { throw .malformed }
    return (flags, flags & committedFlag != 0 ? try readEntryID() : .zero)
  }
}
