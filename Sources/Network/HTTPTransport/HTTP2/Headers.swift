internal import Glibc
public import KeelsonPrimitives

/// An ordered list of header fields with lower-case names; a name may occur more than once.
///
/// All fields share one byte array, so a request's headers cost one allocation, and strings are created only on access.
public struct Headers: Sendable, Hashable, ExpressibleByArrayLiteral, CustomStringConvertible {
  /// The packed fields: for each, the name and value lengths as 32-bit integers, and then the name and the value.
  private var storage: [UInt8] = []
  public private(set) var count = 0

  private static let prefixBytes = 8

  public init() {}

  public init(arrayLiteral elements: (ByteString, ByteString)...) {
    for (name, value) in elements { append(name, value) }
  }

  /// Creates a list with one field, whose name must be lower-case, and spare capacity for further fields.
  public init(_ name: ByteString, _ value: ByteString, reserving room: Int) {
    let (name, value) = (name, value)
    storage.reserveCapacity(room + 2 * Self.prefixBytes + name.utf8.count + value.utf8.count)
    name.withUTF8 { name in
      value.withUTF8 { value in
        unsafe append(name: UnsafeRawBufferPointer(name), value: UnsafeRawBufferPointer(value))
      }
    }
  }

  public var isEmpty: Bool { count == 0 }

  /// Returns whether both lists share their storage, which is a constant-time proof of equality. False proves nothing.
  public func isShared(with other: Headers) -> Bool { storage.isShared(with: other.storage) }

  /// The total size of the names and values.
  public var byteCount: Int { storage.count - count * Self.prefixBytes }

  /// Adds a field at the end; the name is made lower-case.
  public mutating func append(_ name: ByteString, _ value: ByteString) {
    name.withUTF8 { nameBytes in
      value.withUTF8 { valueBytes in
        unsafe append(
          mixedName: UnsafeRawBufferPointer(nameBytes), value: UnsafeRawBufferPointer(valueBytes))
      }
    }
  }

  public mutating func append(_ other: Headers) {
    if other.isEmpty { return }
    storage += other.storage
    count += other.count
  }

  /// Adds a field whose name is made lower-case.
  package mutating func append(
    mixedName name: UnsafeRawBufferPointer, value: UnsafeRawBufferPointer
  ) {
    unsafe append(name: name, value: value)
    // Header names are ASCII (RFC 9110, section 5.1), so they can be lower-cased bytewise.
    let end = storage.count - value.count
    for index in end - name.count..<end
    where (UInt8(ascii: "A")...UInt8(ascii: "Z")).contains(storage[index]) {
      storage[index] |= 0x20
    }
  }

  /// Reserves capacity. Each field needs eight bytes in addition to its name and value.
  public mutating func reserve(_ bytes: Int) { storage.reserveCapacity(bytes) }

  /// Adds a field whose name is already lower-case.
  package mutating func append(name: UnsafeRawBufferPointer, value: UnsafeRawBufferPointer) {
    var lengths = (UInt32(name.count), UInt32(value.count))
    unsafe withUnsafeBytes(of: &lengths) { unsafe storage.append(contentsOf: $0) }
    unsafe storage.append(contentsOf: name)
    unsafe storage.append(contentsOf: value)
    count += 1
  }

  /// Returns the value of the first field with this lower-case name.
  public func first(named name: ByteString) -> ByteString? {
    var found: ByteString?
    unsafe visit { fieldName, value in
      guard unsafe Self.equal(fieldName, name) else { return true }
      found = unsafe ByteString(decoding: value)
      return false
    }
    return found
  }

  /// Returns the values of all fields with this lower-case name, in order.
  public func all(named name: ByteString) -> [ByteString] {
    var found: [ByteString] = []
    unsafe visit { fieldName, value in
      if unsafe Self.equal(fieldName, name) {
        unsafe found.append(ByteString(decoding: value))
      }
      return true
    }
    return found
  }

  /// Returns whether any field name has the given lower-case prefix.
  public func hasName(startingWith start: ByteString) -> Bool {
    var isFound = false
    unsafe visit { name, _ in
      isFound = unsafe name.starts(with: start.utf8)
      return !isFound
    }
    return isFound
  }

  /// All fields in order. Cost: two strings per field.
  public var fields: [(name: ByteString, value: ByteString)] {
    var all: [(name: ByteString, value: ByteString)] = []
    all.reserveCapacity(count)
    unsafe visit { name, value in
      unsafe all.append(
        (ByteString(decoding: name), ByteString(decoding: value)))
      return true
    }
    return all
  }

  /// The fields as `name: value`, separated by commas.
  public var description: String {
    "[" + fields.map { "\($0.name): \($0.value)" }.joined(separator: ", ") + "]"
  }

  /// Calls `body` with each field until it returns false.
  package func visit(_ body: (UnsafeRawBufferPointer, UnsafeRawBufferPointer) -> Bool) {
    unsafe storage.withUnsafeBytes { unsafe Self.visit($0, body) }
  }

  /// Calls `body` with each field in a list's raw storage until it returns false.
  package static func visit(
    _ bytes: UnsafeRawBufferPointer,
    _ body: (UnsafeRawBufferPointer, UnsafeRawBufferPointer) -> Bool
  ) {
    var position = 0
    while position < bytes.count {
      let nameLength = Int(unsafe bytes.loadUnaligned(fromByteOffset: position, as: UInt32.self))
      let valueLength = Int(
        unsafe bytes.loadUnaligned(fromByteOffset: position + 4, as: UInt32.self))
      let nameStart = position + prefixBytes
      let valueStart = nameStart + nameLength
      position = valueStart + valueLength
      let name = unsafe UnsafeRawBufferPointer(rebasing: bytes[nameStart..<valueStart])
      let value = unsafe UnsafeRawBufferPointer(rebasing: bytes[valueStart..<position])
      if unsafe !body(name, value) { return }
    }
  }

  /// Returns the end offset of the field at `position` in a list's raw storage, if it equals the given field.
  @inline(__always)
  package static func matchingField(
    in bytes: UnsafeRawBufferPointer, at position: Int, name: UnsafeRawBufferPointer,
    value: UnsafeRawBufferPointer
  ) -> Int? {
    let nameStart = position + prefixBytes
    let end = nameStart + name.count + value.count
    guard end <= bytes.count, let stored = bytes.baseAddress, let nameStored = name.baseAddress,
      unsafe bytes.loadUnaligned(fromByteOffset: position, as: UInt32.self) == name.count,
      unsafe bytes.loadUnaligned(fromByteOffset: position + 4, as: UInt32.self) == value.count,
      unsafe memcmp(stored + nameStart, nameStored, name.count) == 0
    else { return nil }
    guard let valueStored = value.baseAddress, value.count > 0 else { return end }
    let valueStart = nameStart + name.count
    return unsafe memcmp(stored + valueStart, valueStored, value.count) == 0 ? end : nil
  }

  /// Returns a copy of the raw storage, which the caller must deallocate.
  package func copiedStorage() -> UnsafeMutableRawBufferPointer {
    let copy = UnsafeMutableRawBufferPointer.allocate(byteCount: storage.count, alignment: 8)
    unsafe copy.copyBytes(from: storage)
    return unsafe copy
  }

  /// Calls `body` with each field. All pointers stay valid until the call with `isLast` returns.
  func withAllFields(
    _ body: (UnsafeRawBufferPointer, UnsafeRawBufferPointer, _ isLast: Bool) -> Void
  ) {
    var seen = 0
    unsafe visit { name, value in
      seen += 1
      unsafe body(name, value, seen == count)
      return true
    }
  }

  private static func equal(_ bytes: UnsafeRawBufferPointer, _ text: ByteString) -> Bool {
    guard bytes.count == text.utf8.count, let start = bytes.baseAddress else { return false }
    return text.withUTF8 { other in
      unsafe other.baseAddress.map { unsafe memcmp(start, $0, other.count) == 0 } ?? false
    }
  }
}
