internal import KeelsonDocuments
internal import KeelsonPrimitives

/// Names the documents of input that has no file, in which a line number alone says little.
package struct DocumentTitles {
  /// The lines at which a document begins, with the template that Helm names for it.
  private var starts: [(line: Int, template: ByteString?)] = [(1, nil)]
  private var objects: [(line: Int, title: ByteString)] = []

  private static let sourceComment = "# Source: "
  private static let lineBytesMax = 1024

  package init(of file: any ManifestFile) {
    readComments(of: file)
    file.forEachObject { node in
      guard let kind = node["kind"]?.string else { return }
      let names = ["namespace", "name"].compactMap { node["metadata"]?[$0]?.string }
      objects.append((node.position.line, "\(kind) \(names.joined(separator: "/"))".trimmed))
    }
  }

  /// Returns a message that ends with the object and the template at its position.
  package func naming(_ message: ManifestError) -> ManifestError {
    guard let line = message.position?.line, let start = starts.last(where: { $0.line <= line })
    else { return message }
    let object = objects.last { (start.line...line).contains($0.line) }
    let parts = [object.map { "in \($0.title)" }, start.template.map { "from \($0)" }]
      .compactMap { $0 as ByteString? }

    var message = message
    if !parts.isEmpty { message.message += " (\(parts.joined(separator: ", ")))" }
    return message
  }

  private mutating func readComments(of file: any ManifestFile) {
    guard let source = try? file.open() else { return }
    var number = 1
    var line = Bytes()

    while let part = try? source.read(upTo: 65_536), !part.isEmpty {
      for byte in part {
        guard byte == UInt8(ascii: "\n") else {
          if line.count < Self.lineBytesMax { line.append(byte) }
          continue
        }
        if line.starts(with: "---".utf8) {
          starts.append((number, nil))
        } else if line.starts(with: Self.sourceComment.utf8) {
          let template = ByteString(decoding: line.dropFirst(Self.sourceComment.utf8.count))
          starts[starts.count - 1].template = template.trimmed
        }
        number += 1
        line.removeAll(keepingCapacity: true)
      }
    }
  }
}
