internal import Glibc
internal import KeelsonArchive
internal import KeelsonDocuments
internal import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import KeelsonURLs
internal import Synchronization

struct Credentials: Hashable, Sendable {
  var keyID: String
  var secret: String
  var sessionToken: String?
  /// The Unix time at which temporary credentials end.
  var expiry: Int64?
  /// Where they came from, for messages.
  var source: String
}

/// Finds credentials where the AWS SDKs do, and caches them: environment variables, web identity, the shared files, the
/// container endpoint and the instance metadata service. The first source that is configured decides. If it
/// is incomplete or not supported, that is an error, because the next source has another identity.
///
/// Source: https://docs.aws.amazon.com/sdkref/latest/guide/standardized-credentials.html.
final class CredentialChain: Sendable {
  private let http: BlockingHTTPClient
  private let cache = Mutex<(credentials: Credentials, renewal: Int64)?>(nil)
  private var environment: [String: String] { http.environment }

  /// How long before their end credentials are renewed, and how often at most.
  private static let renewalSeconds: Int64 = 900
  private static let pauseSeconds: Int64 = 60
  /// The hosts besides loopback that may serve container credentials without TLS: those of ECS and of EKS Pod Identity.
  private static let containerHosts = ["169.254.170.2", "169.254.170.23", "fd00:ec2::23"]

  init(_ http: BlockingHTTPClient) { self.http = http }

  /// Discards the cached credentials, after the storage has rejected them.
  func invalidate() { cache.withLock { $0 = nil } }

  func credentials(region: String, now: Int64 = Int64(time(nil))) throws -> Credentials {
    try cache.withLock { cache in
      if let cache, now < cache.renewal { return cache.credentials }
      var found: Credentials
      do { found = try find(region: region) } catch {
        // Outlast an outage of the source while the old credentials are valid.
        guard let old = cache?.credentials, old.expiry.map({ now < $0 }) ?? false else {
          throw error
        }
        found = old
      }
      // Permanent credentials are read again too, because a mounted file may have been rotated.
      let soonest = min(now + Self.pauseSeconds, found.expiry ?? .max)
      cache = (found, max(soonest, (found.expiry ?? 0) - Self.renewalSeconds))
      return found
    }
  }

  /// Throws if the variables and the shared files show that `credentials` will fail. It sends no request.
  func checkSettings() throws {
    let profile = try SharedProfile(environment)
    if try fromVariables() != nil { return }
    try Self.checkIsSupported(profile)
    if try webIdentity() == nil { _ = try from(profile) }
  }

  private static func checkIsSupported(_ profile: SharedProfile) throws {
    // Some SDKs prefer such a profile to a web identity, and all of them to the machine's role.
    if let setting = profile.unsupportedSetting {
      throw BackupFailure(
        description:
          "the AWS profile \(profile.name) has \(setting), which Keelson does not support."
          + " Give its credentials in variables, as 'aws configure export-credentials --format env'"
          + " prints them, or name another profile in AWS_PROFILE")
    }
  }

  private func find(region: String) throws -> Credentials {
    let profile = try SharedProfile(environment)
    if let found = try fromVariables() { return found }

    try Self.checkIsSupported(profile)
    if let found = try fromWebIdentity(region: region) ?? from(profile) ?? fromContainer()
      ?? fromInstance()
    {
      return found
    }
    throw BackupFailure(
      description:
        "there are no S3 credentials: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or provide a web"
        + " identity, a shared credentials file, or a role for the container or the instance")
  }

  private static func credentials(
    _ keyID: String?, _ secret: String?, _ token: String?, expiry: String? = nil,
    from source: String
  ) throws -> Credentials {
    // A Kubernetes Secret that was made with `echo` ends in a newline.
    guard let keyID = keyID.map(trimmed), let secret = secret.map(trimmed), !keyID.isEmpty,
      !secret.isEmpty
    else {
      throw BackupFailure(
        description: "the S3 credentials from \(source) lack the key ID or the secret")
    }
    return Credentials(
      keyID: keyID, secret: secret,
      sessionToken: token.map(trimmed).flatMap { $0.isEmpty ? nil : $0 },
      expiry: expiry.flatMap { Timestamp.seconds(ByteString($0)) }, source: source)
  }

  static func trimmed(_ text: some StringProtocol) -> String {
    let start = text.drop { $0.isWhitespace || $0 == "\u{feff}" }
    return String(start.dropLast(start.reversed().prefix(while: \.isWhitespace).count))
  }

  static func text(ofFile path: String) throws(BackupFailure) -> String {
    trimmed(String(decoding: try BlockingHTTPClient.contents(of: path), as: UTF8.self))
  }

  private func address(_ text: String, in variable: String) throws -> HTTPAddress {
    guard let address = HTTPAddress(text) else {
      throw BackupFailure(description: "\(variable) is not a URL")
    }
    return address
  }

  /// Sends a request to a source of credentials, and returns the body of a successful response.
  private func fetch(
    _ request: HTTP1Request, from address: HTTPAddress, _ source: String, usesProxy: Bool = false
  ) throws -> Bytes {
    let response = try http.send(
      request, to: address, seconds: usesProxy ? 10 : 2, usesProxy: usesProxy)
    guard response.status == 200 else {
      let error = XMLElement.parse(response.body)?["Error"]
      throw CredentialRefusal(source: source, response: S3Error(status: response.status, error))
    }
    return response.body
  }

  private func webIdentity() throws -> (role: String, file: String)? {
    guard let file = environment["AWS_WEB_IDENTITY_TOKEN_FILE"] else {
      if environment["AWS_ROLE_ARN"] == nil { return nil }
      throw BackupFailure(description: "AWS_ROLE_ARN needs AWS_WEB_IDENTITY_TOKEN_FILE")
    }
    guard let role = environment["AWS_ROLE_ARN"] else {
      throw BackupFailure(description: "AWS_WEB_IDENTITY_TOKEN_FILE needs AWS_ROLE_ARN")
    }
    return (role, file)
  }

  private func fromWebIdentity(region: String) throws -> Credentials? {
    guard let (role, file) = try webIdentity() else { return nil }
    let url =
      environment["AWS_ENDPOINT_URL_STS"] ?? environment["AWS_ENDPOINT_URL"]
      ?? S3Client.awsURL("sts", region)
    let address = try address(url, in: "AWS_ENDPOINT_URL_STS")
    let form = [
      ("Action", "AssumeRoleWithWebIdentity"), ("Version", "2011-06-15"), ("RoleArn", role),
      ("RoleSessionName", environment["AWS_ROLE_SESSION_NAME"] ?? "keelson"),
      ("WebIdentityToken", try Self.text(ofFile: file)),
    ]
    var request = HTTP1Request("POST", address.path.isEmpty ? "/" : address.path)
    request.headers = [("content-type", "application/x-www-form-urlencoded")]
    request.body = Bytes(form.map { "\($0)=\(percentEncoded($1))" }.joined(separator: "&").utf8)
    let body = try fetch(request, from: address, "STS", usesProxy: true)
    let found = XMLElement.parse(body)?["AssumeRoleWithWebIdentityResult"]?["Credentials"]
    return try Self.credentials(
      found?["AccessKeyId"]?.text, found?["SecretAccessKey"]?.text, found?["SessionToken"]?.text,
      expiry: found?["Expiration"]?.text, from: "the web identity")
  }

  private func fromVariables() throws -> Credentials? {
    let names = ["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN"]
    if let found = try Self.keys(names, { environment[$0] }, from: "the environment") {
      return found
    }
    // Only some SDKs read these.
    if let name = ["AWS_ACCESS_KEY", "AWS_SECRET_KEY"].first(where: { environment[$0] != nil }) {
      throw BackupFailure(
        description: "Keelson does not support \(name): set \(names[0]) and \(names[1])")
    }
    return nil
  }

  private func from(_ profile: SharedProfile) throws -> Credentials? {
    let names = ["aws_access_key_id", "aws_secret_access_key", "aws_session_token"]
    if let found = try Self.keys(names, { profile[$0] }, from: "the AWS profile \(profile.name)") {
      return found
    }
    if let reason = profile.unreadFile {
      throw BackupFailure(description: "cannot read the AWS profile \(profile.name): \(reason)")
    }
    if profile.selector == nil { return nil }
    throw BackupFailure(description: "the AWS profile \(profile.name) has no \(names[0])")
  }

  /// Reads the settings for a key's ID, its secret and a session token. Returns nil if none is set.
  private static func keys(_ names: [String], _ value: (String) -> String?, from source: String)
    throws -> Credentials?
  {
    guard let given = names.first(where: { value($0) != nil }) else { return nil }
    if let missing = names.prefix(2).first(where: { value($0) == nil }) {
      throw BackupFailure(description: "\(source) has \(given), but no \(missing)")
    }
    return try credentials(value(names[0]), value(names[1]), value(names[2]), from: source)
  }

  private func fromContainer() throws -> Credentials? {
    let variable = "AWS_CONTAINER_CREDENTIALS_FULL_URI"
    let relative = environment["AWS_CONTAINER_CREDENTIALS_RELATIVE_URI"].map {
      "http://\(Self.containerHosts[0])\($0)"
    }
    guard let url = relative ?? environment[variable] else { return nil }
    let address = try address(url, in: variable)
    guard address.isSecure || address.isLoopback || Self.containerHosts.contains(address.host)
    else {
      throw BackupFailure(
        description: "\(variable) must use https, or name this machine or the container agent")
    }
    var request = HTTP1Request("GET", address.path.isEmpty ? "/" : address.path)
    let token = try environment["AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"].map(Self.text(ofFile:))
    if let token = token ?? environment["AWS_CONTAINER_AUTHORIZATION_TOKEN"] {
      request.headers = [("authorization", ByteString(token))]
    }
    return try credentials(request, from: address, "the container endpoint")
  }

  /// Asks version 2 of the instance metadata service. Returns nil if it is disabled or unreachable.
  private func fromInstance() throws -> Credentials? {
    if environment["AWS_EC2_METADATA_DISABLED"]?.lowercased() == "true" { return nil }
    let (variable, source) = ("AWS_EC2_METADATA_SERVICE_ENDPOINT", "the instance metadata service")
    let address = try address(environment[variable] ?? "http://169.254.169.254", in: variable)
    var request = HTTP1Request("PUT", "/latest/api/token")
    request.headers = [("x-aws-ec2-metadata-token-ttl-seconds", "60")]
    let token: Bytes
    do { token = try fetch(request, from: address, source) } catch is TransportError { return nil }
    request = HTTP1Request("GET", "/latest/meta-data/iam/security-credentials/")
    request.headers = [
      ("x-aws-ec2-metadata-token", ByteString(Self.trimmed(String(decoding: token, as: UTF8.self))))
    ]
    let role = try fetch(request, from: address, source).prefix { $0 > 0x20 }
    request.path += percentEncoded(String(decoding: role, as: UTF8.self))
    return try credentials(request, from: address, source)
  }

  private func credentials(_ request: HTTP1Request, from address: HTTPAddress, _ source: String)
    throws -> Credentials
  {
    let body = try fetch(request, from: address, source)
    let json = try? Value(json: body)
    func field(_ name: ByteString) -> String? { json?[name]?.string.map(String.init) }
    return try Self.credentials(
      field("AccessKeyId"), field("SecretAccessKey"), field("Token"),
      expiry: field("Expiration"), from: source)
  }
}
