internal import KeelsonPrimitives

/// How a write of any offset and length is split into aligned direct-I/O writes, called pieces.
public struct DirectIOLayout: Hashable, Sendable {
  /// The alignment of a direct write's offset, length and memory; a power of two.
  public let blockBytes: Int
  /// The length of the longest direct write; a multiple of `blockBytes`, and at least two blocks.
  public let pieceBytes: Int
  #if DEBUG || PLANTED_BUGS
    /// A deliberate bug for tests: direct writes end in the middle of a block, so each one zeroes the start of the
    /// next.
    package var splitsInsideBlocks = false
  #endif

  public init(blockBytes: Int = FileAccess.directBlockBytes, pieceBytes: Int = 1 << 20) {
    invariant(blockBytes.nonzeroBitCount == 1, "blocks of \(blockBytes) bytes")
    invariant(
      pieceBytes.isMultiple(of: blockBytes) && pieceBytes > blockBytes,
      "pieces of \(pieceBytes) bytes, with blocks of \(blockBytes)")
    self.blockBytes = blockBytes
    self.pieceBytes = pieceBytes
  }

  /// Returns whether a file of this size supports direct writes. A partial last block would make the file grow.
  package func fits(fileBytes: Int64) -> Bool {
    fileBytes > 0 && fileBytes.isMultiple(of: Int64(blockBytes))
  }

  /// Returns how many of the `remaining` bytes at `offset` go into the next direct write.
  ///
  /// Only the last write may end inside a block, because the rest of that block is zeroed. So rewriting existing data
  /// never changes it, even if the process is killed between writes.
  func pieceLength(at offset: Int64, remaining: Int) -> Int {
    #if DEBUG || PLANTED_BUGS
      if splitsInsideBlocks { return min(remaining, pieceBytes - blockBytes) }
    #endif
    return min(remaining, pieceBytes - Int(offset % Int64(blockBytes)))
  }
}
