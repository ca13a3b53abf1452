public import KeelsonPrimitives

/// The static bearer tokens of `--token-auth-file`, in kube-apiserver's format.
///
/// Source: "Static token file" in https://kubernetes.io/docs/reference/access-authn-authz/authentication.
public struct StaticTokens: Sendable {
  public struct User: Hashable, Sendable {
    public var name: ByteString
    public var uid: ByteString
    public var groups: [ByteString]
  }

  private var users: [Bytes: User] = [:]

  private static let byteOrderMark: Bytes = [0xEF, 0xBB, 0xBF]

  public init() {}

  /// Parses CSV (RFC 4180) with the columns token, user name, UID and optional groups, which are quoted if there are
  /// several. The last line for a token wins. Lines may end with CR, and spaces after commas are ignored.
  /// - Throws: `IdentityError.options` for malformed input.
  public init(_ text: Bytes) throws(IdentityError) {
    // Reject invalid UTF-8, because replacing it could make two different names equal.
    guard String(validating: text, as: UTF8.self) != nil else { throw .options("it is not UTF-8") }
    // Skip the byte-order mark that some editors add.
    let start = text.starts(with: Self.byteOrderMark) ? Self.byteOrderMark.count : 0
    for (line, fields) in try Self.records(Bytes(text[start...])) {
      guard fields.count >= 3 else {
        throw .options(
          "line \(line): at least token, user name and user identifier are expected,"
            + " with commas between them")
      }
      guard !fields[0].isEmpty, !fields[1].isEmpty else {
        throw .options("line \(line): the \(fields[0].isEmpty ? "token" : "user name") is empty")
      }
      let groups = (fields.count > 3 ? fields[3] : "").split(separator: ",")
        .map { ByteString($0.drop { $0 == " " }) }.filter { !$0.isEmpty }
      users[Bytes(fields[0].utf8)] = User(name: fields[1], uid: fields[2], groups: groups)
    }
  }

  package var isEmpty: Bool { users.isEmpty }

  /// Returns a token's user, or nil. The hash table is seeded per process, so the lookup time reveals nothing.
  public func user(of token: ByteString) -> User? { users[Bytes(token.utf8)] }

  // MARK: Comma-separated values

  private static func records(_ text: Bytes) throws(IdentityError) -> [(Int, [ByteString])] {
    var records: [(Int, [ByteString])] = []
    var fields: [Bytes] = [[]]
    var line = 1
    var start = 1
    var isQuoted = false
    var wasQuoted = false
    func end() {
      if fields != [[]] || wasQuoted {
        records.append((start, fields.map { ByteString(decoding: $0) }))
      }
      fields = [[]]
      wasQuoted = false
      start = line + 1
    }
    var index = 0
    while index < text.count {
      let byte = text[index]
      let next = index + 1 < text.count ? text[index + 1] : nil
      index += 1
      switch byte {
      case UInt8(ascii: "\"") where isQuoted && next == byte:
        fields[fields.count - 1].append(byte)
        index += 1
      case UInt8(ascii: "\"") where isQuoted: isQuoted = false
      case UInt8(ascii: "\"") where fields[fields.count - 1].isEmpty && !wasQuoted:
        (isQuoted, wasQuoted) = (true, true)
      case UInt8(ascii: "\""): throw .options("line \(line): unexpected quote inside a value")
      case UInt8(ascii: ",") where !isQuoted:
        fields.append([])
        wasQuoted = false
      case UInt8(ascii: "\r") where next == UInt8(ascii: "\n"): continue
      case UInt8(ascii: "\n"), UInt8(ascii: "\r"):
        if isQuoted { fields[fields.count - 1].append(byte) } else { end() }
        line += 1
      case _ where wasQuoted && !isQuoted:
        throw .options("line \(line): unexpected text after a closing quote")
      case UInt8(ascii: " ") where !isQuoted && fields[fields.count - 1].isEmpty: continue
      default: fields[fields.count - 1].append(byte)
      }
    }
    if isQuoted { throw .options("line \(start): a quote is not closed") }
    end()
    return records
  }
}
