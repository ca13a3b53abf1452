internal import KeelsonEnvironment
internal import KeelsonIdentity
internal import KeelsonLinuxEnvironment
public import KeelsonMember
package import KeelsonPrimitives
public import KeelsonSnapshotFile

extension RestoreSource {
  /// Reads an etcd data directory: the database, followed by the rest of the log.
  ///
  /// - Throws: `SnapshotError` now, and `MemberError.damaged` later for an entry that cannot be read.
  public init(_ directory: EtcdDirectory) throws {
    try self.init(directory.reader)
    if let voters = try? directory.membership().voters, voters.map(\.id) == [directory.member] {
      soleMember = voters.first
    }
    replayRequests { body in try directory.forEachPair(of: .requests, from: [], body) }
  }

  /// Sets the commands after the records from the pairs of `EtcdDirectory.Part.requests`.
  package mutating func replayRequests(
    _ forEachRequest: @escaping (_ body: (Bytes, Bytes) throws -> Bool) throws -> Void
  ) {
    replay = { body in
      try forEachRequest { key, data in
        guard let request = try? InternalRequest(decoding: data) else {
          let index = key.reduce(0 as UInt64) { $0 << 8 | UInt64($1) }
          throw SnapshotError.corrupt(
            detail: "entry \(index) of the log holds no request that etcd 3.4 to 3.7 writes")
        }
        if let command = request.command { try body(command, request.author) }
        return true
      }
    }
  }
}

extension InternalRequest {
  /// Decodes the data of a log entry, and hashes a plain password with a random salt.
  package init(decoding data: Bytes) throws(DecodingError) {
    try self.init(decoding: data, hash: Self.hash)
  }

  private static func hash(_ password: Bytes) throws(DecodingError) -> Bytes {
    guard PasswordHash.accepts(password) else { throw .malformed }
    let entropy = LinuxEntropy()
    var random = ByteWriter(capacity: 16)
    random.appendBigEndian(entropy.next())
    random.appendBigEndian(entropy.next())
    return PasswordHash.make(password, cost: PasswordHash.standardCost, random: random.bytes)
  }
}
