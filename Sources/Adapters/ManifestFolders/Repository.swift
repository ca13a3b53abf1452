internal import KeelsonDocuments
package import KeelsonManifests
internal import KeelsonPrimitives

/// Sorts the files of a Git repository for validation: kustomizations are rendered, and the files
/// of other tools are left out.
package struct Repository {
  /// The manifests that no kustomization uses.
  package private(set) var files: [any ManifestFile] = []
  private var rendered: [RenderedFile] = []
  private var skipped: [ManifestError] = []
  private var errors: [ManifestError] = []
  /// The kustomizations by canonical folder.
  private var kustomizations: [String: Kustomization] = [:]
  /// The paths as they were found, by canonical path.
  private var names: [String: String] = [:]
  private var visited: Set<String> = []
  /// Whether a Flux Kustomization has `postBuild`, and so substitutes variables.
  private var hasVariables = false

  /// - Parameter found: the files in the folders of the input, kustomizations included.
  package init(_ found: [PathFile]) throws(ManifestSearch.Failure) {
    let paths = found.map { String($0.name) }
    for path in paths {
      names[Kustomization.canonical(path) ?? path] = path
      guard ManifestSearch.kustomizations.contains(Self.fileName(path)) else { continue }
      let content = PathFile(path: path).documents.first?.value ?? .emptyObject
      // Flux has a kind of the same name.
      if content.string("apiVersion").hasPrefix("kustomize.toolkit.fluxcd.io/") { continue }
      let kustomization = Kustomization(at: path, content)
      kustomizations[kustomization.folder] = kustomization
    }

    let all = kustomizations.values.sorted { $0.path < $1.path }
    let used = Set(all.flatMap(\.files) + all.compactMap { Kustomization.canonical($0.path) })
    let charts = paths.filter { Self.fileName($0) == "Chart.yaml" }.map(Kustomization.parent)
    for (file, path) in zip(found, paths) {
      let text = Self.start(of: file)
      hasVariables = hasVariables || text.contains("postBuild:")
      if used.contains(Kustomization.canonical(path) ?? path) { continue }
      let folder = Kustomization.parent(of: path)
      if charts.contains(where: { folder == $0 || folder.hasPrefix($0 + "templates/") }) {
        skip(path, "it is part of a Helm chart; validate the output of helm template")
      } else if Self.isForeign(file, startingWith: text) {
        skip(path, "it holds no Kubernetes object")
      } else {
        files.append(file)
      }
    }

    let included = Set(all.flatMap(\.resources))
    for root in all where !included.contains(root.folder) { try render(root) }
    // Those that are left include each other, which kustomize reports.
    for rest in all { try render(rest) }
  }

  /// The output of each kustomization that no other one includes.
  package var units: [[any ManifestFile]] { rendered.map { [$0.file] } }

  private static func fileName(_ path: String) -> String {
    String(path.dropFirst(path.contains("/") ? Kustomization.parent(of: path).count : 0))
  }

  /// Returns the first part of a file, which tells what it is.
  private static func start(of file: any ManifestFile) -> ByteString {
    ByteString(decoding: (try? file.open().read(upTo: 1 << 20)) ?? [])
  }

  /// A manifest with a mistake still has one of the fields of an object.
  private static func isForeign(_ file: PathFile, startingWith text: ByteString) -> Bool {
    if text.hasPrefix("apiVersion:") || text.contains("\napiVersion:") { return false }
    // Validation reports a file that cannot be read.
    guard (try? file.open()) != nil else { return false }
    let documents = file.documents
    if documents.allSatisfy(\.isNull) { return !text.contains("apiVersion") }
    return !documents.contains { document in
      ["apiVersion", "kind", "metadata"].contains { document[$0] != nil }
    }
  }

  private mutating func skip(_ path: String, _ reason: String) {
    let message = ByteString("skipped, because \(reason)")
    skipped.append(ManifestError(file: ByteString(path), position: nil, message: message))
  }

  // MARK: Rendering

  private mutating func render(_ root: Kustomization) throws(ManifestSearch.Failure) {
    guard visited.insert(root.folder).inserted else { return }
    if root.isComponent {
      return try takeApart(root, because: "no kustomization includes this component")
    }

    let parts = parts(of: root)
    switch try root.render() {
    case .done(let bytes, let wrapper):
      let file = LoadedFile(name: ByteString("\(root.path) (rendered)"), bytes: bytes)
      rendered.append(RenderedFile(file: file, kustomization: root.path, wrapper: wrapper))
    case .failed(let message):
      if let remote = parts.flatMap(\.remotes).first(where: { message.contains($0) }) {
        return try takeApart(root, because: "its remote base \(remote) cannot be fetched")
      }
      if ["--enable-helm", "plugins disabled"].contains(where: { message.contains($0) }) {
        return try takeApart(root, because: "it needs Helm or a plugin of kustomize")
      }
      errors.append(
        ManifestError(file: ByteString(root.path), position: .start, message: ByteString(message)))
    }
    visited.formUnion(parts.map(\.folder))
  }

  /// Returns a kustomization, and all that it includes.
  private func parts(of root: Kustomization) -> [Kustomization] {
    var (parts, seen, next) = ([root], Set([root.folder]), 0)
    while next < parts.count {
      parts += parts[next].resources.filter { seen.insert($0).inserted }
        .compactMap { kustomizations[$0] }
      next += 1
    }
    return parts
  }

  /// Checks the local resources of a kustomization that cannot be rendered.
  private mutating func takeApart(
    _ kustomization: Kustomization, because reason: String
  ) throws(ManifestSearch.Failure) {
    skip(kustomization.path, "\(reason); its local resources are checked without its changes")
    for resource in kustomization.resources {
      if let inner = kustomizations[resource] {
        try render(inner)
      } else if let path = names[resource], visited.insert(resource).inserted {
        files.append(PathFile(path: path))
      }
    }
  }

  // MARK: Findings

  /// Returns whether an error is on a line with a variable that Flux substitutes.
  package var isAboutVariable: (@Sendable (ManifestError) -> Bool)? {
    guard hasVariables else { return nil }
    let all = Dictionary((files + rendered.map(\.file)).map { ($0.name, $0) }) { first, _ in first }
    return { error in
      guard let line = error.position?.line, let file = all[error.file],
        let bytes = try? LoadedFile.all([file]).first?.bytes
      else { return false }
      let lines = bytes.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
      return ByteString(decoding: lines.dropFirst(line - 1).first ?? []).contains("${")
    }
  }

  /// Adds what was skipped or could not be rendered, and points messages to the source files.
  package func complete(_ findings: inout ManifestValidation.Findings) {
    for file in rendered {
      for messages in [\ManifestValidation.Findings.errors, \.warnings, \.skipped] {
        file.relocate(&findings[keyPath: messages], names: names)
      }
    }
    findings.skipped += skipped
    findings.summary.skipped += skipped.count
    findings.errors += errors
    findings.summary.failed += errors.count
  }
}
