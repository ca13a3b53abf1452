internal import KeelsonDocuments
internal import KeelsonManifests
internal import KeelsonPrimitives

/// Points messages about rendered objects to the lines that users can edit.
final class SourceMap {
  let names: FileNames
  let markers: VariableMarkers
  let tree: any FileTree
  private var parsed: [String: [SourceNode]] = [:]
  private var titles: [ByteString: DocumentTitles] = [:]

  init(_ names: FileNames, _ markers: VariableMarkers, in tree: any FileTree) {
    self.names = names
    self.markers = markers
    self.tree = tree
  }

  func error(for note: Note) -> ManifestError {
    let source: (file: String, position: Position)
    switch note.place {
    case .file(let path, let position): source = (path, position)
    case .field(let object, let field, let text):
      source =
        text.flatMap { object.source(ofText: $0, near: field, in: tree, read: documents) }
        ?? object.source(ofField: field, read: documents)
    }
    return ManifestError(
      file: names[source.file], position: source.position,
      message: markers.revealed(in: note.message))
  }

  /// Returns the entry for the summary about something in a file that was not checked.
  func notice(of omission: Omission, in file: String) -> ManifestError {
    let subject = markers.revealed(in: omission.subject)
    var notice = ManifestError(
      file: names[file], position: nil, message: "skipped: \(omission.cause.title): \(subject)")
    notice.omission = Omission(omission.cause, subject)
    return notice
  }

  /// - Parameter message: one whose position is in the JSON of the object.
  func traced(_ message: ManifestError, about object: RenderedObject) -> ManifestError {
    let source = object.source(of: message.position ?? .start, read: documents)
    var message = message
    message.file = names[source.file]
    message.position = source.position
    message.message = markers.revealed(in: message.message)
    message.renderer = object.renderer.map { names[$0] }
    return message
  }

  /// Adds the object's name to a message about input that has no file.
  func traced(_ message: ManifestError, in stream: any ManifestFile) -> ManifestError {
    let known = titles[stream.name] ?? DocumentTitles(of: stream)
    titles[stream.name] = known
    return known.naming(message)
  }

  private func documents(in path: String) -> [SourceNode] {
    let documents = parsed[path] ?? tree.documents(in: path)
    parsed[path] = documents
    return documents
  }
}
