internal import APIMachinery
public import Authorization
public import Identity
internal import Primitives
internal import Synchronization

/// What is known of clients before any of them comes: how they prove who they are.
public struct AuthenticationOptions: Sendable {
  /// How the tokens of service accounts are made, and which count.
  public var tokenRules = TokenRules()
  /// Somebody else whose tokens count; nil: nobody's do.
  public var openID: OpenIDConfiguration?
  /// Whether those tokens count by which machines become nodes.
  public var acceptsBootstrapTokens = false
  private let administrator: UserInfo
  private let administratorToken: SharedToken
  private let tokens: StaticTokens

  /// - Parameter administrator: the name of whoever has `token`, and may do everything.
  /// - Parameter token: the bearer token; nil: there is none.
  /// - Parameter others: the tokens of others.
  public init(administrator: String, token: String?, others: StaticTokens = StaticTokens()) {
    self.administrator = .administrator(administrator)
    administratorToken = SharedToken(token)
    tokens = others
  }

  /// Gives the administrator another token, and has the former one end, for all copies of this value.
  public func replaceAdministratorToken(_ token: String) {
    administratorToken.bytes.withLock { $0 = Bytes(token.utf8) }
  }

  /// Whose token a text is; nil if nobody wrote it down. The time that it takes does not tell where it differs from another.
  func requester(withToken text: String) -> UserInfo? {
    if administratorToken.isSame(as: text) { return administrator }
    return tokens.user(of: text).map {
      UserInfo($0.name, uid: $0.uid, groups: $0.groups)
    }
  }
}

/// A token that can be replaced.
private final class SharedToken: Sendable {
  let bytes: Mutex<Bytes?>

  init(_ token: String?) { bytes = Mutex(token.map { Bytes($0.utf8) }) }

  /// Whether a text is the token. The time that it takes tells at most how long that is.
  func isSame(as text: String) -> Bool {
    var text = text
    return bytes.withLock { token in
      guard let token else { return false }
      return text.withUTF8 { given in
        guard given.count == token.count else { return false }
        var difference: UInt8 = 0
        for index in token.indices { difference |= unsafe token[index] ^ given[index] }
        return difference == 0
      }
    }
  }
}
