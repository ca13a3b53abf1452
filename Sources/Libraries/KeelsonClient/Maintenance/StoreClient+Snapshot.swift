internal import Glibc
internal import KeelsonDescriptors
internal import KeelsonEtcdProtocol
public import KeelsonPrimitives

/// A chunk of a snapshot file.
public struct SnapshotChunk: Sendable, Hashable {
  /// The next bytes of the file.
  public var bytes: Bytes
  /// The number of database bytes after this chunk, excluding the trailing checksum.
  public var remainingBytes: UInt64
  /// The version of the storage format; empty from old servers.
  public var version: String
}

/// The progress of a snapshot download.
public struct SnapshotProgress: Sendable, Hashable {
  /// The number of bytes written so far.
  public var writtenBytes: UInt64
  /// The remaining bytes, as reported by the server.
  public var remainingBytes: UInt64
}

extension StoreClient {
  /// Streams a snapshot in chunks, in the format that `etcdutl snapshot restore` and `keelsonctl snapshot restore`
  /// accept.
  ///
  /// ```swift
  /// for try await chunk in client.snapshot() { upload(chunk.bytes) }
  /// ```
  public func snapshot(timeout: Timeout = .unlimited) -> MessageStream<SnapshotChunk> {
    MessageStream(
      client: self, path: Method.snapshot, timeout: timeout,
      request: Etcdserverpb_SnapshotRequest()
    ) { (response: Etcdserverpb_SnapshotResponse) in
      SnapshotChunk(
        bytes: Bytes(response.blob), remainingBytes: response.remainingBytes,
        version: response.version)
    }
  }

  /// Saves a snapshot to a file. It is written to a temporary `.part` file next to `path`, and renamed when it is
  /// complete and durable. Only the owner can read it, because it contains password hashes.
  ///
  /// - Parameters:
  ///   - path: the file to write.
  ///   - timeout: how long the call may take.
  ///   - progress: called after each chunk.
  /// - Returns: the version of the storage format; empty from old servers.
  /// - Throws: `file` if it cannot be written, `dataLoss` if the stream ended without the checksum.
  @discardableResult
  public func saveSnapshot(
    to path: String, timeout: Timeout = .unlimited,
    progress: (SnapshotProgress) -> Void = { _ in }
  ) async throws(KeelsonError) -> String {
    let file = try PartialFile<KeelsonError>(stem: path) { action, path in
      KeelsonError(.file, "cannot \(action) \(path): \(unsafe String(cString: strerror(errno)))")
    }
    var version = ""
    var written: UInt64 = 0
    var chunks = snapshot(timeout: timeout).makeAsyncIterator()
    while let chunk = try await chunks.next() {
      try file.write(chunk.bytes)
      written += UInt64(chunk.bytes.count)
      if !chunk.version.isEmpty { version = chunk.version }
      progress(SnapshotProgress(writtenBytes: written, remainingBytes: chunk.remainingBytes))
    }
    // The database size is a multiple of 512 bytes, and its 32-byte SHA-256 follows.
    guard written % 512 == 32 else {
      throw KeelsonError(.dataLoss, "sha256 checksum not found [bytes: \(written)]")
    }
    try file.finish()
    try file.publish(as: path.lastIndex(of: "/").map { String(path[$0...].dropFirst()) } ?? path)
    return version
  }
}
