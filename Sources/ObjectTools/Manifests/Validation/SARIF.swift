package import KeelsonDocuments
internal import KeelsonObjectPrinting
package import KeelsonPrimitives

/// The Static Analysis Results Interchange Format, version 2.1.0.
package enum SARIF {
  package static func result(
    _ rule: ByteString, _ level: Value, _ message: ByteString, in file: ByteString?,
    at position: Position = .start
  ) -> Value {
    let result = Value.object([
      "level": level, "message": Self.message(message), "ruleId": .string(rule),
    ])
    guard let file else { return result }

    // GitHub does not find a file whose path starts with "./".
    var relative = file
    while relative.hasPrefix("./") {
      relative = ByteString(relative.dropFirst(2).drop { $0 == "/" })
    }
    let path = ValidationFormat.escaped(
      PercentEncoding.encoded(Bytes(relative.utf8)), [":": "%3A", "?": "%3F"])
    let location: Value.Object = [
      "artifactLocation": .object(["uri": .string(path.hasPrefix("/") ? "file://" + path : path)]),
      "region": .object([
        "startColumn": .integer(Int64(position.column)),
        "startLine": .integer(Int64(position.line)),
      ]),
    ]
    return result.with("locations", .array([.object(["physicalLocation": .object(location)])]))
  }

  /// Messages quote names from manifests, and a viewer shows `[text](target)` in them as a link.
  private static func message(_ text: ByteString) -> Value {
    let escapes: [Unicode.Scalar: ByteString] = ["\\": "\\\\", "[": "\\[", "]": "\\]"]
    return .object(["text": .string(ValidationFormat.escaped(TerminalText.lines(text), escapes))])
  }

  /// - Parameter isIncomplete: whether the run counts as failed. A scanner closes the alerts that a successful run lacks.
  package static func log(
    _ results: [Value], rules: [Value], unseen: [ByteString], isIncomplete: Bool = false
  ) -> Value {
    let driver: Value.Object = [
      "name": "keelsonctl", "rules": .array(rules), "version": .string(ByteString(Version.keelson)),
    ]
    var run: Value.Object = [
      "columnKind": "unicodeCodePoints", "tool": .object(["driver": .object(driver)]),
      "results": .array(results),
    ]
    if !unseen.isEmpty {
      let notifications = unseen.map { Value.object(["message": message("Not seen: \($0)")]) }
      let invocation: Value.Object = [
        "executionSuccessful": .bool(!isIncomplete),
        "toolExecutionNotifications": .array(notifications),
      ]
      run["invocations"] = .array([.object(invocation)])
    }
    return .object([
      "$schema": "https://json.schemastore.org/sarif-2.1.0.json", "runs": .array([.object(run)]),
      "version": "2.1.0",
    ])
  }
}
