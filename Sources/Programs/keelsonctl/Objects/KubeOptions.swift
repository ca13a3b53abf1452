internal import ArgumentParser
internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonObjectQueries
internal import KeelsonObjectSources
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonStoredObjects

struct NamespaceOptions: ParsableArguments {
  @Option(
    name: [.customShort("n"), .long], valueName: "name",
    help: "The namespace (default: the context's, or default).")
  var namespace: String?

  @Flag(name: [.customShort("A"), .long], help: "All namespaces.")
  var allNamespaces = false

  /// Returns the namespace to use; nil for all namespaces.
  func namespace(in source: any ObjectSource) -> String? {
    allNamespaces ? nil : namespace ?? source.traits.namespace
  }

  /// Selects one object, or all objects of a type.
  func selection(of type: ResourceType, named name: String? = nil, in source: any ObjectSource)
    -> ObjectSelection
  {
    ObjectSelection(
      type, in: namespace(in: source).map(ByteString.init), named: name.map(ByteString.init))
  }

  func check() throws(Failure) {
    if let namespace, let complaint = NamespaceName.errorMessage(ByteString(namespace)) {
      throw .badArguments("--namespace \(complaint)")
    }
  }
}

struct KubeUserArgument: ParsableArguments {
  @Argument(help: ArgumentHelp("The user.", valueName: "name"))
  var words: [String] = []

  /// Returns the single user name argument. `command` is the command's name for the error message.
  func name(for command: String) throws(Failure) -> String {
    guard words.count == 1, let name = words.first, !name.isEmpty else {
      throw .badArguments("\(command) command requires one user")
    }
    return name
  }
}

struct SelectorOptions: ParsableArguments {
  @Option(
    name: [.customShort("l"), .long], valueName: "labels",
    help: "Label selector: a=b, c!=d, e in (x,y), f notin (z), g, !h; separated by commas.")
  var selector: String?

  @Option(
    valueName: "fields",
    help: "Field selector: status.phase=Running, spec.nodeName!=n1; any field is supported.")
  var fieldSelector: String?

  var isEmpty: Bool { selector == nil && fieldSelector == nil }

  func filter() throws(Failure) -> ObjectFilter {
    let labels = try selector.map(LabelSelector.init(flag:))
    do throws(SelectionError) {
      return ObjectFilter(
        labels: labels,
        fields: try fieldSelector.map { (text) throws(SelectionError) in
          try FieldSelector(ByteString(text))
        })
    } catch {
      throw .badArguments(String(error.message))
    }
  }
}

extension LabelSelector {
  /// Parses the value of `--selector`.
  init(flag text: String) throws(Failure) {
    do throws(SelectionError) { try self.init(ByteString(text)) } catch {
      throw Failure(.badArguments, String(error.message), cause: error, advice: .labelSelector)
    }
  }
}

struct ObjectFilter {
  var labels: LabelSelector?
  var fields: FieldSelector?

  var isEmpty: Bool { labels == nil && fields == nil }

  func matches(_ object: Value) -> Bool {
    labels?.matches(object) ?? true && fields?.matches(object) ?? true
  }

  /// An undecodable object matches no selector.
  func matches(_ object: StoredObject) -> Bool {
    isEmpty || object.stored.object.map(matches) ?? false
  }

  /// Rejects field paths that are not in the type's schema.
  func check(_ type: ResourceType, _ schema: Schema) throws(Failure) {
    for path in fields?.paths ?? [] {
      guard let problem = SchemaPath.errorMessage(path, type: type, schema: schema) else {
        continue
      }
      throw .badArguments("--field-selector: \(problem)")
    }
  }
}

/// The resource types and object names in a command's arguments.
struct KubeQuery {
  /// A type and the requested names. No names means all objects.
  struct Request {
    var type: ResourceType
    var names: [String]

    /// The names, or one nil for all objects.
    var selectedNames: [String?] { names.isEmpty ? [nil] : names }
  }

  var requests: [Request]
  var table: ResourceTable

  /// Whether exactly one object is named, which is then printed without an enclosing list.
  var isOne: Bool { requests.count == 1 && requests[0].names.count == 1 }

  var hasNames: Bool { requests.contains { !$0.names.isEmpty } }

  /// Parses `KIND[,KIND] [NAME ...]`, `KIND/NAME ...`, or a category such as `all`.
  ///
  /// CRDs are only read if some kind is not built in.
  init(_ words: [String], command: String, in source: any ObjectSource) async throws {
    let requested = try Self.split(words, command: command)
    var table = ResourceTable.kubernetes
    if requested.contains(where: { table.type(named: ByteString($0.kind)) == nil }) {
      let kinds = try await source.kinds()
      table = kinds.table
      // A kind that is still unknown may belong to a group that cannot be read.
      if requested.contains(where: { table.type(named: ByteString($0.kind)) == nil }) {
        kinds.completeness.warn(about: "resources")
      }
    }
    try self.init(words, command: command, table: table)
  }

  init(_ words: [String], command: String, table: ResourceTable) throws(Failure) {
    self.table = table
    requests = []
    for (kind, names) in try Self.split(words, command: command) {
      if let type = table.type(named: ByteString(kind)) {
        requests.append(Request(type: type, names: names))
        continue
      }
      let members = table.types.filter { $0.categories.contains(ByteString(kind).lowercased()) }
      guard !members.isEmpty else {
        throw Failure.unknownKind(kind, in: table)
      }
      guard names.isEmpty else {
        throw .badArguments("\"\(kind)\" stands for several kinds: an object is named with its own")
      }
      requests += members.map { Request(type: $0, names: []) }
    }
  }

  /// Checks that a command that changes objects has either names, or a selector or `--all`.
  func check(_ filter: ObjectFilter, all: Bool, _ scope: NamespaceOptions, command: String)
    throws(Failure)
  {
    // Such as `-l "$A $B"` with unset variables.
    if filter.labels?.requirements.isEmpty == true || filter.fields?.paths.isEmpty == true {
      throw .badArguments("a selector is empty: to select all objects, use --all")
    }
    if hasNames {
      if all || !filter.isEmpty { throw .badArguments("names cannot be combined with selectors") }
      if scope.allNamespaces {
        throw .badArguments("names cannot be combined with --all-namespaces")
      }
    } else if !all, filter.isEmpty {
      throw .badArguments("\(command) command needs names, a selector, or --all")
    }
    for request in requests { try filter.check(request.type, table.schema) }
  }

  private static func split(
    _ words: [String], command: String
  ) throws(Failure) -> [(kind: String, names: [String])] {
    let needsKind = Failure.badArguments("\(command) command needs a kind, such as pods")
    guard let first = words.first else { throw needsKind }
    guard words.contains(where: { $0.contains("/") }) else {
      let kinds = first.split(separator: ",").map(String.init)
      if kinds.isEmpty { throw needsKind }
      return kinds.map { ($0, Array(words.dropFirst())) }
    }
    var requested: [(kind: String, names: [String])] = []
    for word in words {
      let parts = word.split(separator: "/", omittingEmptySubsequences: false).map(String.init)
      guard parts.count == 2, !parts[0].isEmpty, !parts[1].isEmpty else {
        throw .badArguments("\"\(word)\" is not of the form kind/name, which the others are")
      }
      if let last = requested.indices.last, requested[last].kind == parts[0] {
        requested[last].names.append(parts[1])
      } else {
        requested.append((parts[0], [parts[1]]))
      }
    }
    return requested
  }
}

extension KubeQuery {
  /// Shell completions for the first argument.
  static let kindCompletion = CompletionKind.custom { _, _, _ in
    ResourceTable.kubernetes.types.flatMap { [$0.plural] + $0.shortNames }.map(String.init) + [
      "all"
    ]
  }
}
