/// All that is wrong with an expression, before it runs.
public struct ExpressionIssues: Error, Hashable, Sendable {
  /// One thing that is wrong.
  public struct Issue: Hashable, Sendable {
    /// What it is, such as "undefined field 'a'".
    public let message: String
    /// From 1.
    public let line: Int
    /// In characters, from 1.
    public let column: Int
    /// The name of a function that is not known here. Another server may have it.
    public let missingFunction: String?
    /// The line's text.
    fileprivate let text: String
  }

  /// In the order of the expression; at least one.
  public let issues: [Issue]

  /// The first function that is not known here, if nothing else is wrong.
  public var missingFunction: String? {
    issues.allSatisfy { $0.missingFunction != nil } ? issues.first?.missingFunction : nil
  }

  init(_ errors: [SyntaxError], in source: String) {
    let bytes = Array(source.utf8)
    issues = errors.sorted { $0.offset < $1.offset }.map { error in
      let index = min(error.offset, bytes.count)
      let before = bytes[..<index].split(separator: 0x0a, omittingEmptySubsequences: false)
      let column = String(decoding: before.last ?? [], as: UTF8.self).unicodeScalars.count + 1
      let start = index - (before.last?.count ?? 0)
      return Issue(
        message: error.message, line: before.count, column: column,
        missingFunction: error.missingFunction,
        text: String(decoding: bytes[start...].prefix { $0 != 0x0a }, as: UTF8.self))
    }
  }

  /// The issues with their places, in the form that Kubernetes' users know:
  ///
  /// ```
  /// ERROR: <input>:1:5: undefined field 'sise'
  ///  | self.sise > 0
  ///  | ....^
  /// ```
  public var text: String {
    issues.map { issue in
      "ERROR: <input>:\(issue.line):\(issue.column): \(issue.message)\n | \(issue.text)\n | "
        + String(repeating: ".", count: issue.column - 1) + "^"
    }.joined(separator: "\n")
  }
}
