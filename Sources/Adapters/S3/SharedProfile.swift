internal import Glibc
internal import KeelsonArchive

/// The selected profile of the AWS SDKs' shared files.
///
/// Source: https://docs.aws.amazon.com/sdkref/latest/guide/file-format.html.
struct SharedProfile {
  /// The settings of each section. One that is nested in another is named `OUTER.INNER`.
  private var sections: [String: [String: String]] = [:]
  let name: String
  /// The variable that has selected the profile; nil for the default one.
  let selector: String?
  /// Why a file that may have had the profile's credentials was not read.
  private(set) var unreadFile: String?

  /// The settings with which the SDKs obtain other credentials than a profile's own keys.
  private static let unsupportedSettings = [
    "role_arn", "source_profile", "credential_source", "web_identity_token_file", "sso_session",
    "sso_start_url", "sso_account_id", "sso_role_name", "login_session", "credential_process",
  ]

  /// Reads both files. The settings of the credentials file override those of the config file.
  init(_ environment: [String: String]) throws(BackupFailure) {
    selector = ["AWS_PROFILE", "AWS_DEFAULT_PROFILE"].first { environment[$0] != nil }
    name = selector.flatMap { environment[$0] } ?? "default"
    for (variable, file) in [
      ("AWS_CONFIG_FILE", "config"), ("AWS_SHARED_CREDENTIALS_FILE", "credentials"),
    ] {
      guard let path = environment[variable] ?? environment["HOME"].map({ "\($0)/.aws/\(file)" })
      else { continue }
      do {
        read(try CredentialChain.text(ofFile: path))
      } catch {
        if environment[variable] != nil {
          let reason = "\(variable): \(error)"
          guard error.kind == .notFound else { throw BackupFailure(description: reason) }
          unreadFile = reason
        } else if unsafe access(path, F_OK) == 0 {
          // Only a file that is there counts, because a service often cannot enter its home directory.
          unreadFile = "\(error)"
        }
      }
    }

    if let selector, sections[name] == nil {
      let cause = unreadFile.map { " (\($0))" } ?? ""
      throw BackupFailure(
        description: "\(selector) names the AWS profile \(name), which does not exist\(cause)")
    }
  }

  /// The first setting with a source of credentials that Keelson does not support.
  var unsupportedSetting: String? { Self.unsupportedSettings.first { self[$0] != nil } }

  subscript(setting: String) -> String? { sections[name]?[setting] }

  /// The endpoint for S3 in the profile's services or, without that, the one for all services.
  var s3Endpoint: String? {
    let services = self["services"].flatMap { sections["services \($0)"] }
    return services?["s3.endpoint_url"] ?? self["endpoint_url"]
  }

  private mutating func read(_ text: String) {
    var section = ""
    // The setting without a value, to which indented lines belong.
    var outer: String?
    for line in text.split(whereSeparator: \.isNewline) {
      let content = CredentialChain.trimmed(line)
      if content.hasPrefix("[") {
        let words = content.dropFirst().prefix { $0 != "]" }.split(whereSeparator: \.isWhitespace)
        let isProfile = words.count > 1 && words[0] == "profile"
        section = words.dropFirst(isProfile ? 1 : 0).joined(separator: " ")
        sections[section] = sections[section] ?? [:]
        outer = nil
        continue
      }

      let isComment = content.hasPrefix("#") || content.hasPrefix(";")
      guard !isComment, let equals = content.firstIndex(of: "=") else { continue }
      let key = CredentialChain.trimmed(content[..<equals]).lowercased()
      let value = CredentialChain.trimmed(content[equals...].dropFirst())
      if let outer, line.first?.isWhitespace == true {
        sections[section, default: [:]]["\(outer).\(key)"] = value
      } else if value.isEmpty {
        outer = key
      } else {
        sections[section, default: [:]][key] = value
        outer = nil
      }
    }
  }
}
