public import APIMachinery
public import Documents
internal import Kinds

/// Turns documents into manifests, or says what is wrong with them.
public struct ManifestChecker: Sendable {
  /// The kinds that are known.
  public private(set) var table: ResourceTable
  /// The namespace of objects that name none.
  var defaultNamespace = "default"
  /// Whether objects must not name another namespace than `defaultNamespace`.
  var requiresNamespace = false
  /// How severe the checks are.
  var mode = ValidationMode.strict

  /// What became of one object.
  public enum Outcome {
    /// It is sound; what was tolerated is named.
    case manifest(Manifest, warnings: [ManifestError])
    /// It is refused. There may be more that is wrong with it, which the object that it would be shows, if there is one.
    case errors([ManifestError], of: Manifest?)
    /// The kind is not known; the error says so if no definition turns up.
    case unknown(ManifestError)
  }

  /// Checks manifests of the kinds in a table.
  public init(
    table: ResourceTable, defaultNamespace: String = "default", requiresNamespace: Bool = false,
    mode: ValidationMode = .strict
  ) {
    self.table = table
    self.defaultNamespace = defaultNamespace
    self.requiresNamespace = requiresNamespace
    self.mode = mode
  }

  /// Adds the kind of a CustomResourceDefinition, and what it is made of.
  public mutating func define(_ definition: Value) { table.define(definition) }

  /// The objects of a document: none in an empty one, several in a list.
  public func check(_ part: DocumentPart, file: String) -> [Outcome] {
    if part.node.isNull { return [] }
    return check(part.node, file: file, assumed: part.list.flatMap(Self.itemType))
  }

  /// The items of a list of one kind may leave that kind out.
  private static func itemType(of list: ListHeader) -> GroupVersionKind? {
    guard let apiVersion = list.apiVersion, let kind = list.kind, kind != "List",
      kind.hasSuffix("List")
    else { return nil }
    return GroupVersionKind(apiVersion: apiVersion, kind: String(kind.dropLast("List".count)))
  }

  private func check(_ node: Node, file: String, assumed: GroupVersionKind?) -> [Outcome] {
    func failure(_ position: Position, _ message: String) -> ManifestError {
      ManifestError(file: file, position: position, message: message)
    }
    guard let members = node.members else {
      let hint = OddSpace.hint(node.text ?? "")
      return [
        .errors(
          [failure(node.position, "expected an object, found \(node.kindName)\(hint)")], of: nil)
      ]
    }
    var errors: [ManifestError] = []
    func text(_ name: String, assumed: String?, _ example: String) -> String? {
      guard let field = node[name], !field.isNull else {
        if let assumed { return assumed }
        let hint = members.lazy.map { OddSpace.hint($0.name) }.first { !$0.isEmpty } ?? ""
        errors.append(
          failure(node.position, "the object has no \(name), such as \(example)\(hint)"))
        return nil
      }
      guard let text = field.text, !text.isEmpty else {
        errors.append(failure(field.position, "\(name) must be text, such as \(example)"))
        return nil
      }
      return text
    }
    let apiVersion = text("apiVersion", assumed: assumed?.apiVersion, "v1")
    let kind = text("kind", assumed: assumed?.kind, "ConfigMap")
    guard let apiVersion, let kind else { return [.errors(errors, of: nil)] }
    let type = table.type(apiVersion: apiVersion, kind: kind)
    if type == nil, kind.hasSuffix("List"), let items = node["items"] {
      guard let elements = items.elements else {
        if items.isNull { return [] }
        return [.errors([failure(items.position, "items must be a list")], of: nil)]
      }
      let item = Self.itemType(of: ListHeader(apiVersion: apiVersion, kind: kind))
      return elements.flatMap { check($0, file: file, assumed: item) }
    }
    guard let type else {
      let position = members.first { $0.name == "kind" }?.node.position ?? node.position
      return [
        .unknown(failure(position, table.errorMessage(apiVersion: apiVersion, kind: kind)))
      ]
    }
    var object = ObjectChecker(
      file: file, type: type, schema: StorageVersion.schema(of: type, apiVersion, in: table.schema),
      apiVersion: apiVersion, root: node, rules: self)
    return [object.checked()]
  }
}
