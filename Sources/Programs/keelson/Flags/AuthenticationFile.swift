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
  private let path: String
  private let text: Bytes
  private let accountIssuers: [String]

  init?(_ values: FlagValues, besides accountIssuers: [String]) throws(FlagError) {
    let path = values.text(Self.flag)
    if path.isEmpty { return nil }
    try self.init(path, ConfigurationFile.bytes(of: path, flag: Self.flag), besides: accountIssuers)

    let excluded =
      FlagDefinition.all.map(\.name).filter { $0.hasPrefix("oidc-") }
      + (anonymous == nil ? [] : ["anonymous-auth"])
    if let other = excluded.first(where: values.isGiven) {
      throw FlagError(description: "--\(other) cannot be combined with this --\(Self.flag)")
    }
  }

  private init(_ path: String, _ text: Bytes, besides accountIssuers: [String]) throws(FlagError) {
    (self.path, self.text, self.accountIssuers) = (path, text, accountIssuers)
    do {
      let configuration = try AuthenticationConfiguration(
        text, besides: accountIssuers.map(ByteString.init))
      anonymous = configuration.anonymous
      issuers = try configuration.issuers.map { issuer in
        var result = OpenIDConfiguration(
          issuer.rules, methods: OpenIDConfiguration.methods,
          trust: try ServerTrust(authorities: issuer.authorities))
        result.discoveryURL = issuer.discoveryURL
        result.environment = Subprocess.environment
        return result
      }
    } catch { throw FlagError(description: "--\(Self.flag) \(path): \(error)") }
  }

  /// Applies changes of the file until the server stops. An invalid file changes nothing.
  func follow(for server: KubernetesServer, _ health: MemberHealth, _ logger: Logger) async {
    var applied = text
    while (try? await Task.sleep(for: .seconds(1))) != nil, let api = server.api {
      var failure: String?
      do throws(FlagError) {
        let text = try ConfigurationFile.bytes(of: path, flag: Self.flag)
        if text != applied {
          let new = try AuthenticationFile(path, text, besides: accountIssuers)
          guard new.anonymous == anonymous else {
            throw FlagError(description: "a change of anonymous needs a restart")
          }
          api.replaceIssuers(new.issuers)
          applied = text
          logger.info(
            "reloaded the authentication configuration",
            metadata: ["issuers": "\(new.issuers.count)"])
        }
      } catch { failure = error.description }
      let title =
        "the authentication configuration cannot be reloaded, and the previous one stays in use"
      health.report(
        [Problem(.authenticationNotApplied, title, error: failure)], from: .authentication)
    }
  }
}
