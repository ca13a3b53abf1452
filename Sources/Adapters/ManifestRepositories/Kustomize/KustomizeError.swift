internal import KeelsonDocuments
internal import KeelsonManifests
internal import KeelsonPrimitives

/// A message of kustomize, reduced to its cause and to the file that has the mistake.
///
/// kustomize has no structured errors. It wraps the cause once for each folder on the way to it.
struct KustomizeError {
  private(set) var problem: BuildPlan.Problem

  /// What precedes the path of a file or a folder that kustomize was reading.
  private static let steps = [
    "accumulating resources from '", "merging resources from '", "recursed accumulation of path '",
    "recursed merging from path '", "couldn't make target for path '",
  ]

  /// How kustomize says that the object or the patch which a change needs is missing.
  private static let missingTargets = [
    "no matches for", "no resource matches", "nothing selected", "unable to find",
    "cannot be mapped", "cannot merge or replace", "must specify one of", "is empty",
    "does not match a config with",
  ]

  init(_ message: String, of root: Kustomization, _ originals: CopyNames, _ index: FileIndex) {
    var cause = message.replacing("\\\"", with: "\"")[...]
    // After a file has failed, kustomize tries it as a folder, and reports that too.
    cause =
      cause[..<(cause.firstRange(of: "': must build at directory")?.lowerBound ?? cause.endIndex)]

    var file = root.path
    let start = Self.steps.flatMap { cause.ranges(of: $0) }.map(\.upperBound).max()
    if let start, let end = cause[start...].firstRange(of: "': ") {
      file = originals.last(in: cause[..<end.lowerBound]) ?? file
      // A remote base is no copy, and stays in the message.
      let isCopy = originals.last(in: cause[start..<end.lowerBound]) != nil
      cause = isCopy ? cause[end.upperBound...] : cause[cause.index(before: start)...]
    }
    file = originals.last(in: cause) ?? file
    for prefix in ["error: ", "Error: "] {
      cause = cause.trimmingPrefix(prefix)
    }

    let text = originals.restored(in: String(cause), relativeTo: index.checkout.root)
    problem = BuildPlan.Problem(file: file, message: text)
    locate(in: index.parts(of: root).resources, index)
  }

  /// Whether a build might succeed with a part that was left out of it.
  static func mayBeDue(to part: BuildPlan.LeftOut, _ problem: BuildPlan.Problem) -> Bool {
    if part.changesOthers { return unknownField(of: problem) == nil }
    return missingTargets.contains { problem.message.contains($0) }
  }

  /// Returns the field that a kustomization must not have, if that is the problem.
  static func unknownField(of problem: BuildPlan.Problem) -> ByteString? {
    guard let start = problem.message.firstRange(of: "json: unknown field \"") else { return nil }
    return ByteString(problem.message[start.upperBound...].prefix { $0 != "\"" })
  }

  /// Returns the first violation of YAML's own rules in a file, which are stricter than kubectl's.
  private static func violation(in file: String, of tree: any FileTree) -> BuildPlan.Problem? {
    guard tree.isFile(file), let source = try? tree.file(at: file).open() else { return nil }
    var reader = DocumentReader(source)
    do {
      while try reader.next() != nil {}
      return nil
    } catch {
      return BuildPlan.Problem(error, in: file)
    }
  }

  /// Finds the line for the most common mistakes.
  private mutating func locate(in resources: [String], _ index: FileIndex) {
    // kustomize meets a repeated key only when it converts an object, and then names no file.
    if problem.message.contains("already defined at line") {
      let found = resources.lazy.compactMap { Self.violation(in: $0, of: index.tree) }.first
      problem = found ?? problem
      return
    }

    let documents = index.tree.documents(in: problem.file)
    if let name = Self.unknownField(of: problem) {
      var pending = documents[...]
      while let node = pending.popFirst() {
        if let member = node.members?.first(where: { $0.name == name }) {
          problem.position = member.position
          return
        }
        pending += node.elements ?? node.members?.map(\.node) ?? []
      }
    }

    guard let start = problem.message.firstRange(of: "already registered id: ") else { return }
    let identifier = ByteString(problem.message[start.upperBound...])
    func isMeant(_ node: SourceNode) -> Bool {
      identifier.hasPrefix("\(node["kind"]?.string ?? "").")
        && identifier.contains("/\(node["metadata"]?["name"]?.string ?? "")." as ByteString)
    }
    problem.position = documents.last(where: isMeant)?.position ?? .start
    let other = resources.first {
      $0 != problem.file && index.tree.documents(in: $0).contains(where: isMeant)
    }
    if let other {
      problem.message += "; \(Paths.relative(other, to: index.checkout.root)) has it too"
    }
  }
}
