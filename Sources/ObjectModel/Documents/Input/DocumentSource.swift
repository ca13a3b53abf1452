public import KeelsonPrimitives

/// A stream of input bytes, such as a file or standard input.
public protocol DocumentSource: AnyObject {
  /// Returns at most `count` bytes, or an empty array at the end of the input.
  func read(upTo count: Int) throws(SourceError) -> Bytes
}

/// An I/O or encoding error in the input.
public struct SourceError: Error, Hashable, Sendable {
  public var message: ByteString

  public init(_ message: ByteString) { self.message = message }
}

public final class MemorySource: DocumentSource {
  public let bytes: Bytes
  private var offset = 0

  public init(_ bytes: Bytes) { self.bytes = bytes }

  public func read(upTo count: Int) throws(SourceError) -> Bytes {
    let part = Bytes(bytes[offset..<min(bytes.count, offset + count)])
    offset += part.count
    return part
  }
}

/// A source that replays read-ahead bytes, and then continues with another source.
final class ResumedSource: DocumentSource {
  private var ahead: Bytes
  private var offset = 0
  private let rest: (any DocumentSource)?

  init(_ ahead: Bytes, then rest: (any DocumentSource)?) {
    self.ahead = ahead
    self.rest = rest
  }

  func read(upTo count: Int) throws(SourceError) -> Bytes {
    if offset == ahead.count {
      ahead = []
      offset = 0
      return try rest?.read(upTo: count) ?? []
    }
    let part = Bytes(ahead[offset..<min(ahead.count, offset + count)])
    offset += part.count
    return part
  }
}
