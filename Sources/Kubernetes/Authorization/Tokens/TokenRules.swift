/// How tokens of service accounts are made, and which count, in the terms of kube-apiserver's flags.
public struct TokenRules: Hashable, Sendable {
  /// Who issues them: the first one does, and tokens of the others count as well.
  public var issuers = ["https://kubernetes.default.svc"]
  /// For whom those are that count for the API itself, and that say nothing else; empty: for the first issuer.
  public var apiAudiences: [String] = []
  /// Seconds that a token may last; nil: as many as somebody asks for.
  public var secondsMax: Int64?
  /// Whether the usual tokens of pods last a year, for programs that read theirs only once.
  public var extendsTokenExpiration = true
  /// Where others get the keys; nil: from the members.
  public var keysURL: String?

  /// What counts where no flag is given.
  public init() {}

  /// Whether somebody issues tokens of service accounts that count.
  public func accepts(issuer name: String) -> Bool {
    name == ServiceAccountClaims.legacyIssuer || issuers.contains(name)
  }

  /// For whom tokens are that count for the API itself.
  public var audiences: [String] { apiAudiences.isEmpty ? [issuers[0]] : apiAudiences }
}
