import KeelsonHTTPTransport
import KeelsonMember
import KeelsonPrimitives
import KeelsonRaft
import KeelsonReplicaCore
import Testing

@testable import KeelsonPeerTransport

@Suite("The peer protocol's encoding")
struct CodecTests {
  static let from = MemberID(0x1234)
  static let to = MemberID(.max)

  static func message(_ term: UInt64, _ content: Message.Content) -> Message {
    Message(from: from, to: to, term: Term(term), content: content)
  }

  static func entryID(_ index: UInt64, _ term: UInt64) -> EntryID {
    EntryID(index: LogIndex(index), term: Term(term))
  }

  static var messages: [Message] {
    let entries = (0..<3).map { place in
      LogEntry(
        index: LogIndex(42 + UInt64(place)), term: Term(7),
        kind: [.empty, .command, .membership][place],
        payload: Bytes(repeating: UInt8(place), count: place * 300))
    }
    return [
      message(
        9, .voteRequest(VoteRequest(last: entryID(41, 7), isPreVote: true, isTransfer: true))),
      message(9, .voteRequest(VoteRequest(last: .zero))),
      message(9, .voteRequest(VoteRequest(last: entryID(41, 7), committed: entryID(40, 6)))),
      message(9, .voteResponse(VoteResponse(isGranted: true))),
      message(9, .voteResponse(VoteResponse(isGranted: false, committed: entryID(1 << 40, 9)))),
      message(9, .voteResponse(VoteResponse(isGranted: false, isPreVote: true))),
      message(
        9,
        .append(
          AppendRequest(
            previous: entryID(41, 7), entries: entries, commit: LogIndex(40), attempt: 3))),
      message(9, .append(AppendRequest(previous: .zero, entries: [], commit: .zero))),
      message(9, .appendResponse(.accepted(LogIndex(1 << 40)))),
      message(
        9,
        .appendResponse(.rejected(previous: LogIndex(8), hint: entryID(5, 2), attempt: .max))),
      message(
        9,
        .heartbeat(
          commit: LogIndex(12), round: HeartbeatRound(rawValue: 4), acknowledged: entryID(13, 4))),
      message(9, .heartbeatResponse(round: HeartbeatRound(rawValue: .max))),
      message(9, .readRequest(ReadContext(rawValue: .max), confirms: true)),
      message(9, .readRequest(ReadContext(rawValue: 0), confirms: false)),
      message(9, .readResponse(ReadContext(rawValue: 1), index: LogIndex(77))),
      message(.max, .campaignNow), message(0, .deposed),
      message(3, .lostState(MemberInstance(rawValue: 5))),
      message(3, .demoted(MemberInstance(rawValue: .max), at: LogIndex(9))),
      message(3, .admitted(MemberInstance(rawValue: 1 << 40))), message(1, .hasBegun),
      message(1, .bootstrap(isNormal: true)), message(1, .bootstrap(isNormal: false)),
      message(3, .superseded(MemberInstance(rawValue: 5), at: LogIndex(300))),
      message(3, .removalNotice(entryID(41, 2))),
      message(3, .removalNoticeAcknowledged(LogIndex(41))), message(3, .contradicts(LogIndex(7))),
    ]
  }

  @Test("every item round-trips, all in one frame")
  func roundTrip() throws {
    let items =
      Self.messages.map { PeerItem.message($0) } + [
        .request(number: 5, .proposeInTerm, [1, 2, 3]),
        .request(number: .max, PeerMethod(rawValue: 0), []),
        .reply(number: 5, .success([4])),
        .reply(number: 6, .failure(PeerRefusal(.notLeader, "not the leader: ü"))),
      ]
    let frame = PeerFrame.encode(items)
    #expect(try PeerFrame.decode(frame, from: Self.from, to: Self.to) == items)
  }

  @Test("a stream's messages are attributed to the instance in its header")
  func instances() throws {
    let instance = MemberInstance(rawValue: 0xAB)
    let identity = StreamIdentity(
      cluster: ClusterID(7), from: Self.from, to: Self.to, protocolNumber: 4, instance: instance)
    #expect(StreamIdentity(identity.text) == identity)
    let frame = PeerFrame.encode([.message(Self.message(1, .deposed))])
    guard
      case .message(let message)? = try PeerFrame.decode(
        frame, from: Self.from, instance, to: Self.to
      ).first
    else { throw DecodingError.malformed }
    #expect(message.instance == instance)
  }

  @Test("a snapshot message is not sent in a frame")
  func snapshotStays() throws {
    let entryID = SnapshotMetadata(last: .zero, configuration: .unknown)
    let frame = PeerFrame.encode([.message(Self.message(1, .snapshot(entryID)))])
    #expect(try PeerFrame.decode(frame, from: Self.from, to: Self.to).isEmpty)
  }

  @Test("a truncated frame is an error at every offset")
  func truncation() {
    for message in Self.messages {
      let frame = PeerFrame.encode([.message(message)])
      for end in 2..<frame.count {
        #expect(throws: DecodingError.self) {
          try PeerFrame.decode(Bytes(frame[..<end]), from: Self.from, to: Self.to)
        }
      }
    }
  }

  @Test("a frame of a later format, of an unknown kind or with a wrong count is rejected")
  func hostile() {
    for bytes: Bytes in [
      [], [2], [1, 9], [1, 1, 99, 0], [1, 1, 3, 9, 0, 0, 0, 0, 0xFF, 0xFF, 0xFF, 0xFF, 0x0F],
      [1, 2, 1, 1, 0xFF, 0xFF, 0xFF, 0xFF, 0x0F],
    ] {
      #expect(throws: DecodingError.self) {
        try PeerFrame.decode(bytes, from: Self.from, to: Self.to)
      }
    }
  }

  @Test("entries with decreasing terms, or a later term than the leader's, are rejected")
  func impossibleTerms() {
    for terms: [UInt64] in [[6], [8, 7], [10]] {
      let entries = terms.enumerated().map {
        LogEntry(index: LogIndex(42 + UInt64($0)), term: Term($1), kind: .command, payload: [])
      }
      let append = AppendRequest(previous: Self.entryID(41, 7), entries: entries, commit: .zero)
      let frame = PeerFrame.encode([.message(Self.message(9, .append(append)))])
      #expect(throws: DecodingError.self) {
        try PeerFrame.decode(frame, from: Self.from, to: Self.to)
      }
    }
  }

  @Test("an index that no log reaches is refused")
  func farIndex() {
    let frame = PeerFrame.encode([
      .message(Self.message(1, .appendResponse(.accepted(LogIndex(.max)))))
    ])
    #expect(throws: DecodingError.self) {
      try PeerFrame.decode(frame, from: Self.from, to: Self.to)
    }
  }

  @Test("handshakes and their responses round-trip")
  func greetings() throws {
    var hello = PeerHello(
      cluster: ClusterID(5), from: Self.from, to: Self.to, protocols: 1...4, version: "1.2.3")
    hello.introduction = PeerIntroduction(
      member: Self.from, instance: MemberInstance(rawValue: .max),
      timeline: TimelineID(rawValue: 0),
      peerURLs: ["http://a:1", "https://b:2"], recordedInstances: [MemberInstance(rawValue: 3)])
    #expect(try PeerHello.decode(hello.encoded() + [1, 2, 3]) == hello)
    let welcome = PeerWelcome(protocolNumber: 3, version: "x")
    #expect(try PeerWelcome.decode(PeerWelcome.encode(.success(welcome))) == .success(welcome))
    #expect(
      try PeerWelcome.decode(PeerWelcome.encode(.failure(.removed))) == .failure(.removed))
    let identity = StreamIdentity(
      cluster: ClusterID(.max), from: Self.from, to: Self.to, protocolNumber: 1)
    #expect(StreamIdentity(identity.text) == identity)
    #expect(StreamIdentity("1 2 3") == nil)
    #expect(StreamIdentity("1 2 x 1") == nil)
  }

  @Test("snapshot chunks round-trip; a duplicate member is rejected")
  func states() throws {
    let configuration = Configuration(voters: [MemberID(1), MemberID(2)], learners: [MemberID(3)])
    let chunk = RaftSnapshotChunk(number: 4, isLast: true, content: [1, 2, 3])
    for request in [
      SnapshotRequest.begin(
        transfer: 9,
        metadata: SnapshotMetadata(last: Self.entryID(4, 2), configuration: configuration)),
      .chunk(chunk), .abandon,
    ] {
      #expect(try SnapshotRequest.decode(request.encoded()) == request)
    }
    #expect(throws: DecodingError.self) { try SnapshotRequest.decode([1, 1, 9, 4, 2, 2, 7, 7, 0]) }
    for response in [SnapshotResponse.expects(7), .complete, .refused(.removed)] {
      #expect(try SnapshotResponse.decode(response.encoded()) == response)
    }
  }

  @Test("member addresses round-trip")
  func urls() {
    #expect(PeerURL("http://127.0.0.1:2380")?.endpoint == .tcp(host: "127.0.0.1", port: 2380))
    #expect(PeerURL("https://[::1]:2380/")?.endpoint == .tcp(host: "::1", port: 2380))
    #expect(PeerURL("https://m0.svc:2380")?.isSecure == true)
    #expect(PeerURL("unix:///run/m0")?.endpoint == .unix(path: "/run/m0"))
    #expect(PeerURL("unixs://m0:1")?.clientTLS(nil)?.serverName == "localhost")
    for text in ["m0:2380", "http://m0", "http://:2380", "http://m0:0", "unix://"] {
      #expect(PeerURL(text) == nil)
    }
  }
}
