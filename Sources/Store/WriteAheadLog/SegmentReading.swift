internal import KeelsonEnvironment
internal import KeelsonPrimitives

extension FileError {
  /// Whether the error means that the device or file system has lost data.
  var isLostContent: Bool {
    guard case .inputOutput(_, let number) = self else { return false }
    // Linux error numbers: EIO, ENODATA (unreadable sector), EBADMSG and EILSEQ (checksum failure in a lower layer),
    // and EUCLEAN (file system corruption).
    return [5, 61, 74, 84, 117].contains(number)
  }
}

extension File {
  /// Reads part of a segment. Unreadable data is reported as `damaged`, like corrupt data.
  func readSegment(_ count: Int, at offset: Int64) throws(LogError) -> Bytes {
    do {
      return try read(count, at: offset)
    } catch {
      // An error that does not recur is not data loss.
      guard error.isLostContent, let position = firstUnreadable(count, at: offset) else {
        throw .file(error)
      }
      throw .damaged(file: path, offset: position, reason: "the disk cannot read it: \(error)")
    }
  }

  /// Reads a segment without its trailing all-zero chunks. Allocating memory for them would take most of the time.
  func readWithoutZeroes(_ size: Int) throws(LogError) -> Bytes {
    var end = size
    while end > 0 {
      let start = (end - 1) / Self.partBytes * Self.partBytes
      let part = try readSegment(end - start, at: Int64(start))
      let isZero = unsafe part.withUnsafeBytes { unsafe SegmentScan.isZero($0) }
      if !isZero { return start == 0 ? part : try readSegment(end, at: 0) }
      end = start
    }
    return []
  }

  private static var partBytes: Int { 1 << 20 }

  /// Returns the offset of the first unreadable block.
  private func firstUnreadable(_ count: Int, at offset: Int64) -> Int64? {
    var position = offset
    let end = offset + Int64(count)
    // Start with large reads, because each attempt at a bad sector can take seconds.
    var step = 1 << 20
    while position < end {
      if let bytes = try? read(min(step, Int(end - position)), at: position) {
        if bytes.isEmpty { return nil }
        position += Int64(bytes.count)
      } else if step == FileAccess.directBlockBytes {
        return position
      } else {
        step /= 16
      }
    }
    return nil
  }
}
