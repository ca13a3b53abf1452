internal import Glibc
internal import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import NIOCore
internal import NIOHTTP1

/// A fast parser for the common form of HTTP/1.1 requests. From the first unusual request on, the connection falls back
/// to SwiftNIO's parser, which is complete but many times slower.
///
/// Clients repeat their headers, so a header block that equals the previous one reuses its parsed list.
@safe
final class HTTP1RequestReader: ChannelInboundHandler, ReadConsumer {
  typealias InboundIn = ByteBuffer
  typealias InboundOut = ByteBuffer

  private struct Head {
    var request: HTTPRequest
    /// The lengths of the head and of the body.
    var count: Int
    var bodyCount: Int
  }

  /// A parsed header block with its raw bytes.
  private struct Fields {
    var bytes: Bytes = []
    var headers = Headers()
    var bodyCount = 0
  }

  private let handler: HTTP1ServerHandler
  private let peer: PeerIdentity
  private let readScheduler: ReadScheduler
  private var context: ChannelHandlerContext?
  private var known = Fields()
  /// The number of outstanding bytes of the request body.
  private var missing = 0
  /// Whether the connection has fallen back to SwiftNIO's parser.
  private var isParsing = false
  /// Whether the client has half-closed while earlier input is still unprocessed.
  private var hasEnded = false

  /// The fast path's limits on the size of the request line and headers, and on the number of fields.
  private static let headBytes = 16_384
  private static let fieldsMax = 64
  /// The number of bytes passed to SwiftNIO's parser at a time, because it cannot be paused.
  private static let parsedBytes = 2_048
  /// The limits of SwiftNIO's parser. They allow as many header fields as HTTP/2, because a user may be in hundreds of
  /// groups. Slightly oversized heads are still parsed, so that the client gets a 431.
  private static let parserLimits = {
    var limits = NIOHTTPDecoderLimitConfiguration()
    limits.maxHeaderFieldCount = TransportLimits.headerListBytes / 32
    limits.maxHeaderListSize = limits.maxHeaderFieldSize
    return limits
  }()

  init(_ handler: HTTP1ServerHandler, _ peer: PeerIdentity) {
    self.handler = handler
    self.peer = peer
    readScheduler = ReadScheduler(handler.channel, handler.mailbox)
  }

  func handlerAdded(context: ChannelHandlerContext) {
    self.context = context
    handler.reader = self
  }

  func handlerRemoved(context: ChannelHandlerContext) {
    self.context = nil
    handler.reader = nil
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    readScheduler.receive(unwrapInboundIn(data), by: self)
  }

  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    if event as? ChannelEvent == .inputClosed, readScheduler.isWaiting {
      hasEnded = true
    } else {
      context.fireUserInboundEventTriggered(event)
    }
  }

  func didEndSlice() {
    guard hasEnded, !readScheduler.isWaiting else { return }
    hasEnded = false
    context?.fireUserInboundEventTriggered(ChannelEvent.inputClosed)
  }

  /// Resumes processing buffered input, after a response has completed or memory was reserved for a queued request.
  func resume() { readScheduler.resume(by: self) }

  /// Stops reading from the socket until `resume`.
  func pause() { readScheduler.pause() }

  func take(_ bytes: inout ByteBuffer) -> Bool {
    if handler.isResponding || handler.awaitsBudget {
      guard let upgrade = handler.upgrade else { return false }
      upgrade.receive(exchange(&bytes, with: ByteBuffer()))
      return true
    }
    if missing > 0 {
      guard let piece = bytes.readSlice(length: min(missing, bytes.readableBytes)) else {
        return false
      }
      missing -= piece.readableBytes
      handler.take(.body(piece))
      if missing == 0 { handler.take(.end(nil)) }
      return true
    }
    guard !isParsing, handler.isIdle,
      var head = unsafe bytes.withUnsafeReadableBytes({ unsafe read($0) })
    else { return parse(&bytes) }
    bytes.moveReaderIndex(forwardBy: head.count)
    let wholeMax = min(handler.bodyLimit, RequestBudget.shortBytes)
    let isWhole = head.bodyCount <= min(bytes.readableBytes, wholeMax)
    if !isWhole {
      missing = head.bodyCount
    } else if head.bodyCount > 0 {
      head.request.body = bytes.readBytes(length: head.bodyCount) ?? []
    }
    handler.take(head.request, isWhole: isWhole)
    return true
  }

  /// Passes this request and all later ones to SwiftNIO's parser.
  private func parse(_ bytes: inout ByteBuffer) -> Bool {
    guard let context else { return false }
    if !isParsing {
      isParsing = true
      let parser = ByteToMessageHandler(
        HTTPRequestDecoder(
          leftOverBytesStrategy: .dropBytes, informationalResponseStrategy: .drop,
          limitConfiguration: Self.parserLimits),
        maximumBufferSize: TransportLimits.headerListBytes * 2)
      do {
        try context.pipeline.syncOperations.addHandler(parser, position: .after(self))
      } catch {
        context.close(promise: nil)
        return false
      }
    }
    let count = min(bytes.readableBytes, Self.parsedBytes)
    guard let piece = bytes.readSlice(length: count) else { return false }
    context.fireChannelRead(wrapInboundOut(piece))
    return true
  }

  // MARK: Fast path

  private static let methods: [(start: StaticString, name: ByteString)] = [
    ("GET /", "GET"), ("PUT /", "PUT"), ("POST /", "POST"), ("PATCH /", "PATCH"),
    ("DELETE /", "DELETE"), ("HEAD /", "HEAD"),
  ]
  private static let version: StaticString = " HTTP/1.1\r\n"

  /// Parses the request head at the start of `bytes`. Returns nil if it is incomplete or unusual.
  private func read(_ bytes: UnsafeRawBufferPointer) -> Head? {
    let method = Self.methods.first { unsafe Self.has($0.start, in: bytes, at: 0) }
    guard let method else { return nil }
    let start = method.start.utf8CodeUnitCount - 1
    var end = start
    var mark: Int?
    while unsafe Self.isPlainPath(bytes, at: end) { end += 16 }
    while end < bytes.count, unsafe bytes[end] > 0x20, unsafe bytes[end] < 0x7f {
      if mark == nil, unsafe bytes[end] == UInt8(ascii: "?") { mark = end }
      if unsafe bytes[end] == UInt8(ascii: "#") { return nil }
      end += 1
    }
    guard end <= Self.headBytes, unsafe Self.has(Self.version, in: bytes, at: end) else {
      return nil
    }
    let fieldStart = end + Self.version.utf8CodeUnitCount
    guard
      let fieldCount = unsafe readFields(UnsafeRawBufferPointer(rebasing: bytes[fieldStart...]))
    else { return nil }
    func text(_ range: Range<Int>) -> ByteString {
      unsafe ByteString(decoding: UnsafeRawBufferPointer(rebasing: bytes[range]))
    }
    let bodyCount = known.bodyCount
    return Head(
      request: HTTPRequest(
        method: method.name, path: text(start..<(mark ?? end)),
        query: mark.map { text($0 + 1..<end) }, headers: known.headers, peer: peer),
      count: fieldStart + fieldCount, bodyCount: bodyCount)
  }

  /// Returns whether the next 16 bytes are all ordinary path characters, without a delimiter.
  @inline(__always)
  private static func isPlainPath(_ bytes: UnsafeRawBufferPointer, at offset: Int) -> Bool {
    guard offset + 16 <= bytes.count else { return false }
    func all(_ byte: Int8) -> SIMD16<Int8> { SIMD16(repeating: byte) }
    let block = unsafe bytes.loadUnaligned(fromByteOffset: offset, as: SIMD16<Int8>.self)
    // The signed comparison also catches non-ASCII bytes, which are negative as Int8.
    var special = block .< all(0x21)
    special .|= block .== all(0x7f)
    special .|= block .== all(0x3f)  // ?
    special .|= block .== all(0x23)  // #
    let halves = unsafe unsafeBitCast(special, to: SIMD2<UInt64>.self)
    return halves[0] | halves[1] == 0
  }

  /// Parses the header block at the start of `bytes` into `known`, and returns its length including the empty line.
  /// Returns nil if it is incomplete or has an unusual field.
  private func readFields(_ bytes: UnsafeRawBufferPointer) -> Int? {
    guard let start = bytes.baseAddress else { return nil }
    let count = known.bytes.count
    if count > 0, count <= bytes.count,
      unsafe known.bytes.withUnsafeBytes({ unsafe memcmp(start, $0.baseAddress ?? start, count) })
        == 0
    {
      return count
    }
    var new = Fields()
    new.headers.reserve(512)
    var hasLength = false
    var offset = 0
    while unsafe !Self.has("\r\n", in: bytes, at: offset) {
      guard let field = unsafe Self.field(in: bytes, at: offset),
        new.headers.count < Self.fieldsMax,
        field.end <= Self.headBytes
      else { return nil }
      offset = field.end
      let name = unsafe UnsafeRawBufferPointer(rebasing: bytes[field.name])
      let value = unsafe UnsafeRawBufferPointer(rebasing: bytes[field.value])
      unsafe new.headers.append(mixedName: name, value: value)
      if unsafe Self.isEqual(name, "content-length") {
        guard !hasLength, let length = unsafe Self.length(value) else { return nil }
        (hasLength, new.bodyCount) = (true, length)
      } else if unsafe Self.isEqual(name, "connection") {
        guard unsafe Self.isEqual(value, "keep-alive") else { return nil }
      } else if Self.unusual.contains(where: { unsafe Self.isEqual(name, $0) }) {
        return nil
      }
    }
    offset += 2
    new.bytes = unsafe Bytes(UnsafeRawBufferPointer(rebasing: bytes[..<offset]))
    known = new
    return offset
  }

  /// Headers that change how a request is parsed or its response is sent.
  private static let unusual: [StaticString] = [
    "transfer-encoding", "expect", "upgrade", "proxy-connection", "http2-settings", "trailer",
  ]

  /// Parses one header line. Returns nil if it is incomplete or not printable ASCII.
  private static func field(
    in bytes: UnsafeRawBufferPointer, at start: Int
  ) -> (name: Range<Int>, value: Range<Int>, end: Int)? {
    var offset = start
    while offset < bytes.count, unsafe isOfName(bytes[offset]) { offset += 1 }
    let name = start..<offset
    guard !name.isEmpty, offset < bytes.count, unsafe bytes[offset] == UInt8(ascii: ":") else {
      return nil
    }
    offset += 1
    while offset < bytes.count, unsafe bytes[offset] == 0x20 { offset += 1 }
    let valueStart = offset
    while offset < bytes.count, unsafe bytes[offset] >= 0x20, unsafe bytes[offset] < 0x7f {
      offset += 1
    }
    guard unsafe has("\r\n", in: bytes, at: offset), unsafe bytes[offset - 1] != 0x20 else {
      return nil
    }
    return (name, valueStart..<offset, offset + 2)
  }

  @inline(__always)
  private static func isOfName(_ byte: UInt8) -> Bool {
    let lower = byte | 0x20
    return lower >= UInt8(ascii: "a") && lower <= UInt8(ascii: "z") || byte == UInt8(ascii: "-")
      || byte >= UInt8(ascii: "0") && byte <= UInt8(ascii: "9")
  }

  /// Parses a decimal length of at most nine digits.
  private static func length(_ text: UnsafeRawBufferPointer) -> Int? {
    guard (1...9).contains(text.count) else { return nil }
    var length = 0
    for offset in 0..<text.count {
      let byte = unsafe text[offset]
      guard byte >= UInt8(ascii: "0"), byte <= UInt8(ascii: "9") else { return nil }
      length = length * 10 + Int(byte - UInt8(ascii: "0"))
    }
    return length
  }

  @inline(__always)
  private static func has(
    _ text: StaticString, in bytes: UnsafeRawBufferPointer, at offset: Int
  ) -> Bool {
    guard offset + text.utf8CodeUnitCount <= bytes.count, let start = bytes.baseAddress else {
      return false
    }
    return unsafe memcmp(start + offset, text.utf8Start, text.utf8CodeUnitCount) == 0
  }

  /// Compares bytes with a string, ignoring case.
  private static func isEqual(_ bytes: UnsafeRawBufferPointer, _ text: StaticString) -> Bool {
    guard bytes.count == text.utf8CodeUnitCount, let start = bytes.baseAddress else { return false }
    return unsafe strncasecmp(
      start.assumingMemoryBound(to: CChar.self),
      UnsafeRawPointer(text.utf8Start).assumingMemoryBound(to: CChar.self), bytes.count) == 0
  }
}
