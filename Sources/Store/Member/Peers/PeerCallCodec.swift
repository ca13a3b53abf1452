internal import KeelsonMVCC
internal import KeelsonPrimitives
internal import KeelsonReplicaCore

/// Encodes the calls between members, other than Raft messages. The caller reports an unknown error code as
/// `connectionLost`.
enum PeerCallCodec {
  // MARK: Proposals

  /// Encodes a batch of forwarded proposals, whose payloads already identify the forwarding member.
  /// - Parameter term: present in a call of `proposeInTerm`.
  static func encode(_ payloads: some Collection<Bytes>, term: Term? = nil) -> Bytes {
    var writer = ByteWriter(capacity: payloads.reduce(20) { $0 + $1.count + 10 })
    if let term { writer.appendVarint(term.rawValue) }
    writer.appendVarint(UInt64(payloads.count))
    for payload in payloads {
      writer.appendVarint(UInt64(payload.count))
      writer.append(payload)
    }
    return writer.bytes
  }

  /// Decodes a call of `proposeInTerm`.
  static func decodeProposals(
    _ bytes: Bytes
  ) throws(DecodingError) -> (term: Term, payloads: [Bytes]) {
    var reader = ByteReader(bytes)
    let term = Term(try reader.readVarint())
    return (term, try payloads(&reader))
  }

  static func decodePayloads(_ bytes: Bytes) throws(DecodingError) -> [Bytes] {
    var reader = ByteReader(bytes)
    return try payloads(&reader)
  }

  private static func payloads(_ reader: inout ByteReader) throws(DecodingError) -> [Bytes] {
    let count = Int(clamping: try reader.readVarint())
    guard count <= reader.remaining else { throw .truncated }
    var payloads: [Bytes] = []
    payloads.reserveCapacity(count)
    for _ in 0..<count {
      payloads.append(try reader.readBytes(Int(clamping: try reader.readVarint())))
    }
    guard reader.isAtEnd else { throw .malformed }
    return payloads
  }

  /// Encodes the index and the error of each rejected proposal of a call.
  static func encode(refusals: [(index: Int, error: ProposalError)]) -> Bytes {
    var writer = ByteWriter(capacity: refusals.count * 4 + 4)
    writer.appendVarint(UInt64(refusals.count))
    for (index, error) in refusals {
      writer.appendVarint(UInt64(index))
      writer.append(code(error))
    }
    // The causes of `noSpace` follow the list.
    for (position, refusal) in refusals.enumerated() {
      guard let (kind, text) = cause(of: refusal.error) else { continue }
      writer.appendVarint(UInt64(position))
      writer.append(kind)
      writer.appendVarint(UInt64(text.utf8.count))
      writer.append(Bytes(text.utf8))
    }
    return writer.bytes
  }

  private static func cause(of error: ProposalError) -> (kind: UInt8, text: String)? {
    switch error {
    case .overBudget(let text): (1, text)
    case .overShare(let text): (2, text)
    case .throttled(let text): (3, text)
    default: nil
    }
  }

  static func decodeRefusals(
    _ bytes: Bytes
  ) throws(DecodingError) -> [(index: Int, error: ProposalError)] {
    var reader = ByteReader(bytes)
    let count = Int(clamping: try reader.readVarint())
    guard count <= reader.remaining else { throw .truncated }
    var refusals: [(index: Int, error: ProposalError)] = []
    for _ in 0..<count {
      refusals.append((Int(clamping: try reader.readVarint()), error(try reader.readByte())))
    }
    while !reader.isAtEnd {
      let (position, kind) = (Int(clamping: try reader.readVarint()), try reader.readByte())
      let bytes = try reader.readBytes(Int(clamping: try reader.readVarint()))
      guard position < count else { throw .malformed }
      let text = String(decoding: bytes, as: UTF8.self)
      refusals[position].error =
        switch kind {
        case 1: .overBudget(text)
        case 3: .throttled(text)
        default: .overShare(text)
        }
    }
    return refusals
  }

  // MARK: Integer results

  static func encode(_ result: Result<[Int64], ProposalError>) -> Bytes {
    var writer = ByteWriter(capacity: 32)
    switch result {
    case .failure(let error): writer.append(code(error))
    case .success(let numbers):
      writer.append(0 as UInt8)
      for number in numbers { writer.appendVarint(UInt64(bitPattern: number)) }
    }
    return writer.bytes
  }

  static func decodeResult(_ bytes: Bytes) throws(DecodingError) -> Result<[Int64], ProposalError> {
    var reader = ByteReader(bytes)
    let code = try reader.readByte()
    if code != 0 { return .failure(error(code)) }
    return .success(try numbers(&reader))
  }

  static func encode(_ numbers: [Int64]) -> Bytes {
    var writer = ByteWriter(capacity: numbers.count * 10)
    for number in numbers { writer.appendVarint(UInt64(bitPattern: number)) }
    return writer.bytes
  }

  static func decodeNumbers(_ bytes: Bytes) throws(DecodingError) -> [Int64] {
    var reader = ByteReader(bytes)
    return try numbers(&reader)
  }

  private static func numbers(_ reader: inout ByteReader) throws(DecodingError) -> [Int64] {
    var numbers: [Int64] = []
    while !reader.isAtEnd { numbers.append(Int64(bitPattern: try reader.readVarint())) }
    return numbers
  }

  // MARK: Errors

  /// The wire code of each error. Errors from applying a command are never sent.
  private static let codes: [(code: UInt8, error: ProposalError)] = [
    (1, .stopped), (2, .noLeader), (3, .tooManyRequests), (4, .requestTooLarge), (5, .noSpace),
    (6, .corrupt), (7, .timeout), (8, .leaderChanged), (9, .store(.leaseNotFound)),
    (10, .notLeader), (11, .badTransferee), (12, .memberNotFound), (13, .notLearner),
    (14, .learnerNotReady), (15, .notEnoughStarted), (16, .unhealthy), (17, .store(.compacted)),
    (18, .store(.futureRevision)), (19, .peerURLExists), (20, .tooManyLearners),
  ]
  private static let unknown: UInt8 = 255

  private static func code(_ error: ProposalError) -> UInt8 {
    let known = cause(of: error) == nil ? error : .noSpace
    return codes.first { $0.error == known }?.code ?? unknown
  }

  /// Decodes an error code. `stopped` becomes `noLeader`: the request had no effect, and can be retried with the next
  /// leader.
  private static func error(_ code: UInt8) -> ProposalError {
    let error = codes.first { $0.code == code }?.error ?? .connectionLost
    return error == .stopped ? .noLeader : error
  }

  /// Returns whether the leader rejected a proposal before appending it, or cannot determine its result. In all other
  /// cases the follower gets the result by applying the entry.
  static func isRefusal(_ error: ProposalError) -> Bool {
    switch error {
    case .stopped, .noLeader, .tooManyRequests, .requestTooLarge, .noSpace, .corrupt, .timeout,
      .leaderChanged, .peerURLExists, .tooManyLearners, .overBudget, .overShare, .throttled:
      true
    default: false
    }
  }
}
