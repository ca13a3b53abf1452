internal import Synchronization

/// A file that is written with direct I/O in whole blocks, bypassing the page cache.
///
/// It suits files that are written once and rarely read: filling the page cache costs more than the write itself, and
/// evicts useful pages. Reads use the page cache, which the kernel keeps coherent. Writes may have any offset and
/// length: earlier bytes in the first block are preserved, and later bytes in the last block are zeroed. If the device
/// has larger blocks and rejects a direct write (EINVAL), that write and all later ones use the page cache.
///
/// It makes no system calls itself, so real and simulated disks run the same code.
///
/// `@unchecked`: the buffer and the variables are used only under the lock.
@safe
package final class DirectIOFile: File, @unchecked Sendable {
  /// EINVAL on Linux.
  private static let invalidArgument: Int32 = 22

  private let file: any File
  private let direct: any File
  private let layout: DirectIOLayout
  private let lock = Mutex<Void>(())
  /// An aligned buffer in which each direct write is assembled.
  private let buffer: UnsafeMutableRawBufferPointer
  /// The file size, which direct writes must not exceed.
  private var end: Int64
  /// The offset of the block whose current content is at the start of the buffer.
  private var bufferedBlock: Int64?
  private var isDirectRejected = false

  /// Wraps a buffered and a direct-I/O handle of one file, whose size must be a multiple of the block size.
  package init(_ file: any File, direct: any File, size: Int64, layout: DirectIOLayout) {
    self.file = file
    self.direct = direct
    self.layout = layout
    end = size
    unsafe buffer = .allocate(byteCount: layout.pieceBytes, alignment: layout.blockBytes)
  }

  deinit { unsafe buffer.deallocate() }

  package var path: String { file.path }

  package func read(
    into buffer: UnsafeMutableRawBufferPointer, at offset: Int64
  ) throws(FileError) -> Int { unsafe try file.read(into: buffer, at: offset) }

  package func write(_ bytes: UnsafeRawBufferPointer, at offset: Int64) throws(FileError) {
    try lock.withLock { _ throws(FileError) in
      // Use a buffered write to extend the file, because a whole-block write would pad it beyond the written data.
      if offset + Int64(bytes.count) > end {
        bufferedBlock = nil
        return unsafe try file.write(bytes, at: offset)
      }
      var done = 0
      while done < bytes.count {
        let position = offset + Int64(done)
        let count = layout.pieceLength(at: position, remaining: bytes.count - done)
        let piece = unsafe UnsafeRawBufferPointer(rebasing: bytes[done..<done + count])
        unsafe try writePiece(piece, at: position)
        done += count
      }
    }
  }

  package func preallocate(_ size: Int64) throws(FileError) { try file.preallocate(size) }

  package func truncate(to size: Int64) throws(FileError) {
    // Disable direct I/O: writes use the page cache until the file is reopened.
    lock.withLock { _ in end = 0 }
    try file.truncate(to: size)
  }

  package func size() throws(FileError) -> Int64 { try file.size() }

  package func synchronizeData() throws(FileError) { try file.synchronizeData() }

  /// Writes the blocks that the bytes at `offset` overlap, in one direct write.
  private func writePiece(_ piece: UnsafeRawBufferPointer, at offset: Int64) throws(FileError) {
    let blockBytes = layout.blockBytes
    let head = Int(offset % Int64(blockBytes))
    let first = offset - Int64(head)
    let isHeadBuffered = bufferedBlock == first
    bufferedBlock = nil
    let alignment = UInt(bitPattern: piece.baseAddress) | UInt(piece.count) | UInt(head)
    if alignment & UInt(blockBytes - 1) == 0 { return unsafe try writeBlocks(piece, at: offset) }

    if head > 0, !isHeadBuffered {
      let found = unsafe try file.read(into: part(0..<head), at: first)
      zero(found..<head)
    }
    let used = head + piece.count
    let padded = (used + blockBytes - 1) / blockBytes * blockBytes
    unsafe part(head..<used).copyMemory(from: piece)
    zero(used..<padded)
    unsafe try writeBlocks(UnsafeRawBufferPointer(part(0..<padded)), at: first)
    if used == padded { return }

    // Keep the last block in the buffer, because the next write usually continues in it.
    let last = padded - blockBytes
    if last > 0 { unsafe buffer.copyMemory(from: UnsafeRawBufferPointer(part(last..<padded))) }
    bufferedBlock = first + Int64(last)
  }

  private func writeBlocks(_ blocks: UnsafeRawBufferPointer, at offset: Int64) throws(FileError) {
    if !isDirectRejected {
      do { return unsafe try direct.write(blocks, at: offset) } catch {
        guard case .inputOutput(_, Self.invalidArgument) = error else { throw error }
        isDirectRejected = true
      }
    }
    unsafe try file.write(blocks, at: offset)
  }

  private func part(_ range: Range<Int>) -> UnsafeMutableRawBufferPointer {
    unsafe UnsafeMutableRawBufferPointer(rebasing: buffer[range])
  }

  private func zero(_ range: Range<Int>) {
    unsafe _ = part(range).initializeMemory(as: UInt8.self, repeating: 0)
  }
}
