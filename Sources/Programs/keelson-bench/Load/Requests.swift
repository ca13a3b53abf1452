internal import Primitives

/// Encodes requests without message objects, to keep the load generator cheap.
enum Requests {
  static func put(_ key: Bytes, _ value: Bytes, lease: Int64 = 0) -> Bytes {
    var writer = ByteWriter(capacity: key.count + value.count + 24)
    writer.appendBytesField(1, key)
    writer.appendBytesField(2, value)
    writer.appendVarintField(3, lease)
    return writer.bytes
  }

  /// Encodes a read of one key, or of all keys up to `end`.
  static func range(
    _ key: Bytes, end: Bytes = [], limit: Int64 = 0, revision: Int64 = 0,
    isSerializable: Bool = false, countOnly: Bool = false
  ) -> Bytes {
    var writer = ByteWriter(capacity: key.count + end.count + 32)
    writer.appendBytesField(1, key)
    writer.appendBytesField(2, end)
    writer.appendVarintField(3, limit)
    writer.appendVarintField(4, revision)
    writer.appendBoolField(7, isSerializable)
    writer.appendBoolField(9, countOnly)
    return writer.bytes
  }

  /// Encodes kube-apiserver's create transaction, which puts the key if it does not exist.
  static func create(_ key: Bytes, _ value: Bytes, lease: Int64 = 0) -> Bytes {
    transaction(key, at: 0, success: (2, put(key, value, lease: lease)), failure: nil)
  }

  /// Encodes kube-apiserver's update transaction, which puts the key if its mod revision matches, or else reads it.
  static func update(_ key: Bytes, _ value: Bytes, at revision: Int64) -> Bytes {
    transaction(key, at: revision, success: (2, put(key, value)), failure: range(key))
  }

  /// Encodes kube-apiserver's delete transaction, which deletes the key if its mod revision matches, or else reads it.
  static func delete(_ key: Bytes, at revision: Int64) -> Bytes {
    var writer = ByteWriter()
    writer.appendBytesField(1, key)
    return transaction(key, at: revision, success: (3, writer.bytes), failure: range(key))
  }

  /// Encodes an unconditional transaction of puts.
  static func transaction(of puts: [Bytes]) -> Bytes {
    var writer = ByteWriter()
    for put in puts { writer.appendBytesField(2, nested(2, put)) }
    return writer.bytes
  }

  private static func transaction(
    _ key: Bytes, at revision: Int64, success: (kind: UInt64, body: Bytes), failure: Bytes?
  ) -> Bytes {
    // The result EQUAL is 0 and so omitted. The target is MOD, whose revision must be encoded even if it is 0.
    var compare = ByteWriter()
    compare.appendVarintField(2, 2 as Int64)
    compare.appendBytesField(3, key)
    compare.appendVarint(6 << 3)
    compare.appendVarint(UInt64(bitPattern: revision))
    var writer = ByteWriter(capacity: success.body.count + key.count * 2 + 64)
    writer.appendBytesField(1, compare.bytes)
    writer.appendBytesField(2, nested(success.kind, success.body))
    if let failure { writer.appendBytesField(3, nested(1, failure)) }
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
  static func leaseGrant(seconds: Int64) -> Bytes {
    var writer = ByteWriter()
    writer.appendVarintField(1, seconds)
    return writer.bytes
  }

  static func leaseKeepAlive(_ lease: Int64) -> Bytes {
    var writer = ByteWriter()
    writer.appendVarintField(1, lease)
    return writer.bytes
  }

  static func compact(_ revision: Int64) -> Bytes {
    var writer = ByteWriter()
    writer.appendVarintField(1, revision)
    return writer.bytes
  }

  static func deleteRange(_ key: Bytes, end: Bytes) -> Bytes {
    var writer = ByteWriter()
    writer.appendBytesField(1, key)
    writer.appendBytesField(2, end)
    return writer.bytes
  }

  /// Returns the range end for all keys with `prefix`, whose last byte must not be 255.
  static func end(ofPrefix prefix: Bytes) -> Bytes {
    var end = prefix
    end[end.count - 1] += 1
    return end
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
  static let rangeStream = "/etcdserverpb.KV/RangeStream"
  static let put = "/etcdserverpb.KV/Put"
  static let deleteRange = "/etcdserverpb.KV/DeleteRange"
  static let transaction = "/etcdserverpb.KV/Txn"
  static let compact = "/etcdserverpb.KV/Compact"
  static let watch = "/etcdserverpb.Watch/Watch"
  static let leaseGrant = "/etcdserverpb.Lease/LeaseGrant"
  static let leaseKeepAlive = "/etcdserverpb.Lease/LeaseKeepAlive"
  static let leaseRevoke = "/etcdserverpb.Lease/LeaseRevoke"
  static let snapshot = "/etcdserverpb.Maintenance/Snapshot"
}

extension Responses {
  /// Returns whether a response contains these bytes anywhere.
  static func contains(_ bytes: Bytes, _ response: Bytes) -> Bool {
    guard let first = bytes.first, response.count >= bytes.count else { return bytes.isEmpty }
    return response.indices.dropLast(bytes.count - 1).contains { start in
      response[start] == first && response[start..<start + bytes.count].elementsEqual(bytes)
    }
  }
}

extension Responses {
  /// Returns the number of records in a RangeStream message, whose field 1 is a RangeResponse.
  static func streamedRecords(_ message: Bytes) -> Int {
    var reader = ByteReader(message)
    guard let tag = try? reader.readTag(), tag.field == 1,
      let range = try? reader.readLengthDelimited()
    else { return 0 }
    return occurrences(of: 2, Bytes(message[range]))
  }
}
