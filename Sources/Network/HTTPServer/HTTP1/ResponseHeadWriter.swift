internal import Glibc
internal import KeelsonPrimitives
internal import NIOCore
internal import NIOHTTP1

/// Serializes an HTTP/1.1 response head into preallocated memory, avoiding `ByteBuffer`'s capacity and uniqueness
/// checks for each append.
@safe
struct ResponseHeadWriter {
  private let memory: UnsafeMutableRawBufferPointer
  private(set) var count = 0

  init(_ memory: UnsafeMutableRawBufferPointer) { unsafe self.memory = unsafe memory }

  mutating func append(_ status: Int, _ version: HTTPVersion) {
    if status == 200, version == .http1_1 { return append("HTTP/1.1 200 OK\r\n") }
    let reason = HTTPResponseStatus(statusCode: status).reasonPhrase
    var line = "HTTP/\(version.major).\(version.minor) \(status) \(reason)\r\n"
    line.withUTF8 { unsafe append(UnsafeRawBufferPointer($0)) }
  }

  mutating func append(name: UnsafeRawBufferPointer, value: UnsafeRawBufferPointer) {
    guard let nameStart = name.baseAddress, let valueStart = value.baseAddress,
      let start = unsafe memory.baseAddress
    else { return }
    let length = name.count + value.count + 4
    checkRoom(for: length)
    var offset = unsafe start + count
    unsafe memcpy(offset, nameStart, name.count)
    unsafe offset += name.count
    unsafe offset.storeBytes(of: (UInt8(ascii: ":"), UInt8(ascii: " ")), as: (UInt8, UInt8).self)
    unsafe memcpy(offset + 2, valueStart, value.count)
    unsafe offset += 2 + value.count
    unsafe offset.storeBytes(of: (0x0d, 0x0a), as: (UInt8, UInt8).self)
    count += length
  }

  mutating func append(_ text: StaticString) {
    unsafe append(UnsafeRawBufferPointer(start: text.utf8Start, count: text.utf8CodeUnitCount))
  }

  mutating func append(number: Int) {
    var digits: InlineArray<20, UInt8> = .init(repeating: 0)
    var offset = digits.count
    var rest = number
    repeat {
      offset -= 1
      digits[offset] = UInt8(truncatingIfNeeded: rest % 10) + UInt8(ascii: "0")
      rest /= 10
    } while rest > 0
    for index in offset..<digits.count {
      var digit = digits[index]
      unsafe withUnsafeBytes(of: &digit) { unsafe append($0) }
    }
  }

  private mutating func append(_ bytes: UnsafeRawBufferPointer) {
    guard let source = bytes.baseAddress, let start = unsafe memory.baseAddress else { return }
    checkRoom(for: bytes.count)
    unsafe memcpy(start + count, source, bytes.count)
    count += bytes.count
  }

  private func checkRoom(for length: Int) {
    let room = unsafe memory.count - count
    invariant(length <= room, "\(length) bytes of a head come where there is room for \(room)")
  }
}
