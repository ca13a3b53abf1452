internal import KeelsonAPIMachinery
internal import KeelsonDocuments
public import KeelsonKinds
public import KeelsonPrimitives

extension InjectedValue {
  public var message: Bytes { Self.messages[index] }

  private static let messages = all.map { part in
    var encoder = MessageEncoder(usesInjectedValues: false)
    do throws(CodecError) {
      return try encoder.message(part.value, as: SchemaType(kubernetes: part.type))
    } catch {
      fatalError("a fixed part of pods cannot be encoded: \(error)")
    }
  }

  /// Returns the admission-injected Pod constant whose protobuf encoding equals a range of bytes, if any.
  static func find(_ range: Range<Int>, in bytes: Span<UInt8>, _ type: Int) -> Value.Object? {
    types[type] ? all.first { $0.type == type && $0.isAt(range, in: bytes) }?.object : nil
  }

  /// Returns whether a range of bytes equals this value's encoding.
  public func isAt(_ range: Range<Int>, in bytes: Span<UInt8>) -> Bool {
    let message = message
    guard range.count == message.count else { return false }
    return unsafe bytes.extracting(range).withUnsafeBytes { bytes in
      unsafe message.withUnsafeBytes { unsafe compare(bytes, $0) == 0 }
    }
  }
}
