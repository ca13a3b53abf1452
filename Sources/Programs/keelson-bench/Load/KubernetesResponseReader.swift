internal import KeelsonPrimitives
internal import NIOCore

/// The status and body size of a response from the Kubernetes API.
struct KubernetesResponse: Equatable, Sendable {
  var status = 0
  var byteCount = 0
}

/// A minimal incremental HTTP/1.1 response parser. It must be cheap, so that it does not take CPU from the server.
struct KubernetesResponseReader {
  private enum Part {
    case head
    case body(left: Int)
    case chunkHead
    case chunk(left: Int)
    /// The CRLF after a chunk.
    case chunkEnd
    case end
  }

  private var input = ByteBuffer()
  private var part = Part.head
  private var response = KubernetesResponse()

  /// Whether a response's head has been read, but not its end.
  var isWithinResponse: Bool { response.status != 0 }

  mutating func add(_ bytes: ByteBuffer) {
    if input.readableBytes == 0 {
      input = bytes
    } else {
      var bytes = bytes
      input.writeBuffer(&bytes)
    }
  }

  /// Parses up to the end of a response.
  /// - Parameter onPiece: called with each piece of the body.
  /// - Returns: nil if more input is needed.
  mutating func next(_ onPiece: (ByteBufferView) -> Void) -> KubernetesResponse? {
    while true {
      switch part {
      case .head:
        guard let head = takeText(until: "\r\n\r\n") else { return nil }
        let lines = head.split(separator: "\r\n")
        response.status = lines.first.flatMap { Int($0.dropFirst(9).prefix(3)) } ?? 0
        // Servers differ in the case of the header name.
        let length = lines.first { $0.prefix(16).lowercased() == "content-length: " }?.dropFirst(16)
        part = length.flatMap { Int($0) }.map { .body(left: $0) } ?? .chunkHead
      case .body(let left):
        let rest = take(left, onPiece)
        part = .body(left: rest)
        return rest > 0 ? nil : end()
      case .chunkHead:
        guard let line = takeText(until: "\r\n") else { return nil }
        let count = Int(line, radix: 16) ?? 0
        part = count == 0 ? .end : .chunk(left: count)
      case .chunk(let left):
        let rest = take(left, onPiece)
        part = rest > 0 ? .chunk(left: rest) : .chunkEnd
        if rest > 0 { return nil }
      case .chunkEnd:
        guard takeText(until: "\r\n") != nil else { return nil }
        part = .chunkHead
      case .end: return takeText(until: "\r\n") == nil ? nil : end()
      }
    }
  }

  private mutating func end() -> KubernetesResponse {
    defer { (part, response) = (.head, KubernetesResponse()) }
    return response
  }

  /// Consumes up to `count` bytes of the body, and returns how many are still missing.
  private mutating func take(_ count: Int, _ onPiece: (ByteBufferView) -> Void) -> Int {
    let taken = min(count, input.readableBytes)
    if taken > 0 { onPiece(input.readableBytesView.prefix(taken)) }
    input.moveReaderIndex(forwardBy: taken)
    response.byteCount += taken
    return count - taken
  }

  private mutating func takeText(until end: String) -> String? {
    let view = input.readableBytesView
    guard let place = view.firstRange(of: Bytes(end.utf8)) else { return nil }
    let text = String(decoding: view[..<place.lowerBound], as: UTF8.self)
    input.moveReaderIndex(forwardBy: place.upperBound - view.startIndex)
    return text
  }
}
