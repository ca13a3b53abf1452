internal import Glibc
package import KeelsonPrimitives

/// The memory that work on an object takes at its peak. The factors are measured.
package enum MemoryEstimate {
  /// The size up to which a body or a stored object reserves nothing, so that small requests never
  /// wait.
  package static let smallBytes = 16_384
  /// The copies that a write makes of a large value: the body, its decoded and encoded forms, the
  /// command and the record.
  private static let copies = 6
  /// The memory of a decoded value or field name, in the copies that admission and field management
  /// make.
  private static let tokenBytes = 96
  /// The longest document whose object can be stored.
  private static let documentBytes = 2 * 1024 * 1024

  /// Estimates the write of a body. Small values take far more than their text, so it counts them.
  /// Cost: O(n).
  package static func write(body: Bytes, isProtobuf: Bool) -> Int {
    if isProtobuf { return write(stored: body.count, isCustom: false) }
    return copies * body.count + tokenBytes * tokens(in: body, body.indices)
  }

  /// Estimates the change of an object whose content is not known. Only a custom resource can be
  /// all small values.
  package static func write(stored bytes: Int, isCustom: Bool) -> Int {
    bytes * (isCustom ? 40 : 10)
  }

  /// Estimates a get: the value from disk, in clear text, and encoded.
  package static func read(stored bytes: Int) -> Int { 4 * bytes }

  /// Estimates the apply of some bytes of manifests, before their content is known.
  package static func apply(bytes: Int) -> Int { copies * bytes }

  /// Estimates the apply of files, which decodes one document at a time. Cost: O(n).
  package static func apply(files: [Bytes]) -> Int {
    var (bytes, densest) = (0, 0)
    for file in files {
      bytes += file.count
      for start in stride(from: 0, to: file.count, by: documentBytes) {
        densest = max(densest, tokens(in: file, start..<min(file.count, start + documentBytes)))
      }
    }
    return apply(bytes: bytes) + tokenBytes * densest
  }

  /// Estimates a key that a plan reads, and may write.
  package static func plan(stored bytes: Int) -> Int { 4_096 + 3 * bytes }

  /// Counts the characters of JSON or YAML that start a value.
  private static func tokens(in text: Bytes, _ range: Range<Int>) -> Int {
    text.count(of: tokenStarts, in: range)
  }

  private static let tokenStarts = Bytes(",:{[\n".utf8)
}

extension Bytes {
  /// `memchr` skips long strings many times faster than a loop over their bytes.
  fileprivate func count(of wanted: Bytes, in range: Range<Int>) -> Int {
    unsafe withUnsafeBytes { buffer in
      guard let base = buffer.baseAddress else { return 0 }
      var count = 0
      for byte in wanted {
        var offset = range.lowerBound
        while let found = unsafe memchr(base + offset, Int32(byte), range.upperBound - offset) {
          count += 1
          offset = unsafe UnsafeRawPointer(found) - base + 1
        }
      }
      return count
    }
  }
}
