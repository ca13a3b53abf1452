package import CKeelsonNGHTTP2
internal import KeelsonPrimitives

/// Header fields to submit to nghttp2.
package enum HeaderBlock {
  /// Header fields that are specific to one call.
  case fields(Headers)
  /// Fields that live as long as the process and are not copied.
  case constant(ConstantHeaders)

  func withNameValues<Result>(
    _ body: (UnsafeBufferPointer<nghttp2_nv>) -> Result
  ) -> Result {
    switch self {
    case .constant(let constant):
      return unsafe body(constant.fields)
    case .fields(let headers):
      return unsafe withUnsafeTemporaryAllocation(of: nghttp2_nv.self, capacity: headers.count) {
        memory in
        var index = 0
        var result: Result?
        unsafe headers.withAllFields { name, value, isLast in
          unsafe memory.initializeElement(
            at: index,
            to: nghttp2_nv(
              name: mutable(name), value: mutable(value), namelen: name.count,
              valuelen: value.count, flags: UInt8(NGHTTP2_NV_FLAG_NONE.rawValue)))
          index += 1
          if isLast { result = unsafe body(UnsafeBufferPointer(memory)) }
        }
        guard let result else { fatalError("a header block without fields") }
        return result
      }
    }
  }

  /// Casts away constness, because nghttp2 declares read-only pointers as mutable.
  private func mutable(_ bytes: UnsafeRawBufferPointer) -> UnsafeMutablePointer<UInt8>? {
    unsafe UnsafeMutableRawPointer(mutating: bytes.baseAddress)?
      .assumingMemoryBound(to: UInt8.self)
  }
}

/// Constant header fields in memory that is never freed. `@unchecked Sendable`: immutable after initialization.
@safe
package final class ConstantHeaders: @unchecked Sendable {
  package let fields: UnsafeBufferPointer<nghttp2_nv>

  /// The headers of a gRPC response.
  package static let grpcResponse = ConstantHeaders([
    (":status", "200"), ("content-type", "application/grpc"),
  ])
  /// The headers of a gRPC response with compressed messages.
  package static let compressedResponse = ConstantHeaders([
    (":status", "200"), ("content-type", "application/grpc"), ("grpc-encoding", "gzip"),
  ])
  /// The trailers of a successful call.
  package static let grpcSuccess = ConstantHeaders([("grpc-status", "0"), ("grpc-message", "")])

  private init(_ pairs: [(StaticString, StaticString)]) {
    let memory = UnsafeMutableBufferPointer<nghttp2_nv>.allocate(capacity: pairs.count)
    let flags =
      NGHTTP2_NV_FLAG_NO_COPY_NAME.rawValue | NGHTTP2_NV_FLAG_NO_COPY_VALUE.rawValue
    for (index, (name, value)) in pairs.enumerated() {
      unsafe memory.initializeElement(
        at: index,
        to: nghttp2_nv(
          name: UnsafeMutablePointer(mutating: name.utf8Start),
          value: UnsafeMutablePointer(mutating: value.utf8Start), namelen: name.utf8CodeUnitCount,
          valuelen: value.utf8CodeUnitCount, flags: UInt8(flags)))
    }
    unsafe fields = UnsafeBufferPointer(memory)
  }
}
