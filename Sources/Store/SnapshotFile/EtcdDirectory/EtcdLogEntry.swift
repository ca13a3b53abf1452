public import KeelsonPrimitives

/// An entry of etcd's Raft log.
public struct EtcdLogEntry: Hashable, Sendable {
  /// The entry type, with etcd's raw values.
  public enum Kind: UInt64, Sendable {
    /// An `etcdserverpb.InternalRaftRequest`; empty for a new leader's no-op entry.
    case request = 0
    /// A `raftpb.ConfChange`.
    case membership = 1
    /// A `raftpb.ConfChangeV2`.
    case jointMembership = 2
  }

  public var index: LogIndex
  public var term: Term
  public var kind: Kind
  /// The encoded request or change of membership.
  public var data: Bytes

  public init(index: LogIndex, term: Term, kind: Kind, data: Bytes) {
    self.index = index
    self.term = term
    self.kind = kind
    self.data = data
  }

  /// Parses a `raftpb.Entry`; nil if it is invalid.
  init?(encoded: Bytes) {
    var fields = MessageFields(encoded)
    self.init(index: .zero, term: .zero, kind: .request, data: [])
    do throws(DecodingError) {
      while let (field, content) = try fields.next() {
        switch (field, content) {
        case (1, .number(let number)):
          guard let kind = Kind(rawValue: number) else { return nil }
          self.kind = kind
        case (2, .number(let term)): self.term = Term(term)
        case (3, .number(let index)): self.index = LogIndex(index)
        case (4, .bytes(let range)): data = Bytes(encoded[range])
        default: break
        }
      }
    } catch {
      return nil
    }
    if index == .zero { return nil }
  }
}

/// The set of voters, updated by the membership changes in a log.
struct EtcdVoters: Hashable {
  private(set) var voters: Set<MemberID>

  init(_ voters: [MemberID]) { self.voters = Set(voters) }

  /// Parses a `raftpb.ConfState`; nil if it is invalid.
  init?(confState bytes: Bytes, in range: Range<Int>) {
    voters = []
    var fields = MessageFields(bytes, in: range)
    do throws(DecodingError) {
      while let (field, content) = try fields.next() {
        if case (1, .number(let id)) = (field, content) { voters.insert(MemberID(id)) }
        // Accept packed repeated fields too, which newer etcd versions may write.
        if case (1, .bytes(let range)) = (field, content) {
          var reader = ByteReader(bytes, in: range)
          while !reader.isAtEnd { voters.insert(MemberID(try reader.readVarint())) }
        }
      }
    } catch {
      return nil
    }
  }

  /// Applies a membership change. Returns false if the entry cannot be decoded.
  mutating func follow(_ entry: EtcdLogEntry) -> Bool {
    let numbers: (kind: UInt64, member: UInt64) = entry.kind == .membership ? (2, 3) : (1, 2)
    var fields = MessageFields(entry.data)
    var (kind, member): (UInt64, UInt64) = (0, 0)
    do throws(DecodingError) {
      while let (field, content) = try fields.next() {
        switch (entry.kind, content) {
        case (.membership, .number(let number)):
          if field == numbers.kind { kind = number }
          if field == numbers.member { member = number }
        case (.jointMembership, .bytes(let range)) where field == 2:
          var change = MessageFields(entry.data, in: range)
          (kind, member) = (0, 0)
          while let (field, content) = try change.next() {
            guard case .number(let number) = content else { continue }
            if field == numbers.kind { kind = number }
            if field == numbers.member { member = number }
          }
          take(kind, MemberID(member))
        default: break
        }
      }
    } catch {
      return false
    }
    if entry.kind == .membership { take(kind, MemberID(member)) }
    return true
  }

  private mutating func take(_ kind: UInt64, _ member: MemberID) {
    // etcd neutralizes an invalid change by setting its member ID to 0.
    if member.rawValue == 0 { return }
    switch kind {
    case 0: voters.insert(member)
    case 1, 3: voters.remove(member)
    default: break
    }
  }
}
