package import KeelsonAPIMachinery
package import KeelsonPrimitives

/// The authorizer of `--authorization-mode=ABAC`, which allows what one of its policies allows.
package struct ABACAuthorizer: Authorizer {
  private var policies: [ABACPolicy] = []

  /// Parses a file with a JSON object on each line. It may have empty lines, and comments after `#`.
  package init(_ text: Bytes) throws(ConfigurationField.Failure) {
    let byteOrderMark: Bytes = [0xEF, 0xBB, 0xBF]
    let lines = text.dropFirst(text.starts(with: byteOrderMark) ? byteOrderMark.count : 0)
      .split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)

    for (number, line) in zip(1..., lines) {
      let content = line.drop { $0 <= UInt8(ascii: " ") }
      if content.isEmpty || content.first == UInt8(ascii: "#") { continue }
      do {
        policies.append(try ABACPolicy(ConfigurationField(jsonObject: Bytes(content))))
      } catch {
        throw ConfigurationField.Failure(description: "line \(number): \(error.description)")
      }
    }
  }

  package func allows(_ request: AuthorizationAttributes, to user: UserInfo) -> Bool {
    policies.contains { $0.applies(to: user) && $0.covers(request) }
  }

  package func reason(for request: AuthorizationAttributes, of user: UserInfo) -> ByteString {
    allows(request, to: user) ? "" : "No policy matched."
  }

  package func rules(for user: UserInfo, in namespace: ByteString) -> (
    rules: [PolicyRule], resolutionError: ByteString
  ) {
    (policies.filter { $0.applies(to: user) }.flatMap { $0.rules(in: namespace) }, "")
  }

  package func rules(ofRole name: ByteString, in namespace: ByteString) -> [PolicyRule]? { nil }
}
