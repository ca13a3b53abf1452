package import KeelsonPrimitives
public import KeelsonReplicaCore

extension Member {
  /// Returns the disk space of compacted history to the file system, while the member serves. If the disk is nearly
  /// full, it also deletes the log's spare files.
  ///
  /// `completion` gets the number of bytes that were freed, on any thread. Calls that arrive during a defragmentation
  /// share the next one, which also covers the compactions that precede them.
  public func defragment(completion: @escaping @Sendable (Result<Int64, ProposalError>) -> Void) {
    shared.engineWork.requestDefragmentation(completion)
  }
}

/// The protobuf field that Keelson adds to etcd's `DefragmentResponse`. Other clients skip it as an unknown field.
package enum FreedBytesField {
  /// A varint, with a field number that is far from those that etcd may add.
  private static let tag: UInt64 = 1_000 << 3

  package static func encoded(_ freedBytes: Int64) -> Bytes {
    var writer = ByteWriter()
    writer.appendVarint(tag)
    writer.appendVarint(UInt64(freedBytes))
    return writer.bytes
  }

  /// Reads the field from a response without its header. Returns nil for that of etcd.
  package static func read(from fields: Bytes) -> Int64? {
    var reader = ByteReader(fields)
    guard (try? reader.readVarint()) == tag, let number = try? reader.readVarint() else {
      return nil
    }
    return Int64(exactly: number)
  }
}
