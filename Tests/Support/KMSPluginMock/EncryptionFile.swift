import KeelsonPrimitives

/// Builds EncryptionConfiguration files.
public enum EncryptionFile {
  public static let identity = "identity: {}"

  /// Returns a provider with named keys. A key's secret is 32 times the last byte of its name, plus `salt`.
  public static func provider(_ kind: String, _ names: String..., salt: UInt8 = 0) -> String {
    let keys = names.map {
      "{name: \($0), secret: '\(Base64.encoded(Bytes(repeating: ($0.utf8.last ?? 0) &+ salt, count: 32)))'}"
    }
    return "\(kind): {keys: [\(keys.joined(separator: ", "))]}"
  }

  /// - Parameter rules: the providers of each list of resources, such as `secrets, '*.apps'`.
  public static func text(_ rules: KeyValuePairs<String, [String]>) -> String {
    "apiVersion: apiserver.config.k8s.io/v1\nkind: EncryptionConfiguration\nresources:\n"
      + rules.map { "- resources: [\($0)]\n  providers:\n" + $1.map { "  - \($0)\n" }.joined() }
      .joined()
  }
}
