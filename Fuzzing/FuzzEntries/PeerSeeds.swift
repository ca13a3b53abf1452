internal import KeelsonMember
internal import KeelsonPeerTransport
internal import KeelsonPrimitives
internal import KeelsonRaft
internal import KeelsonReplicaCore

/// Peer protocol messages: frames, and snapshot chunks.
enum PeerSeeds {
  static let frames: [Bytes] = [
    PeerFrame.encode(contents.map { .message(message($0)) }),
    PeerFrame.encode([
      .request(number: 1, .proposeInTerm, [1, 2, 3]), .reply(number: 2, .success([4])),
    ]),
  ]

  static let states: [Bytes] = [
    SnapshotRequest.begin(
      transfer: 5,
      metadata: SnapshotMetadata(
        last: entryID, configuration: Configuration(voters: [from, to], learners: [MemberID(9)]))),
    .chunk(RaftSnapshotChunk(number: 3, isLast: true, content: [0, 1, 2, 3])), .abandon,
  ].map { $0.encoded() }

  static let from = MemberID(3)
  static let to = MemberID(.max)
  private static let entryID = EntryID(index: LogIndex(300), term: Term(7))

  private static var contents: [Message.Content] {
    let entries = (1...3).map {
      LogEntry(
        index: LogIndex(300 + UInt64($0)), term: Term(8), kind: .command,
        payload: Bytes(repeating: 5, count: $0 * 50))
    }
    return [
      .voteRequest(VoteRequest(last: entryID, isPreVote: true, committed: entryID)),
      .voteResponse(VoteResponse(isGranted: true)),
      .append(AppendRequest(previous: entryID, entries: entries, commit: LogIndex(299))),
      .appendResponse(.accepted(LogIndex(300))),
      .appendResponse(.rejected(previous: LogIndex(8), hint: entryID, attempt: 2)),
      .heartbeat(commit: LogIndex(300), round: HeartbeatRound(rawValue: 4), acknowledged: entryID),
      .readResponse(ReadContext(rawValue: .max), index: LogIndex(300)), .campaignNow, .deposed,
    ]
  }

  private static func message(_ content: Message.Content) -> Message {
    Message(from: from, to: to, term: Term(9), content: content)
  }

  /// An accepted frame must round-trip through its encoding.
  static func runFrame(_ bytes: Bytes) {
    guard let items = try? PeerFrame.decode(bytes, from: from, to: to) else { return }
    let again = try? PeerFrame.decode(PeerFrame.encode(items), from: from, to: to)
    invariant(again == items, "items do not survive their encoding: \(items)")
  }

  static func runState(_ bytes: Bytes) {
    guard let request = try? SnapshotRequest.decode(bytes) else { return }
    let again = try? SnapshotRequest.decode(request.encoded())
    invariant(again == request, "a part of a state does not survive its encoding: \(request)")
  }
}
