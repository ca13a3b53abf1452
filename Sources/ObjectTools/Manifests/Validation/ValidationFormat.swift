internal import KeelsonDocuments
internal import KeelsonObjectPrinting
package import KeelsonPrimitives

/// The output formats of `keelsonctl kube validate`.
package enum ValidationFormat: ByteString, CaseIterable, Sendable {
  case text, json, junit, sarif, github

  package func render(_ all: ManifestValidation.Findings) -> ByteString {
    var findings = all
    findings.errors = Self.merged(all.errors)
    findings.warnings = Self.merged(all.warnings)
    let summary = findings.summary
    let totals = "\(summary.applied) valid, \(summary.failed) invalid, \(summary.skipped) skipped"
    let coverage = Coverage(all)
    let warnings = coverage.warnings + findings.warnings
    let lines: [ByteString] =
      switch self {
      case .text: Self.messages(findings) + coverage.lines + [totals]
      case .json: [ByteString(decoding: Self.json(findings, coverage).json)]
      case .junit: Self.junit(findings)
      case .sarif: [ByteString(decoding: Self.sarif(findings.errors, warnings, coverage).json)]
      case .github:
        warnings.map { Self.workflowCommand("warning", $0) }
          + findings.errors.map { Self.workflowCommand("error", $0) }
          + [coverage.headline, totals].compactMap(\.self)
      }
    return lines.joined(separator: "\n") + "\n"
  }

  /// Returns each message about one source line once. Many overlays may render that line.
  private static func merged(_ messages: [ManifestError]) -> [ManifestError] {
    func key(_ error: ManifestError) -> ManifestError {
      ManifestError(file: error.file, position: error.position, message: error.message)
    }
    var counts = Dictionary(messages.map { (key($0), 1) }, uniquingKeysWith: +)

    return messages.compactMap { first in
      guard let count = counts.removeValue(forKey: key(first)) else { return nil }
      var error = first
      switch (count, exchange(&error.renderer, with: nil)) {
      case (1, nil): break
      case (1, let renderer?): error.message += " (rendered by \(renderer))"
      case (_, nil): error.message += " (\(count) times)"
      case (_, let renderer?): error.message += " (\(count) times, first rendered by \(renderer))"
      }
      return error
    }
  }

  private static func messages(_ findings: ManifestValidation.Findings) -> [ByteString] {
    findings.warnings.map { "Warning: \($0)" } + findings.errors.map(\.description)
  }

  private static func json(_ findings: ManifestValidation.Findings, _ coverage: Coverage) -> Value {
    let summary: Value.Object = [
      "checked": .integer(Int64(coverage.checked)),
      "invalid": .integer(Int64(findings.summary.failed)),
      "skipped": .integer(Int64(findings.summary.skipped)),
      "unchecked": .integer(Int64(coverage.unchecked)),
      "unrenderedCharts": .integer(Int64(coverage.charts)),
      "valid": .integer(Int64(findings.summary.applied)),
    ]
    return .object([
      "errors": .array(findings.errors.map(\.value)),
      "skipped": .array(findings.skipped.map(\.value)), "summary": .object(summary),
      "unchecked": coverage.value,
      "unknownVariables": .array(findings.unknownVariables.map(Value.string)),
      "warnings": .array(findings.warnings.map(\.value)),
    ])
  }

  /// One test case for each valid or skipped object, and for each error.
  private static func junit(_ findings: ManifestValidation.Findings) -> [ByteString] {
    func xml(_ text: ByteString) -> ByteString {
      escaped(
        TerminalText.printable(text),
        ["&": "&amp;", "<": "&lt;", ">": "&gt;", "\"": "&quot;", "\u{fffe}": "?", "\u{ffff}": "?"])
    }
    func testCase(
      _ file: ByteString, _ position: Position?, _ title: ByteString, _ body: ByteString
    ) -> ByteString {
      let name = xml((position.map { "\($0): " } ?? "") + title)
      return #"    <testcase classname="\#(xml(file))" name="\#(name)">\#(body)</testcase>"#
    }
    func testCases(_ messages: [ManifestError], as element: ByteString) -> [ByteString] {
      messages.map {
        testCase($0.file, $0.position, $0.message, #"<\#(element) message="\#(xml("\($0)"))"/>"#)
      }
    }

    let cases =
      testCases(findings.errors, as: "failure") + testCases(findings.skipped, as: "skipped")
      + findings.valid.map { testCase($0.file, $0.position, $0.title, "") }
    let counts = #"tests="\#(cases.count)" failures="\#(findings.errors.count)" errors="0""#
    return [
      #"<?xml version="1.0" encoding="UTF-8"?>"#, "<testsuites \(counts)>",
      #"  <testsuite name="keelsonctl kube validate" \#(counts) skipped="\#(findings.skipped.count)">"#,
    ] + cases + ["  </testsuite>", "</testsuites>"]
  }

  private static func sarif(
    _ errors: [ManifestError], _ warnings: [ManifestError], _ coverage: Coverage
  ) -> Value {
    func result(_ error: ManifestError, _ level: Value) -> Value {
      SARIF.result("manifest", level, error.message, in: error.file, at: error.position ?? .start)
    }
    let rule: Value.Object = [
      "id": "manifest", "shortDescription": .object(["text": "Problem in a Kubernetes manifest"]),
    ]
    // A code scanner needs a file for each result.
    let located = warnings.filter { !$0.namesNoFile }
    let general = warnings.filter(\.namesNoFile).map(\.description)
    let results = errors.map { result($0, "error") } + located.map { result($0, "warning") }
    return SARIF.log(results, rules: [.object(rule)], unseen: coverage.notes + general)
  }

  /// An annotation for GitHub Actions. A line break in the text would start another command.
  private static func workflowCommand(_ level: ByteString, _ message: ManifestError) -> ByteString {
    let inText: [Unicode.Scalar: ByteString] = ["%": "%25", "\r": "%0D", "\n": "%0A"]
    if message.namesNoFile {
      return TerminalText.printable(
        "::\(level)::\(escaped("\(message.file): \(message.message)", inText))")
    }
    let file = escaped(escaped(message.file, inText), [":": "%3A", ",": "%2C"])
    let place = message.position.map { ",line=\($0.line),col=\($0.column)" } ?? ""
    return TerminalText.printable(
      "::\(level) file=\(file)\(place)::\(escaped(message.message, inText))")
  }

  static func escaped(_ text: ByteString, _ escapes: [Unicode.Scalar: ByteString])
    -> ByteString
  {
    text.reduce(into: "") { $0 += escapes[$1] ?? ByteString($1) }
  }
}
