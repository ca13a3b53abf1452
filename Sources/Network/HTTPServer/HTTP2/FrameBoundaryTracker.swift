/// Tracks whether the bytes from an HTTP/2 client end at a frame boundary or within a frame.
///
/// It follows only the frame lengths (RFC 9113, section 4.1), and leaves validation to nghttp2. Cost: a few
/// instructions per frame.
struct FrameBoundaryTracker {
  /// The number of outstanding bytes of the preface or of the current frame's payload.
  private var missing = Self.prefaceBytes
  /// The number of received bytes of the current frame's header.
  private var headerCount = 0
  private var length = 0
  private var type: UInt8 = 0
  private var flags: UInt8 = 0
  /// Whether a CONTINUATION frame must follow.
  private var isInHeaderBlock = false
  /// Whether the client's first frame, SETTINGS, has arrived.
  private var hasSettings = false

  /// The length of the connection preface (section 3.4).
  private static let prefaceBytes = 24
  /// The size of a frame header: length, type, flags and stream ID.
  private static let headerBytes = 9
  private static let headersType: UInt8 = 1
  private static let pushPromiseType: UInt8 = 5
  private static let continuationType: UInt8 = 9
  private static let endHeaders: UInt8 = 4

  /// Whether no preface, frame or header block is incomplete.
  var isBetweenFrames: Bool {
    missing == 0 && headerCount == 0 && !isInHeaderBlock && hasSettings
  }

  /// The name of the incomplete part (preface, frame or header block), for error messages.
  var unfinished: String {
    if !hasSettings { return "preface and settings" }
    return isInHeaderBlock ? "header block" : "frame"
  }

  /// Consumes received bytes. Returns whether they complete a frame, where a header block counts as one frame.
  mutating func take(_ bytes: UnsafeRawBufferPointer) -> Bool {
    var hasEndedOne = false
    var position = 0
    while position < bytes.count {
      if missing > 0 {
        let count = min(missing, bytes.count - position)
        missing -= count
        position += count
        if missing > 0 { break }
        // The end of the preface is not the end of a frame.
        if headerCount == 0 { continue }
      } else if headerCount == 0, bytes.count - position >= Self.headerBytes {
        unsafe takeHeader(UnsafeRawBufferPointer(rebasing: bytes[position...]))
        position += Self.headerBytes
        missing = length
        if missing > 0 { continue }
      } else {
        unsafe takeHeader(bytes[position])
        position += 1
        if headerCount < Self.headerBytes { continue }
        missing = length
        if missing > 0 { continue }
      }
      if endFrame() { hasEndedOne = true }
    }
    return hasEndedOne
  }

  /// Parses a complete frame header, which is the usual case.
  private mutating func takeHeader(_ bytes: UnsafeRawBufferPointer) {
    length = unsafe Int(bytes[0]) << 16 | Int(bytes[1]) << 8 | Int(bytes[2])
    type = unsafe bytes[3]
    flags = unsafe bytes[4]
    headerCount = Self.headerBytes
  }

  private mutating func takeHeader(_ byte: UInt8) {
    switch headerCount {
    case 0: length = Int(byte) << 16
    case 1: length |= Int(byte) << 8
    case 2: length |= Int(byte)
    case 3: type = byte
    case 4: flags = byte
    default: break
    }
    headerCount += 1
  }

  /// Finishes the current frame. Returns false if its header block continues.
  private mutating func endFrame() -> Bool {
    headerCount = 0
    hasSettings = true
    switch type {
    case Self.headersType, Self.pushPromiseType, Self.continuationType:
      isInHeaderBlock = flags & Self.endHeaders == 0
    default: break
    }
    return !isInHeaderBlock
  }
}
