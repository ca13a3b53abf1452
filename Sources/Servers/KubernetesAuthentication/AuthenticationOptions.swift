package import KeelsonAPIMachinery
public import KeelsonAuthentication
public import KeelsonIdentity
public import KeelsonPrimitives
internal import Synchronization

public struct AuthenticationOptions: Sendable {
  /// What happens to a request without credentials.
  public enum Anonymous: Sendable {
    /// It gets only health checks, the version and OIDC discovery, whatever is bound.
    case restricted
    /// RBAC decides.
    case authorized
    /// It gets 401.
    case rejected
  }

  public var anonymous = Anonymous.restricted
  /// Token keys from files. A private key signs in place of the stored ones, and the others only verify.
  public var tokenKeys: [TokenKey] = []
  /// Signs in place of any private key.
  package var externalSigner: ExternalSigner?
  package var frontProxy: FrontProxyAuthenticator?
  public var tokenRules = TokenRules()
  /// The trusted OIDC issuers.
  public var openID: [OpenIDConfiguration] = []
  package var tokenWebhook: ReviewWebhookOptions?
  /// The only paths on which anonymous requests are accepted; empty for all.
  package var anonymousPaths: [ByteString] = []
  /// Whether bootstrap tokens, with which nodes join, are accepted.
  public var acceptsBootstrapTokens = false
  private let administrator: UserInfo
  private let administratorToken: SharedToken
  private let tokens: StaticTokens

  /// - Parameter administrator: the user name that `token` authenticates, which bypasses authorization.
  /// - Parameter token: the administrator's bearer token, if any.
  /// - Parameter others: the static tokens of other users.
  public init(administrator: ByteString, token: ByteString?, others: StaticTokens = StaticTokens())
  {
    self.administrator = .administrator(administrator)
    administratorToken = SharedToken(token)
    tokens = others
  }

  var acceptsUserTokens: Bool { !tokens.isEmpty || !openID.isEmpty || tokenWebhook != nil }

  /// Replaces the administrator's token in all copies of this value. The old token stops working.
  /// - Parameter notBefore: the time of the revocation that created the token, or zero. A later revocation ends it.
  public func replaceAdministratorToken(_ token: ByteString, notBefore: Int64 = 0) {
    administratorToken.state.withLock { $0 = (Bytes(token.utf8), notBefore) }
  }

  /// Returns the user of a static token, or nil if the token is unknown. The timing does not reveal where tokens
  /// differ.
  package func requester(withToken text: ByteString, unless revoked: RevokedCredentials? = nil)
    -> UserInfo?
  {
    if let notBefore = administratorToken.notBefore(ifSameAs: text) {
      return revoked?.administratorNotBefore ?? 0 > notBefore ? nil : administrator
    }
    return tokens.user(of: text).map {
      UserInfo($0.name, uid: $0.uid, groups: $0.groups)
    }
  }
}

private final class SharedToken: Sendable {
  let state: Mutex<(bytes: Bytes, notBefore: Int64)?>

  init(_ token: ByteString?) { state = Mutex(token.map { (Bytes($0.utf8), 0) }) }

  /// Compares in constant time, which reveals at most the token's length.
  func notBefore(ifSameAs text: ByteString) -> Int64? {
    return state.withLock { state in
      guard let (token, notBefore) = state else { return nil }
      return text.withUTF8 { given in
        guard given.count == token.count else { return nil }
        var difference: UInt8 = 0
        for index in token.indices { difference |= unsafe token[index] ^ given[index] }
        return difference == 0 ? notBefore : nil
      }
    }
  }
}
