internal import KeelsonPrimitives

/// Encodes requests without message objects, to keep the load generator cheap.
enum Requests {
  static func put(_ key: Bytes, _ value: Bytes) -> Bytes {
    var writer = ByteWriter(capacity: key.count + value.count + 24)
    writer.appendBytesField(1, key)
    writer.appendBytesField(2, value)
    return writer.bytes
  }

  /// Encodes a read of one key, or of all keys up to `end`.
  static func range(
    _ key: Bytes, end: Bytes = [], isSerializable: Bool = false, countOnly: Bool = false
  ) -> Bytes {
    var writer = ByteWriter(capacity: key.count + end.count + 32)
    writer.appendBytesField(1, key)
    writer.appendBytesField(2, end)
    writer.appendBoolField(7, isSerializable)
    writer.appendBoolField(9, countOnly)
    return writer.bytes
  }

  /// Encodes kube-apiserver's transaction, which puts a key if its mod revision matches.
  /// - Parameter revision: 0 creates the key. An update also reads the key if the revision differs.
  static func write(_ key: Bytes, _ value: Bytes, at revision: Int64) -> Bytes {
    // The result EQUAL is 0 and so omitted. The target is MOD, whose revision must be encoded even if it is 0.
    var compare = ByteWriter()
    compare.appendVarintField(2, 2 as Int64)
    compare.appendBytesField(3, key)
    compare.appendVarint(6 << 3)
    compare.appendVarint(UInt64(bitPattern: revision))
    var writer = ByteWriter(capacity: value.count + key.count * 3 + 64)
    writer.appendBytesField(1, compare.bytes)
    writer.appendBytesField(2, nested(2, put(key, value)))
    if revision != 0 { writer.appendBytesField(3, nested(1, range(key))) }
    return writer.bytes
  }

  private static func nested(_ field: UInt64, _ body: Bytes) -> Bytes {
    var writer = ByteWriter(capacity: body.count + 8)
    writer.appendBytesField(field, body)
    return writer.bytes
  }

  /// Encodes the creation of a watch on one key, or on all keys up to `end`.
  static func watch(_ key: Bytes, end: Bytes = []) -> Bytes {
    var writer = ByteWriter()
    writer.appendBytesField(1, key)
    writer.appendBytesField(2, end)
    return nested(1, writer.bytes)
  }

  /// Encodes a lease grant with a server-chosen ID.
  static func leaseGrant(seconds: Int64) -> Bytes { onlyNumber(seconds) }

  static func leaseKeepAlive(_ lease: Int64) -> Bytes { onlyNumber(lease) }

  static func compact(_ revision: Int64) -> Bytes { onlyNumber(revision) }

  private static func onlyNumber(_ number: Int64) -> Bytes {
    var writer = ByteWriter()
    writer.appendVarintField(1, number)
    return writer.bytes
  }
}

/// Extracts fields from encoded responses.
enum Responses {
  /// Returns the revision in the header, which is field 1 of every response.
  static func revision(_ response: Bytes) -> Int64? {
    guard let header = field(1, of: response, in: 0..<response.count)?.range else { return nil }
    return field(3, of: response, in: header)?.number
  }

  /// Returns the first varint with this field number.
  static func number(_ field: UInt64, _ response: Bytes) -> Int64? {
    self.field(field, of: response, in: 0..<response.count)?.number
  }

  /// Returns the number of occurrences of a field.
  static func occurrences(of wanted: UInt64, _ response: Bytes) -> Int {
    var reader = ByteReader(response)
    var count = 0
    while !reader.isAtEnd, let tag = try? reader.readTag() {
      if tag.field == wanted { count += 1 }
      if (try? reader.skipField(wireType: tag.wireType)) == nil { return 0 }
    }
    return count
  }

  private static func field(
    _ wanted: UInt64, of bytes: Bytes, in range: Range<Int>
  ) -> (number: Int64?, range: Range<Int>?)? {
    var reader = ByteReader(bytes, in: range)
    while !reader.isAtEnd, let tag = try? reader.readTag() {
      if tag.field == wanted {
        if tag.wireType == 0 {
          return (try? reader.readVarint()).map { (Int64(bitPattern: $0), nil) }
        }
        return (try? reader.readLengthDelimited()).map { (nil, $0) }
      }
      if (try? reader.skipField(wireType: tag.wireType)) == nil { return nil }
    }
    return nil
  }
}

enum Methods {
  static let range = "/etcdserverpb.KV/Range"
  static let put = "/etcdserverpb.KV/Put"
  static let transaction = "/etcdserverpb.KV/Txn"
  static let compact = "/etcdserverpb.KV/Compact"
  static let watch = "/etcdserverpb.Watch/Watch"
  static let leaseGrant = "/etcdserverpb.Lease/LeaseGrant"
  static let leaseKeepAlive = "/etcdserverpb.Lease/LeaseKeepAlive"
}
