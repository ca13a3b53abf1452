public import APIMachinery
internal import Documents
public import Primitives

/// Where a list goes on that was answered in parts, in the form that kube-apiserver gives it, so that a client can go on
/// with either server.
public struct ContinueToken: Hashable, Sendable {
  /// The revision that the first part was read at; nil for the newest one.
  public var revision: Revision?
  /// The first key that is meant, behind what all keys of the list begin with.
  public var start: String

  private static let version = "meta.k8s.io/v1"

  /// Goes on at a key.
  public init(revision: Revision?, start: String) {
    self.revision = revision
    self.start = start
  }

  /// Goes on behind the last object of a part.
  /// - Parameter key: its key.
  /// - Parameter prefix: what all keys of the list begin with.
  public init(after key: Bytes, prefix: Bytes, revision: Revision) {
    invariant(key.starts(with: prefix), "a key lies outside of the list")
    self.revision = revision
    start = String(decoding: key[prefix.count...], as: UTF8.self) + "\0"
  }

  /// Reads a token that a client sends back.
  public init(_ text: String) throws(APIError) {
    let json = try Self.decoded(text)
    guard let value = try? Value(json: json) else {
      throw Self.invalid(": \(JSONErrorMessage.text(json) ?? "the document is too deep")")
    }
    guard value["v"]?.text == Self.version else {
      throw Self.invalid(
        ": server does not recognize this encoded version \(value["v"]?.text ?? "")")
    }
    let suffix = "(version \(Self.version))"
    guard let revision = value["rv"]?.integerValue, revision != 0 else {
      throw Self.invalid(": incorrect encoded start resourceVersion \(suffix)")
    }
    guard let start = value["start"]?.text, !start.isEmpty else {
      throw Self.invalid(": encoded start key empty \(suffix)")
    }
    self.revision = revision > 0 ? Revision(revision) : nil
    self.start =
      String(start.utf8.first == UInt8(ascii: "/") ? start.utf8.dropFirst() : start.utf8[...]) ?? ""
    // Nothing may lead out of the list.
    let parts = self.start.utf8.split(
      separator: UInt8(ascii: "/"), omittingEmptySubsequences: false)
    guard
      parts.allSatisfy({
        !$0.isEmpty && !$0.elementsEqual(".".utf8) && !$0.elementsEqual("..".utf8)
      })
    else { throw Self.invalid(": \(start)") }
  }

  private static func invalid(_ reason: String) -> APIError {
    .badRequest("invalid continue token: continue key is not valid\(reason)")
  }

  /// Base64 for URLs, without padding.
  private static func decoded(_ text: String) throws(APIError) -> Bytes {
    let digits = text.utf8.map { byte -> UInt8 in
      switch byte {
      case UInt8(ascii: "-"): UInt8(ascii: "+")
      case UInt8(ascii: "_"): UInt8(ascii: "/")
      // These have no meaning here, or stand for something else.
      case UInt8(ascii: "+"), UInt8(ascii: "/"), UInt8(ascii: "="), 0x0a, 0x0d: UInt8(ascii: "!")
      default: byte
      }
    }
    let padding = String(repeating: "=", count: (4 - digits.count % 4) % 4)
    let plain = String(decoding: digits, as: UTF8.self) + padding
    guard let bytes = Base64.decoded(plain) else {
      throw invalid(
        ": illegal base64 data at input byte \(Base64.firstInvalidOffset(in: plain) ?? digits.count)"
      )
    }
    return bytes
  }

  /// The same place in the newest state: for clients that would rather go on than begin anew when the revision is gone.
  public var atLatestRevision: ContinueToken { ContinueToken(revision: nil, start: start) }

  /// The token as clients carry it.
  public var text: String {
    // That server puts a slash in front where a revision is meant, and reads both.
    let path = (revision == nil ? "" : "/") + start
    let start = String(decoding: Value.string(path).goJSON, as: UTF8.self)
    let json = #"{"v":"\#(Self.version)","rv":\#(revision?.rawValue ?? -1),"start":\#(start)}"#
    let encoded = Base64.encoded(Bytes(json.utf8)).utf8.compactMap { byte -> UInt8? in
      switch byte {
      case UInt8(ascii: "+"): UInt8(ascii: "-")
      case UInt8(ascii: "/"): UInt8(ascii: "_")
      case UInt8(ascii: "="): nil
      default: byte
      }
    }
    return String(decoding: encoded, as: UTF8.self)
  }

  /// The first key that is meant.
  /// - Parameter prefix: what all keys of the list begin with.
  public func key(prefix: Bytes) -> Bytes { prefix + Bytes(start.utf8) }
}
