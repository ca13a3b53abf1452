internal import APIMachinery
internal import ArgumentParser
internal import Documents
internal import ObjectClient
internal import ObjectPrinting
internal import Primitives
internal import Serialization

struct KubeGet: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "get",
    abstract: "Shows objects, or watches them.",
    usage: "keelsonctl kube get [options] <kind>[,<kind>] [<name> ...] | <kind>/<name> ... | all",
    discussion: """
      You can write a kind in the plural, in the singular, or with its short name. If the name is \
      not unique, add .group. 'all' and other categories mean several kinds. All objects are read \
      at one revision. Encrypted objects are listed, but their content is not shown.

      With -w, the command shows the objects, and then every change until you press Ctrl-C. After \
      a lost connection it continues by itself.

      Example:
        keelsonctl kube get deployments,services -n shop
        keelsonctl kube get pods -A -l 'app in (web,db)' -o wide
        keelsonctl kube get pods --field-selector status.phase!=Running
        keelsonctl kube get configmap/settings -o yaml --revision 1200
        keelsonctl kube get all -n shop --at 10m
        keelsonctl kube get nodes -o jsonpath='{.items[*].metadata.name}'
        keelsonctl kube get pods -o custom-columns=NODE:.spec.nodeName
        keelsonctl kube get pods -w
      """)

  @OptionGroup var scope: NamespaceOptions
  @OptionGroup var selectors: SelectorOptions

  @Option(
    name: [.customShort("o"), .long], parsing: .unconditional,
    help: ArgumentHelp(
      "table, wide, name, json, yaml, jsonpath=..., jsonpath-as-json=..., jsonpath-file=..., "
        + "custom-columns=... or custom-columns-file=... (default: table).", valueName: "format"),
    completion: .list(OutputStyle.completions))
  var output: String?

  @Flag(name: [.customShort("w"), .long], help: "Show the objects, and then every change.")
  var watch = false

  @Flag(help: "Show only new changes.")
  var watchOnly = false

  @Flag(help: "In a watch: show whether an object was added, modified or deleted.")
  var outputWatchEvents = false

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp("Show the objects as they were at this revision.", valueName: "revision"))
  var revision: Int64?

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp(
      "Show the objects as they were this long ago (10m), or at this time (2026-01-31T12:00:00Z).",
      valueName: "time"))
  var at: String?

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp("Sort each kind by a field, such as .metadata.name.", valueName: "path"))
  var sortBy: String?

  @Flag(help: "Do not print headers.")
  var noHeaders = false

  @Flag(help: "Show all labels in the last column.")
  var showLabels = false

  @Option(
    name: [.customShort("L"), .long], parsing: .unconditional,
    help: ArgumentHelp("Show these labels in columns, separated by commas.", valueName: "labels"))
  var labelColumns: String?

  @Flag(help: "Show the kind in front of each name.")
  var showKind = false

  @Flag(help: "Show metadata.managedFields in JSON and YAML.")
  var showManagedFields = false

  @Flag(help: "A missing object is not an error.")
  var ignoreNotFound = false

  @Argument(help: "Kinds and names.", completion: KubeQuery.kindCompletion)
  var words: [String] = []

  @OptionGroup var encryption: EncryptionOptions

  @OptionGroup(title: "Global options") var global: ConnectionOptions

  private var isWatch: Bool { watch || watchOnly }

  func run() async throws {
    let style = try OutputStyle(output)
    let filter = try selectors.filter()
    let order = try orderOfObjects()
    try scope.check()
    if let revision, revision <= 0 { throw Failure.badArguments("--revision begins at 1") }
    if revision != nil, at != nil {
      throw Failure.badArguments("--revision and --at cannot be used together")
    }
    let time = try at.map { try PastTime($0) }
    let store = try encryption.store(Session(global).client)
    let revision = try await time?.revision(in: store) ?? Revision(revision ?? 0)
    let objectReader = ObjectReader(store)
    let query = try await KubeQuery(words, command: "get", in: objectReader)
    try check(query, filter)
    var options = ObjectPrinter.Options(style: style, table: tableStyle(query, style))
    options.showsTitles = !noHeaders
    options.form = isWatch ? .stream : query.isOne ? .one : .list
    options.keepsManagedFields = showManagedFields
    options.order = order
    options.showsEvents = outputWatchEvents && isWatch
    if isWatch {
      var watch = ObjectWatch(
        store: store, request: query.requests[0],
        filter: filter,
        namespace: scope.namespace(of: query.requests[0].type), printer: ObjectPrinter(options))
      try await watch.run(from: revision, listsFirst: !watchOnly)
      return
    }
    try await show(query, filter, objectReader, ObjectPrinter(options), at: revision)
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
    _ query: KubeQuery, _ filter: ObjectFilter, _ objectReader: ObjectReader<KeelsonStore>,
    _ printer: ObjectPrinter, at revision: Revision
  ) async throws {
    var printer = printer
    var missing: [String] = []
    var leftOut = 0
    // List all kinds at the same revision as the first kind.
    var revision = revision
    for request in query.requests {
      let namespace = scope.namespace(of: request.type)
      if request.names.isEmpty {
        var pages = objectReader.pages(
          request.type, namespace: namespace.map(ByteString.init), revision: revision)
        while let page = try await mappingFailure({ () async throws(StoreFailure) in
          try await pages.next()
        }) {
          try printer.add(filter.matching(page))
          if !filter.isEmpty { leftOut += page.count { $0.stored.object == nil } }
        }
        revision = pages.revision
      }
      for name in request.names {
        let object = try await mappingFailure { [revision] () async throws(StoreFailure) in
          try await objectReader.object(
            request.type, namespace: namespace.map(ByteString.init), name: ByteString(name),
            revision: revision)
        }
        if let object {
          try printer.add([object])
        } else {
          missing.append("\(request.type.qualifiedName) \"\(name)\" not found")
        }
      }
      try printer.endType()
    }
    if !(query.isOne && !missing.isEmpty) { try printer.finish() }
    try report(printer, missing: ignoreNotFound ? [] : missing, leftOut: leftOut)
  }

  private func report(_ printer: ObjectPrinter, missing: [String], leftOut: Int) throws(Failure) {
    if leftOut > 0 {
      Output.writeError(
        "\(leftOut) object\(leftOut == 1 ? "" : "s") cannot be read, so no selector matches\n")
    }
    guard missing.isEmpty else { throw Failure(.error, missing.joined(separator: "\n")) }
    if printer.unreadable > 0 { throw Failure(.error, "") }
    if printer.count == 0, printer.isTable, !ignoreNotFound {
      Output.writeError(
        scope.allNamespaces
          ? "No resources found\n"
          : "No resources found in \(scope.namespace ?? "default") namespace.\n")
    }
  }
}
