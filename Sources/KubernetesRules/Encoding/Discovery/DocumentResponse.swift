internal import KeelsonCertificates
public import KeelsonPrimitives

/// An encoded discovery or OpenAPI document. It can be cached until a CRD changes.
public struct DocumentResponse: Hashable, Sendable {
  public var body: Bytes
  public var contentType: ByteString
  /// The value of the `ETag` header, including its quotes.
  public let entityTag: ByteString

  init(_ body: Bytes, contentType: ByteString) {
    self.body = body
    self.contentType = contentType
    entityTag = "\"\(Self.hash(body))\""
  }

  /// Returns the SHA-256 digest in uppercase hexadecimal.
  static func hash(_ body: Bytes) -> ByteString {
    let digits = Bytes("0123456789ABCDEF".utf8)
    let text = sha256(body).flatMap { [digits[Int($0 >> 4)], digits[Int($0 & 15)]] }
    return ByteString(decoding: text)
  }

  /// Returns whether an `If-None-Match` header matches this document.
  public func isKnown(ifNoneMatch header: ByteString) -> Bool {
    header.split(separator: ",").contains { part in
      let tag = part.drop { $0 == " " }
      return tag == "*" || tag.hasPrefix(entityTag) || tag.dropFirst(2).hasPrefix(entityTag)
    }
  }
}
