internal import Certificates
public import Primitives

/// A document about the API itself, ready to be sent.
///
/// Documents change only when definitions do; whoever serves them may keep them until then.
public struct DocumentResponse: Hashable, Sendable {
  /// The document.
  public var body: Bytes
  /// The header `Content-Type`.
  public var contentType: String
  /// The header `ETag`: a client that has the document with this mark need not get it again.
  public let entityTag: String

  init(_ body: Bytes, contentType: String) {
    self.body = body
    self.contentType = contentType
    entityTag = "\"\(Self.hash(body))\""
  }

  /// A text that stands for a document.
  static func hash(_ body: Bytes) -> String {
    let digits = Bytes("0123456789ABCDEF".utf8)
    let text = sha256(body).flatMap { [digits[Int($0 >> 4)], digits[Int($0 & 15)]] }
    return String(decoding: text, as: UTF8.self)
  }

  /// Whether a client has the document already, by its header `If-None-Match`.
  public func isKnown(ifNoneMatch header: String) -> Bool {
    header.split(separator: ",").contains { part in
      let tag = part.drop { $0 == " " }
      return tag == "*" || tag.hasPrefix(entityTag) || tag.dropFirst(2).hasPrefix(entityTag)
    }
  }
}
