internal import CKeelsonYAML
internal import Glibc
internal import KeelsonPrimitives

/// A libyaml parser event.
enum YAMLEvent {
  case documentStart
  case documentEnd
  case streamEnd
  case alias(ByteString)
  case scalar(YAMLScalar, anchor: ByteString?)
  case sequenceStart(anchor: ByteString?)
  case sequenceEnd
  case mappingStart(anchor: ByteString?)
  case mappingEnd
}

/// Runs libyaml's parser over one document. It holds only an input buffer and the current token in memory.
@safe
final class YAMLEventReader {
  private let parser: UnsafeMutablePointer<yaml_parser_t>
  private let feed: Feed
  /// The number of lines before the document.
  private let firstLine: Int
  private var isFinished = false

  /// Creates a parser that fails when the document's size reaches `documentBytesMax`.
  init(_ text: DocumentSplitter, documentBytesMax: Int) {
    unsafe parser = UnsafeMutablePointer<yaml_parser_t>.allocate(capacity: 1)
    feed = unsafe Feed(text, to: parser, documentBytesMax: documentBytesMax)
    firstLine = text.firstLine
    invariant(unsafe yaml_parser_initialize(parser) == 1, "libyaml has no memory for a parser")
    unsafe yaml_parser_set_encoding(parser, YAML_UTF8_ENCODING)
    unsafe yaml_parser_set_input(
      parser, fillBuffer, Unmanaged.passUnretained(feed).toOpaque())
  }

  deinit {
    unsafe yaml_parser_delete(parser)
    unsafe parser.deallocate()
  }

  /// Returns the next event and its start position.
  func next() throws(SyntaxError) -> (YAMLEvent, Position) {
    while true {
      if isFinished { return (.streamEnd, .start) }
      var event = unsafe yaml_event_t()
      guard unsafe yaml_parser_parse(parser, &event) == 1 else {
        isFinished = true
        throw failure()
      }
      defer { unsafe yaml_event_delete(&event) }
      let position = unsafe position(event.start_mark)
      switch unsafe event.type {
      case YAML_DOCUMENT_START_EVENT:
        feed.startDocument()
        return (.documentStart, position)
      case YAML_DOCUMENT_END_EVENT: return (.documentEnd, position)
      case YAML_STREAM_END_EVENT:
        isFinished = true
        return (.streamEnd, position)
      case YAML_ALIAS_EVENT:
        let name = unsafe Self.text(event.data.alias.anchor) ?? ""
        return (.alias(name), position)
      case YAML_SCALAR_EVENT:
        let anchor = unsafe Self.text(event.data.scalar.anchor)
        return (.scalar(unsafe Self.scalar(event), anchor: anchor), position)
      case YAML_SEQUENCE_START_EVENT:
        return (
          .sequenceStart(anchor: unsafe Self.text(event.data.sequence_start.anchor)), position
        )
      case YAML_SEQUENCE_END_EVENT: return (.sequenceEnd, position)
      case YAML_MAPPING_START_EVENT:
        return (.mappingStart(anchor: unsafe Self.text(event.data.mapping_start.anchor)), position)
      case YAML_MAPPING_END_EVENT: return (.mappingEnd, position)
      default: continue
      }
    }
  }

  private static func scalar(_ event: yaml_event_t) -> YAMLScalar {
    let data = unsafe event.data.scalar
    // libyaml has already rejected invalid UTF-8 and invalid Unicode escapes.
    let bytes = unsafe UnsafeBufferPointer(start: data.value, count: data.length)
    return YAMLScalar(
      text: unsafe ByteString(decoding: bytes), tag: unsafe Self.text(data.tag),
      isPlain: unsafe data.style == YAML_PLAIN_SCALAR_STYLE)
  }

  private static func text(_ pointer: UnsafeMutablePointer<yaml_char_t>?) -> ByteString? {
    unsafe pointer.map { unsafe ByteString(String(cString: $0)) }
  }

  private func position(_ mark: yaml_mark_t) -> Position {
    Position(line: firstLine + Int(mark.line) + 1, column: Int(mark.column) + 1)
  }

  /// Converts libyaml's error state into a `SyntaxError`.
  private func failure() -> SyntaxError {
    let state = unsafe parser.pointee
    let problem = unsafe state.problem.map { unsafe String(cString: $0) } ?? "out of memory"
    let mark = unsafe position(state.problem_mark)
    switch unsafe state.error {
    case YAML_READER_ERROR:
      // Reader errors have no problem mark, so use the end of the last token.
      let here = unsafe position(state.mark)
      if let failure = feed.failure { return SyntaxError(here, failure) }
      let byte = unsafe state.problem_value
      return SyntaxError(
        here,
        problem == "control characters are not allowed"
          ? "the control character \(byte) is not allowed"
          : "the text is not UTF-8: \(problem), byte \(unsafe state.problem_offset)")
    case YAML_SCANNER_ERROR, YAML_PARSER_ERROR:
      let context = unsafe state.context.map { unsafe String(cString: $0) + ": " } ?? ""
      if mark.column == 1, unsafe state.buffer.pointer?.pointee == UInt8(ascii: "`") {
        return SyntaxError(mark, "a Markdown code fence is not YAML: remove the lines with ```")
      }
      let hint =
        problem == "found character that cannot start any token"
        ? " (a tab cannot indent; text that begins with '@', '`' or '%' needs quotes)"
        : feed.hasNonBreakingSpaces ? UnusualWhitespace.hint("\u{a0}") : ""
      return SyntaxError(mark, "\(context)\(problem)\(hint)")
    default: return SyntaxError(mark, ByteString(problem))
    }
  }
}

/// Feeds a document's bytes to libyaml, and enforces the size limit.
@safe
private final class Feed {
  private let parser: UnsafeMutablePointer<yaml_parser_t>
  private let text: DocumentSplitter
  private let documentBytesMax: Int
  private var fed = 0
  private var fedAtDocumentStart = 0
  private(set) var failure: ByteString?
  private(set) var hasNonBreakingSpaces = false

  init(
    _ text: DocumentSplitter, to parser: UnsafeMutablePointer<yaml_parser_t>, documentBytesMax: Int
  ) {
    unsafe self.parser = parser
    self.text = text
    self.documentBytesMax = documentBytesMax
  }

  /// libyaml compares each directive with all others, and copies its prefix into each tagged node.
  private var tagDirectiveBytes: Int {
    let stack = unsafe parser.pointee.tag_directives
    guard let start = unsafe stack.start, let top = unsafe stack.top else { return 0 }
    return (0..<(unsafe top - start)).reduce(0) {
      unsafe $0 + strlen(start[$1].handle) + strlen(start[$1].prefix)
    }
  }

  func startDocument() { fedAtDocumentStart = fed }

  private static func hasNonBreakingSpaces(_ buffer: UnsafeMutableRawBufferPointer, _ count: Int)
    -> Bool
  {
    guard var index = UnsafeRawPointer(buffer.baseAddress) else { return false }
    let end = unsafe index + count
    // Search for a no-break space (U+00A0), which is C2 A0 in UTF-8.
    while unsafe index < end, let found = unsafe memchr(index, 0xc2, end - index) {
      unsafe index = UnsafeRawPointer(found) + 1
      if unsafe index < end && index.load(as: UInt8.self) == 0xa0 { return true }
    }
    return false
  }

  /// Fills the buffer and returns the byte count. After a failure, it always returns nil.
  func fill(_ buffer: UnsafeMutableRawBufferPointer) -> Int? {
    if failure != nil { return nil }
    guard fed - fedAtDocumentStart <= documentBytesMax else {
      failure = "the document is longer than \(documentBytesMax) bytes"
      return nil
    }
    guard tagDirectiveBytes <= DocumentLimits.tagDirectiveBytes else {
      failure = "the %TAG directives are longer than \(DocumentLimits.tagDirectiveBytes) bytes"
      return nil
    }
    do throws(SourceError) {
      let count = try unsafe text.read(into: buffer)
      fed += count
      if !hasNonBreakingSpaces {
        hasNonBreakingSpaces = unsafe Self.hasNonBreakingSpaces(buffer, count)
      }
      return count
    } catch {
      failure = error.message
      return nil
    }
  }
}

/// libyaml's read handler.
private func fillBuffer(
  _ data: UnsafeMutableRawPointer?, _ buffer: UnsafeMutablePointer<UInt8>?, _ size: Int,
  _ read: UnsafeMutablePointer<Int>?
) -> Int32 {
  let feed = unsafe Unmanaged<Feed>.fromOpaque(data!).takeUnretainedValue()
  guard let count = unsafe feed.fill(UnsafeMutableRawBufferPointer(start: buffer, count: size))
  else { return 0 }
  unsafe read!.pointee = count
  return 1
}
