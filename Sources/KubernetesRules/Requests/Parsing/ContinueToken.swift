public import KeelsonAPIMachinery
internal import KeelsonDocuments
public import KeelsonPrimitives

/// The position in a paginated list. The format is kube-apiserver's, so a client can continue with either server.
public struct ContinueToken: Hashable, Sendable {
  /// The revision at which the first page was read; nil for the latest revision.
  public var revision: Revision?
  /// The first key of the next page, relative to the list's key prefix.
  public var start: ByteString

  private static let version = "meta.k8s.io/v1"

  public init(revision: Revision?, start: ByteString) {
    self.revision = revision
    self.start = start
  }

  /// Creates the token that continues after the last key of a page.
  public init(after key: Bytes, prefix: Bytes, revision: Revision) {
    invariant(key.starts(with: prefix), "a key lies outside of the list")
    self.revision = revision
    start = ByteString(decoding: key[prefix.count...]) + "\0"
  }

  /// Parses the `continue` parameter.
  public init(_ text: ByteString) throws(APIError) {
    let json = try Self.decoded(text)
    guard let value = try? Value(json: json) else {
      throw Self.invalid(": \(JSONErrorMessage.text(json) ?? "the document is too deep")")
    }
    guard value["v"]?.string == Self.version else {
      throw Self.invalid(
        ": server does not recognize this encoded version \(value["v"]?.string ?? "")")
    }
    let suffix = "(version \(Self.version))"
    guard let revision = value["rv"]?.integerValue, revision != 0 else {
      throw Self.invalid(": incorrect encoded start resourceVersion \(suffix)")
    }
    guard let start = value["start"]?.string, !start.isEmpty else {
      throw Self.invalid(": encoded start key empty \(suffix)")
    }
    self.revision = revision > 0 ? Revision(revision) : nil
    self.start =
      start.hasPrefix("/") ? ByteString(start.dropFirst()) : start
    // The key must not escape the list's prefix.
    let parts = self.start.split(separator: "/", omittingEmptySubsequences: false)
    guard parts.allSatisfy({ !$0.isEmpty && $0 != "." && $0 != ".." }) else {
      throw Self.invalid(": \(start)")
    }
  }

  private static func invalid(_ reason: ByteString) -> APIError {
    .badRequest("invalid continue token: continue key is not valid\(reason)")
  }

  /// Decodes unpadded URL-safe Base64.
  private static func decoded(_ text: ByteString) throws(APIError) -> Bytes {
    let digits = text.utf8.map { byte -> UInt8 in
      switch byte {
      case UInt8(ascii: "-"): UInt8(ascii: "+")
      case UInt8(ascii: "_"): UInt8(ascii: "/")
      // Replace the characters that are invalid in a token, because the standard Base64 decoder would accept them.
      case UInt8(ascii: "+"), UInt8(ascii: "/"), UInt8(ascii: "="), 0x0a, 0x0d: UInt8(ascii: "!")
      default: byte
      }
    }
    let padding = ByteString(repeating: "=", count: (4 - digits.count % 4) % 4)
    let plain = ByteString(decoding: digits) + padding
    guard let bytes = Base64.decoded(plain) else {
      throw invalid(
        ": illegal base64 data at input byte \(Base64.firstInvalidOffset(in: plain) ?? digits.count)"
      )
    }
    return bytes
  }

  /// The same position at the latest revision, for clients that continue inconsistently after a compaction.
  public var atLatestRevision: ContinueToken { ContinueToken(revision: nil, start: start) }

  public var text: ByteString {
    // kube-apiserver writes a leading slash if the token has a revision, and reads both forms.
    let path = (revision == nil ? "" : "/") + start
    let start = ByteString(decoding: Value.string(path).goJSON)
    let json = #"{"v":"\#(Self.version)","rv":\#(revision?.rawValue ?? -1),"start":\#(start)}"#
    return ByteString(decoding: Base64.urlEncoded(Bytes(json.utf8)))
  }

  /// Returns the first key of the next page, given the list's key prefix.
  public func key(prefix: Bytes) -> Bytes { prefix + Bytes(start.utf8) }
}
