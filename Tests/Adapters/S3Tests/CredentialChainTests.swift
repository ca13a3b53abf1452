import Foundation
import Testing

@testable import KeelsonS3

@Suite("Sources of S3 credentials")
struct CredentialChainTests {
  private static let keys = "aws_access_key_id = file\naws_secret_access_key = s\n"
  private static let variables = ["AWS_ACCESS_KEY_ID": "variable", "AWS_SECRET_ACCESS_KEY": "s"]

  /// Returns the ID of the key that is found, or the error.
  private func outcome(config: String, _ variables: [String: String] = [:]) throws -> String {
    let url = FileManager.default.temporaryDirectory.appending(path: UUID().uuidString)
    try config.write(to: url, atomically: true, encoding: .utf8)
    defer { try? FileManager.default.removeItem(at: url) }

    // The container's role comes later in the chain, and shows itself by an error without any request.
    let environment = [
      "AWS_CONFIG_FILE": url.path, "AWS_EC2_METADATA_DISABLED": "true",
      "AWS_CONTAINER_CREDENTIALS_FULL_URI": "nonsense",
    ].merging(variables) { $1 }
    let http = BlockingHTTPClient(environment: environment, caFile: nil) { false }
    do { return try CredentialChain(http).credentials(region: "r").keyID } catch {
      return "\(error)"
    }
  }

  @Test("a profile without credentials leaves the choice to the later sources")
  func fallsThrough() throws {
    let found = try outcome(config: "[default]\nregion = r\n[profile other]\nrole_arn = a\n")
    #expect(found == "AWS_CONTAINER_CREDENTIALS_FULL_URI is not a URL")
  }

  @Test(
    "an unsupported setting of a profile is named, unless variables have keys",
    arguments: [
      "credential_process", "role_arn", "source_profile", "credential_source", "sso_session",
      "sso_start_url", "web_identity_token_file", "login_session",
    ], ["", keys])
  func unsupported(setting: String, rest: String) throws {
    let config = "[default]\n\(setting) = x\n\(rest)"
    #expect(try outcome(config: config).contains("has \(setting), which Keelson does not support"))
    #expect(try outcome(config: config, Self.variables) == "variable")
  }

  @Test(
    "an incomplete source is named",
    arguments: [
      ("", ["AWS_ACCESS_KEY_ID": "a"], "but no AWS_SECRET_ACCESS_KEY"),
      ("", ["AWS_SECRET_ACCESS_KEY": "a"], "but no AWS_ACCESS_KEY_ID"),
      ("", ["AWS_SESSION_TOKEN": "a"], "but no AWS_ACCESS_KEY_ID"),
      ("", ["AWS_ACCESS_KEY": "a"], "does not support AWS_ACCESS_KEY"),
      ("", ["AWS_ROLE_ARN": "a"], "needs AWS_WEB_IDENTITY_TOKEN_FILE"),
      ("", ["AWS_PROFILE": "a"], "AWS_PROFILE names the AWS profile a"),
      ("", ["AWS_DEFAULT_PROFILE": "a"], "AWS_DEFAULT_PROFILE names the AWS profile a"),
      ("", ["AWS_SHARED_CREDENTIALS_FILE": "/nonexistent"], "AWS_SHARED_CREDENTIALS_FILE"),
      ("[profile a]", ["AWS_PROFILE": "a"], "has no aws_access_key_id"),
      ("[default]\naws_secret_access_key = s", [:], "but no aws_access_key_id"),
    ] as [(String, [String: String], String)])
  func incomplete(config: String, variables: [String: String], message: String) throws {
    let found = try outcome(config: config, variables)
    #expect(found.contains(message), "\(found)")
  }

  @Test("a named profile supplies its keys", arguments: ["AWS_PROFILE", "AWS_DEFAULT_PROFILE"])
  func named(variable: String) throws {
    #expect(try outcome(config: "[profile a]\n" + Self.keys, [variable: "a"]) == "file")
  }
}
