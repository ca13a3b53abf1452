public import KeelsonPrimitives

public struct ExpressionIssues: Error, Hashable, Sendable {
  public struct Issue: Hashable, Sendable {
    public let message: ByteString
    /// The 1-based line number.
    public let line: Int
    /// The 1-based column, in characters.
    public let column: Int
    /// The source line.
    fileprivate let text: ByteString
  }

  /// The errors in source order; never empty.
  public let issues: [Issue]

  init(_ errors: [SyntaxError], in source: ByteString) {
    let bytes = Array(source.utf8)
    issues = errors.sorted { $0.offset < $1.offset }.map { error in
      let index = min(error.offset, bytes.count)
      let before = bytes[..<index].split(separator: 0x0a, omittingEmptySubsequences: false)
      let column = ByteString(decoding: before.last ?? []).count + 1
      let start = index - (before.last?.count ?? 0)
      return Issue(
        message: error.message, line: before.count, column: column,
        text: ByteString(decoding: bytes[start...].prefix { $0 != 0x0a }))
    }
  }

  /// The errors in the format that kube-apiserver reports:
  ///
  /// ```
  /// ERROR: <input>:1:5: undefined field 'sise'
  ///  | self.sise > 0
  ///  | ....^
  /// ```
  public var text: ByteString {
    issues.map { issue in
      "ERROR: <input>:\(issue.line):\(issue.column): \(issue.message)\n | \(issue.text)\n | "
        + ByteString(repeating: ".", count: issue.column - 1) + "^"
    }.joined(separator: "\n")
  }
}
