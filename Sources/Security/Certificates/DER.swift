package import KeelsonPrimitives

/// Encodes DER (ITU-T X.690), directly or through libcrypto.
package enum DER {
  private static let integer: UInt8 = 0x02

  /// Encodes an element with its tag and length.
  package static func element(_ tag: UInt8, _ content: Bytes) -> Bytes {
    if content.count < 0x80 { return [tag, UInt8(content.count)] + content }
    var length: Bytes = []
    var rest = content.count
    while rest > 0 {
      length.insert(UInt8(truncatingIfNeeded: rest), at: 0)
      rest >>= 8
    }
    return [tag, 0x80 | UInt8(length.count)] + length + content
  }

  /// Encodes a non-negative INTEGER from its big-endian bytes.
  package static func number(_ digits: some Sequence<UInt8>) -> Bytes {
    var digits = Bytes(digits.drop { $0 == 0 })
    // A leading zero keeps the value from being negative.
    if digits.first.map({ $0 >= 0x80 }) ?? true { digits.insert(0, at: 0) }
    return element(integer, digits)
  }

  /// Returns the output of a libcrypto `i2d` function.
  /// - Parameter write: returns the length, and also writes if it is given a pointer.
  package static func written(
    by write: (UnsafeMutablePointer<UnsafeMutablePointer<UInt8>?>?) -> Int32
  ) -> Bytes {
    let count = Int(write(nil))
    guard count > 0 else { return [] }
    var bytes = Bytes(repeating: 0, count: count)
    unsafe bytes.withUnsafeMutableBufferPointer { buffer in
      var start = buffer.baseAddress
      unsafe _ = write(&start)
    }
    return bytes
  }
}
