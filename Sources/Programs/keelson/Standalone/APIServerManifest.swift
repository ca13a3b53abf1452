internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The flags in the static pod of a kube-apiserver.
struct APIServerManifest {
  /// The values of a repeated list are joined by commas.
  private(set) var flags: [String: String] = [:]

  /// - Parameter path: the file's name in error messages.
  init(_ text: Bytes, at path: String) throws {
    var reader = DocumentReader(text)
    let containers = try reader.next()?.value.list("spec", "containers") ?? []
    guard var rest = containers.lazy.compactMap(Self.arguments).first else {
      throw FlagError(
        description: "\(path): it is no Pod with a container that runs kube-apiserver directly")
    }

    while let argument = rest.popFirst() {
      if argument.isEmpty { continue }
      guard argument.hasPrefix("-") else {
        throw FlagError(
          description: "\(path): unexpected argument \"\(argument)\": flags begin with --")
      }
      let parts = argument.drop { $0 == "-" }.split(
        separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      let name = String(parts[0].replacing("_", with: "-"))

      // kube-apiserver has no other arguments, so a word after a flag is its value.
      var value = "true"
      if parts.count == 2 {
        value = String(parts[1])
      } else if let next = rest.first, next == "-" || !next.hasPrefix("-") {
        value = rest.removeFirst()
      }
      let former = APIServerFlags.isRepeatable(name) ? flags[name] : nil
      flags[name] = former.map { "\($0),\(value)" } ?? value
    }
  }

  /// Returns the words after the program, which may follow a wrapper such as go-runner.
  private static func arguments(of container: Value) -> ArraySlice<String>? {
    let words = (container.list("command") + container.list("args")).map {
      String($0.string ?? $0.jsonText)
    }
    let program = words.firstIndex {
      !$0.hasPrefix("-") && $0.split(separator: "/").last == "kube-apiserver"
    }
    return program.map { words[($0 + 1)...] }
  }
}
