internal import KeelsonAuthentication
internal import KeelsonEtcdAPI
internal import KeelsonHTTPTransport
internal import KeelsonKubernetesAPI
internal import KeelsonKubernetesAuthentication
internal import KeelsonLinuxEnvironment
internal import KeelsonPrimitives
internal import Logging

/// The file of `--authentication-config`.
struct AuthenticationFile: Sendable {
  private static let flag = "authentication-config"

  let issuers: [OpenIDConfiguration]
  let anonymous: AuthenticationConfiguration.Anonymous?
  private let file: FollowedFile
  private let accountIssuers: [String]
  private let allowsSystemNames: Bool

  init?(_ values: FlagValues, besides accountIssuers: [String]) throws(FlagError) {
    guard let file = try FollowedFile(flag: Self.flag, values) else { return nil }
    try self.init(
      file.text, of: file, besides: accountIssuers,
      allowsSystemNames: values.flag("allow-oidc-system-names"))

    let excluded =
      FlagDefinition.all.map(\.name).filter { $0.hasPrefix("oidc-") }
      + (anonymous == nil ? [] : ["anonymous-auth"])
    if let other = excluded.first(where: values.isGiven) {
      throw FlagError(description: "--\(other) cannot be combined with this --\(Self.flag)")
    }
  }

  private init(
    _ text: Bytes, of file: FollowedFile, besides accountIssuers: [String], allowsSystemNames: Bool
  )
    throws(FlagError)
  {
    self.file = file
    self.accountIssuers = accountIssuers
    self.allowsSystemNames = allowsSystemNames
    do {
      let configuration = try AuthenticationConfiguration(
        text, besides: accountIssuers.map(ByteString.init))
      anonymous = configuration.anonymous
      issuers = try configuration.issuers.map { issuer in
        var result = OpenIDConfiguration(
          issuer.rules, methods: OpenIDConfiguration.methods,
          trust: try ServerTrust(authorities: issuer.authorities))
        result.rules.allowsSystemNames = allowsSystemNames
        result.discoveryURL = issuer.discoveryURL
        result.environment = Subprocess.environment
        return result
      }
    } catch { throw file.failure("\(error)") }
  }

  /// Applies changes of the file until the server stops. An invalid file changes nothing.
  func follow(for server: KubernetesServer, _ health: MemberHealth, _ logger: Logger) async {
    await file.follow(while: { server.api != nil }) { text throws(FlagError) in
      let new = try AuthenticationFile(
        text, of: file, besides: accountIssuers, allowsSystemNames: allowsSystemNames)
      guard new.anonymous == anonymous else {
        throw FlagError(description: "a change of anonymous needs a restart")
      }
      server.api?.replaceIssuers(new.issuers)
      logger.info(
        "reloaded the authentication configuration", metadata: ["issuers": "\(new.issuers.count)"])
    } report: { failure in
      let title =
        "the authentication configuration cannot be reloaded, and the previous one stays in use"
      health.report(
        [Problem(.authenticationNotApplied, title, error: failure)], from: .authentication)
    }
  }
}
