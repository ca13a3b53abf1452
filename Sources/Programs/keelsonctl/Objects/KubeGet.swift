internal import ArgumentParser
internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonObjectPrinting
internal import KeelsonObjectQueries
internal import KeelsonObjectSources
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonSourceClients
internal import KeelsonStoredObjects

struct KubeGet: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "get",
    abstract: "Shows objects as they are, or as they were.",
    usage:
      "\(Invocation.kube) get [options] <kind>[,<kind>] [<name> ...] | <kind>/<name> ... | all",
    discussion: """
      You can write a kind in the plural, in the singular, or with its short name. If the name is \
      not unique, add .group. 'all' and other categories mean several kinds. All objects are read \
      at one revision. Encrypted objects are listed, but their content is not shown.
      """,
    etcdAPINote: """
      With the etcd API, -w shows the objects, and then every change until you press Ctrl-C. After \
      a lost connection it continues by itself.
      """,
    examples: [
      "\(Invocation.kube) get deployments,services -n shop",
      "\(Invocation.kube) get pods -A -l 'app in (web,db)' -o wide",
      "\(Invocation.kube) get pods --field-selector status.phase!=Running",
      "\(Invocation.kube) get configmap/settings -o yaml --revision 1200",
      "\(Invocation.kube) get all -n shop --at 10m",
      "\(Invocation.kube) get nodes -o jsonpath='{.items[*].metadata.name}'",
      "\(Invocation.kube) get pods -o custom-columns=NODE:.spec.nodeName",
    ])

  @OptionGroup var scope: NamespaceOptions
  @OptionGroup var selectors: SelectorOptions

  @Option(
    name: [.customShort("o"), .long], valueName: "format",
    help: "table, wide, name, json, yaml, jsonpath=..., jsonpath-as-json=..., jsonpath-file=..., "
      + "custom-columns=... or custom-columns-file=... (default: table).",
    completion: .list(OutputStyle.completions))
  var output: String?

  @Flag(name: [.customShort("w"), .long], help: "Show the objects, and then every change.")
  var watch = false

  @Flag(help: "Show only new changes.")
  var watchOnly = false

  @Flag(help: "In a watch: show whether an object was added, modified or deleted.")
  var outputWatchEvents = false

  @Option(valueName: "path", help: "Sort each kind by a field, such as .metadata.name.")
  var sortBy: String?

  @Flag(help: "Do not print headers.")
  var noHeaders = false

  @Flag(help: "Show all labels in the last column.")
  var showLabels = false

  @Option(
    name: [.customShort("L"), .long], valueName: "labels",
    help: "Show these labels in columns, separated by commas.")
  var labelColumns: String?

  @Flag(help: "Show the kind in front of each name.")
  var showKind = false

  @Flag(help: "Show metadata.managedFields in JSON and YAML.")
  var showManagedFields = false

  @Flag(help: "A missing object is not an error.")
  var ignoreNotFound = false

  @Argument(help: "Kinds and names.", completion: KubeQuery.kindCompletion)
  var words: [String] = []

  @OptionGroup var source: SourceOptions
  @OptionGroup var manifests: ManifestOptions
  @OptionGroup(title: "Global options") var global: ConnectionOptions

  private var isWatch: Bool { watch || watchOnly }

  func run() async throws {
    let style = try OutputStyle(output)
    let filter = try selectors.filter()
    let order = try orderOfObjects()
    try scope.check()
    let source = try await source.open(global, or: manifests, in: scope.namespace)
    let query = try await KubeQuery(words, command: "get", in: source)
    try check(query, filter)
    var options = ObjectPrinter.Options(style: style, table: tableStyle(query, style))
    options.showsTitles = !noHeaders
    options.form = isWatch ? .stream : query.isOne ? .one : .list
    options.keepsManagedFields = showManagedFields
    options.order = order
    options.showsEvents = outputWatchEvents && isWatch
    guard isWatch else { return try await show(query, filter, source, ObjectPrinter(options)) }

    guard let etcd = source as? StoreSource, let store = etcd.store as? KeelsonStore else {
      throw Failure.badArguments(
        "--watch needs the etcd API; for the Kubernetes API, use kubectl get")
    }
    let request = query.requests[0]
    var watch = ObjectWatch(
      store: store,
      selection: scope.selection(of: request.type, named: request.names.first, in: source),
      filter: filter, printer: ObjectPrinter(options))
    try await watch.run(
      from: source.traits.moment == nil ? .zero : etcd.revision, listsFirst: !watchOnly)
  }

  private func orderOfObjects() throws(Failure) -> ObjectOrder? {
    do throws(SelectionError) {
      return try sortBy.map { (path) throws(SelectionError) in try ObjectOrder(by: ByteString(path))
      }
    } catch {
      throw .badArguments("--sort-by: \(error.message)")
    }
  }

  private func check(_ query: KubeQuery, _ filter: ObjectFilter) throws(Failure) {
    if scope.allNamespaces, query.hasNames {
      throw .badArguments("names cannot be combined with --all-namespaces")
    }
    if !filter.isEmpty, query.hasNames {
      throw .badArguments("names cannot be combined with selectors")
    }
    for request in query.requests { try filter.check(request.type, query.table.schema) }
    guard isWatch else {
      if outputWatchEvents { throw .badArguments("--output-watch-events needs --watch") }
      return
    }
    guard query.requests.count == 1, query.requests[0].names.count <= 1 else {
      throw .badArguments("a watch supports only one kind or one object")
    }
    if sortBy != nil { throw .badArguments("--sort-by cannot be used with --watch") }
  }

  private func tableStyle(_ query: KubeQuery, _ output: OutputStyle) -> TableStyle {
    var style = TableStyle(now: WallClock.seconds)
    if case .table(isWide: true) = output { style.isWide = true }
    style.showsNamespaces = scope.allNamespaces
    style.showsKinds = showKind || query.requests.count > 1
    style.showsLabels = showLabels
    style.labelColumns = ByteString(labelColumns ?? "").split(separator: ",").map(ByteString.init)
    return style
  }

  private func show(
    _ query: KubeQuery, _ filter: ObjectFilter, _ source: any ObjectSource, _ printer: ObjectPrinter
  ) async throws {
    var printer = printer
    var missing: [String] = []
    var leftOut = 0
    var lacksUnreadable = false
    for request in query.requests {
      for name in request.selectedNames {
        var isFound = false
        let selection = scope.selection(of: request.type, named: name, in: source)
        let completeness = try await source.forEach(selection) {
          isFound = true
          if filter.matches($0) {
            try printer.add($0)
          } else if $0.stored.object == nil {
            leftOut += 1
          }
        }
        completeness.warn(about: request.type.qualifiedName)
        lacksUnreadable = lacksUnreadable || completeness.lacksUnreadable(in: source)
        if let name, !isFound {
          missing.append("\(request.type.qualifiedName) \"\(name)\" not found")
        }
      }
      try printer.endType()
    }
    if !(query.isOne && !missing.isEmpty) { try printer.finish() }

    if leftOut > 0 {
      Output.writeError("\(counted(leftOut, "object")) cannot be read, so no selector matches\n")
    }
    guard missing.isEmpty || ignoreNotFound else {
      throw Failure(.error, missing.joined(separator: "\n"), advice: .missingObject())
    }
    if printer.unreadable > 0 || leftOut > 0 || lacksUnreadable { throw Failure(.error, "") }
    if printer.count == 0, printer.isTable, !ignoreNotFound {
      let place = scope.namespace(in: source).map { " in \($0) namespace." } ?? ""
      Output.writeError("No resources found\(place)\n")
    }
  }
}
