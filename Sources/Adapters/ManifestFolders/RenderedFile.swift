internal import KeelsonDocuments
internal import KeelsonManifests
internal import KeelsonPrimitives

/// The output of kustomize, with the means to trace its positions back to the source files.
struct RenderedFile {
  let file: LoadedFile
  /// The path of the kustomization file.
  let kustomization: String
  /// The folder to which origins are relative. It no longer exists.
  let wrapper: String

  /// Moves messages to their fields in the source files, or to the nearest fields that these have.
  /// - Parameter names: the paths that the user knows, by canonical path.
  func relocate(_ messages: inout [ManifestError], names: [String: String]) {
    let indexes = messages.indices.filter { messages[$0].file == file.name }
    let documents = indexes.isEmpty ? [] : file.documents
    for index in indexes {
      let position = messages[index].position ?? .start
      (messages[index].file, messages[index].position) = (ByteString(kustomization), .start)
      guard let object = documents.last(where: { $0.position.line <= position.line }),
        let path = origin(of: object), let source = Self.source(of: object, in: path)
      else { continue }
      messages[index].file = ByteString(names[path] ?? path)
      messages[index].position = Self.trace(position, from: object, to: source) ?? source.position
      messages[index].message += " (rendered by \(kustomization))"
    }
  }

  private func origin(of object: SourceNode) -> String? {
    let text = object["metadata"]?["annotations"]?["config.kubernetes.io/origin"]?.string ?? ""
    guard let origin = LoadedFile(name: "", bytes: Bytes(text.utf8)).documents.first,
      origin["repo"] == nil, let path = origin["path"]?.string
    else { return nil }
    let root = String(repeating: "../", count: wrapper.split(separator: "/").count)
    return Kustomization.canonical(
      path.hasPrefix(ByteString(root))
        ? "/" + String(path).dropFirst(root.count)
        : Kustomization.parent(of: wrapper) + String(path).dropFirst("../".count))
  }

  /// A rendered name may have a prefix and a suffix.
  private static func source(of object: SourceNode, in path: String) -> SourceNode? {
    func name(_ node: SourceNode) -> ByteString { node["metadata"]?["name"]?.string ?? "" }
    let candidates = PathFile(path: path).documents.filter {
      $0["kind"]?.string == object["kind"]?.string
    }
    return candidates.filter { name(object).contains(name($0)) }
      .max { name($0).count < name($1).count } ?? candidates.first
  }

  /// Returns nil if the position is not within `rendered`.
  private static func trace(
    _ position: Position, from rendered: SourceNode, to source: SourceNode
  ) -> Position? {
    for member in rendered.members ?? [] {
      let own = source.members?.first { $0.name == member.name }
      // A map starts where its first key does.
      if member.position == position, rendered.position != position {
        return own?.position ?? source.position
      }
      guard let found = trace(position, from: member.node, to: own?.node ?? source) else {
        continue
      }
      return own == nil ? source.position : found
    }
    for (index, element) in (rendered.elements ?? []).enumerated() {
      let name = element["name"]?.string
      let own =
        name == nil
        ? source.elements?.dropFirst(index).first
        : source.elements?.first { $0["name"]?.string == name }
      guard let found = trace(position, from: element, to: own ?? source) else { continue }
      return own == nil ? source.position : found
    }
    return rendered.position == position ? source.position : nil
  }
}

extension ManifestFile {
  /// The documents before the first error.
  var documents: [SourceNode] {
    guard let source = try? open() else { return [] }
    var (reader, documents) = (DocumentReader(source), [SourceNode]())
    while let document = try? reader.next() { documents.append(document) }
    return documents
  }
}
