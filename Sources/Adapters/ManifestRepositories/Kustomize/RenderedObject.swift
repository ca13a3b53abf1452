internal import KeelsonDocuments
internal import KeelsonManifests
internal import KeelsonPrimitives

/// An object as it reaches a cluster, with the means to trace its fields back to the source files.
struct RenderedObject {
  var value: Value
  /// The canonical path of the file that it comes from.
  let origin: String
  /// The file that has rendered it, unless that is the origin.
  var renderer: String?
  /// The files with patches that may have changed it, the last applied first.
  var patches: [String] = []
  /// For an Application that is in no file, the ApplicationSet that generates it.
  var generator: Value?
  /// The files that can change it. It is reported if the input has one of them.
  var causes: Set<String>
  /// What was not evaluated, although it can change the object. Then the object has no verdict.
  var gap: Omission?
  /// What applies it, if that is known.
  var appliedBy: Sync?

  init(_ value: Value, from origin: String) {
    self.value = value
    self.origin = origin
    causes = [origin]
  }

  var title: ByteString {
    let namespace = value.string("metadata", "namespace")
    let name = value.string("metadata", "name")
    return "\(value.string("kind")) \(namespace.isEmpty ? name : "\(namespace)/\(name)")"
  }

  /// Makes it depend on all that another object depends on.
  mutating func inherit(from other: RenderedObject) {
    causes.formUnion(other.causes)
    gap = gap ?? other.gap
  }
}

// MARK: Sources

extension RenderedObject {
  /// One step from a map or a list to a part of it.
  private enum Step {
    case member(ByteString)
    /// An element is known by its name if it has one, because patches reorder lists.
    case element(Int, name: ByteString?)
  }

  /// Returns the source of a field, such as `spec.dependsOn[0].name`.
  func source(ofField field: ByteString, read: (String) -> [SourceNode])
    -> (file: String, position: Position)
  {
    if let generator {
      return RenderedObject(generator, from: origin).source(
        ofField: "spec.template.\(field)", read: read)
    }
    let root = LoadedFile(name: "", bytes: value.json).objects.first
    return source(of: root?.position(of: field) ?? .start, read: read)
  }

  /// Returns the line with a text in the source of a field, or else in a patch or a generator's input.
  func source(
    ofText text: ByteString, near field: ByteString, in tree: any FileTree,
    read: (String) -> [SourceNode]
  )
    -> (file: String, position: Position)?
  {
    let traced = source(ofField: field, read: read)
    for file in [traced.file] + patches {
      let contents = tree.text(of: file)
      let start = file == traced.file ? traced.position.line : 1
      let lines = contents.split(separator: "\n", omittingEmptySubsequences: false).enumerated()
      for (index, line) in lines where index + 1 >= start && ByteString(line).contains(text) {
        let before = ByteString(line).split(separator: text, omittingEmptySubsequences: false)[0]
        return (file, Position(line: index + 1, column: before.count + 1))
      }
    }
    return nil
  }

  /// Returns the source of a position in the object's JSON, or else that of the nearest field.
  /// - Parameter read: returns the documents of a file.
  func source(of position: Position, read: (String) -> [SourceNode])
    -> (file: String, position: Position)
  {
    guard let root = LoadedFile(name: "", bytes: value.json).objects.first,
      let field = Self.field(at: position, in: root)
    else { return (origin, .start) }

    func find(in document: SourceNode) -> (position: Position, isExact: Bool) {
      var node = document
      var key: Position?
      for step in field.steps {
        guard let next = Self.part(step, of: node) else { return (node.position, false) }
        node = next.node
        key = next.key
      }
      return field.isKey ? (key ?? node.position, true) : (node.position, node.value == field.value)
    }

    let own = counterpart(among: read(origin)).map(find)
    for file in own?.isExact == true ? [] : patches {
      if let found = counterpart(among: read(file)).map(find), found.isExact {
        return (file, found.position)
      }
    }
    return (origin, own?.position ?? .start)
  }

  /// A rendered name may have a prefix and a suffix.
  private func counterpart(among documents: [SourceNode]) -> SourceNode? {
    func name(_ node: SourceNode) -> ByteString { node["metadata"]?["name"]?.string ?? "" }
    let rendered = value.string("metadata", "name")
    let ofKind = documents.filter { $0["kind"]?.string == value["kind"]?.string }
    let named = ofKind.filter { rendered.contains(name($0)) }
    return named.first { $0["metadata"]?.value == value["metadata"] }
      ?? named.max { name($0).count < name($1).count }
      ?? ofKind.first { name($0).contains("${") } ?? ofKind.first
  }

  private static func part(_ step: Step, of node: SourceNode) -> (node: SourceNode, key: Position?)?
  {
    switch step {
    case .member(let name):
      return node.members?.first { $0.name == name }.map { ($0.node, $0.position) }
    case .element(let index, let name):
      let elements = node.elements ?? []
      let atIndex = elements.dropFirst(index).prefix(1)
      let found =
        (atIndex + elements).first { $0["name"]?.string == name }
        ?? atIndex.first { $0["name"]?.string?.contains("${") == true }
      return found.map { ($0, nil) }
    }
  }

  private struct Field {
    var steps: [Step] = []
    /// Whether the position is that of the field's name.
    var isKey = false
    var value = Value.null
  }

  private static func field(at position: Position, in node: SourceNode) -> Field? {
    if node.position == position { return Field(value: node.value) }
    for member in node.members ?? [] {
      if member.position == position { return Field(steps: [.member(member.name)], isKey: true) }
      guard var found = field(at: position, in: member.node) else { continue }
      found.steps.insert(.member(member.name), at: 0)
      return found
    }
    for (index, element) in (node.elements ?? []).enumerated() {
      guard var found = field(at: position, in: element) else { continue }
      found.steps.insert(.element(index, name: element["name"]?.string), at: 0)
      return found
    }
    return nil
  }
}
