internal import Glibc
internal import KeelsonPrimitives

/// Splits a YAML stream into documents at its `---` and `...` lines.
///
/// YAML allows neither line inside a document, not even in a multi-line string, so splitting needs no parser. It
/// confines a syntax error to one document, and lets documents be skipped without parsing. Memory use is bounded by the
/// lookahead buffer, whatever the document's size.
final class DocumentSplitter {
  /// The size in bytes of one read, and of the lookahead into a document.
  private static let windowBytes = 128 * 1024

  private let source: any DocumentSource
  private var buffer: Bytes = []
  /// The offset of the next byte to return.
  private var offset = 0
  /// All bytes before this offset are known to belong to the current document.
  private var scanned = 0
  /// Whether `scanned` is in the middle of a line.
  private var isInLine = false
  /// Whether the current document ends at `scanned`. It is also true before the first document.
  private var isAtEnd = true
  private var isSourceExhausted = false
  /// Whether the current document has had anything besides comments and directives.
  private var hasContent = false
  /// Whether the previous line was the end marker `...`.
  private var sawDots = false
  /// The number of lines before `scanned`.
  private var lines = 0
  /// The number of bytes that were returned or skipped.
  private(set) var bytesRead = 0
  /// The number of lines before the current document.
  private(set) var firstLine = 0
  /// The source's read error. Every later read fails with it too.
  private(set) var failure: SourceError?

  init(_ source: any DocumentSource, firstLine: Int = 0) {
    self.source = source
    lines = firstLine
  }

  /// Skips the rest of the current document and starts the next one. Returns false at the end of the input.
  func begin() throws(SourceError) -> Bool {
    while !isAtEnd || offset < scanned {
      bytesRead += scanned - offset
      offset = scanned
      guard !isAtEnd, try fill() else { break }
    }
    hasContent = false
    sawDots = false
    isAtEnd = false
    firstLine = lines
    inspect()
    while !isAtEnd, buffer.count - offset < Self.windowBytes, try fill() {}
    return offset < buffer.count
  }

  /// Copies the next bytes of the current document, and returns their count, which is 0 at the document's end.
  func read(into target: UnsafeMutableRawBufferPointer) throws(SourceError) -> Int {
    while offset == scanned {
      guard !isAtEnd, try fill() else { return 0 }
    }
    let count = min(target.count, scanned - offset)
    unsafe buffer.withUnsafeBytes {
      unsafe target.copyMemory(from: UnsafeRawBufferPointer(rebasing: $0[offset..<offset + count]))
    }
    offset += count
    bytesRead += count
    return count
  }

  /// The escape sequences that can hide a word from a plain search.
  private static let escapes: [StaticString] = ["\\x", "\\u", "\\U", "\\\n", "\\\r"]

  /// Returns whether the current document may contain one of the words. It is also true if the document exceeds the
  /// lookahead, or has escapes that could spell a word.
  func mayMention(_ words: [StaticString]) -> Bool {
    guard isAtEnd || (isSourceExhausted && scanned == buffer.count) else { return true }
    return unsafe buffer.withUnsafeBytes { bytes in
      let document = unsafe UnsafeRawBufferPointer(rebasing: bytes[offset..<scanned])
      return (words + Self.escapes).contains { unsafe Self.find($0, in: document) }
    }
  }

  private static func find(_ word: StaticString, in text: UnsafeRawBufferPointer) -> Bool {
    let count = word.utf8CodeUnitCount
    guard var offset = text.baseAddress, text.count >= count else { return false }
    let end = unsafe offset + (text.count - count + 1)
    while unsafe offset < end,
      let found = unsafe memchr(offset, Int32(word.utf8Start[0]), end - offset)
    {
      if unsafe memcmp(found, word.utf8Start, count) == 0 { return true }
      unsafe offset = UnsafeRawPointer(found) + 1
    }
    return false
  }

  /// Reads more input. Returns false at the end of the source.
  private func fill() throws(SourceError) -> Bool {
    if let failure { throw failure }
    guard !isSourceExhausted else { return false }
    if offset > 0 {
      buffer.removeFirst(offset)
      scanned -= offset
      offset = 0
    }
    do throws(SourceError) {
      let more = try source.read(upTo: Self.windowBytes)
      if more.isEmpty { isSourceExhausted = true } else { buffer += more }
    } catch {
      failure = error
      throw error
    }
    inspect()
    return true
  }

  /// Advances `scanned` over the bytes that certainly belong to the current document.
  private func inspect() {
    unsafe buffer.withUnsafeBytes { bytes in
      while !isAtEnd, scanned < bytes.count {
        if !isInLine {
          // The first four bytes of a line show whether it is a marker.
          guard isSourceExhausted || bytes.count - scanned >= 4 else { return }
          if unsafe endsHere(UnsafeRawBufferPointer(rebasing: bytes[scanned...])) {
            isAtEnd = true
            return
          }
          isInLine = true
        }
        guard let base = bytes.baseAddress,
          let newline = unsafe memchr(base + scanned, 0x0a, bytes.count - scanned)
        else {
          scanned = bytes.count
          return
        }
        scanned = unsafe UnsafeRawPointer(newline) - base + 1
        isInLine = false
        lines += 1
      }
    }
  }

  /// Returns whether this line belongs to the next document.
  private func endsHere(_ line: UnsafeRawBufferPointer) -> Bool {
    if sawDots { return true }
    func isMark(_ byte: UInt8) -> Bool {
      guard line.count >= 3, unsafe line[0] == byte, unsafe line[1] == byte, unsafe line[2] == byte
      else { return false }
      return unsafe line.count == 3 || [0x20, 0x09, 0x0d, 0x0a].contains(line[3])
    }
    if isMark(UInt8(ascii: "-")) {
      defer { hasContent = true }
      return hasContent
    }
    if isMark(UInt8(ascii: ".")) {
      sawDots = hasContent
    } else if !hasContent {
      // Directives and comments belong to the document that follows them.
      hasContent = unsafe ![
        UInt8(ascii: "%"), UInt8(ascii: "#"), UInt8(ascii: "\n"), UInt8(ascii: "\r"),
      ].contains(line[0])
    }
    return false
  }
}
