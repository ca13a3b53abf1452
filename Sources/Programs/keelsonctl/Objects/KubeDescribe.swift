internal import APIMachinery
internal import ArgumentParser
internal import Documents
internal import ObjectClient
internal import ObjectPrinting
internal import Primitives
internal import Serialization

struct KubeDescribe: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "describe",
    abstract: "Shows objects in detail, with the events about them.",
    usage: "keelsonctl kube describe [options] <kind>[,<kind>] [<name> ...] | <kind>/<name> ...",
    discussion: """
      If no object has exactly this name, the command describes all objects whose names begin \
      with it. For secrets it shows only how long the values are.

      Example:
        keelsonctl kube describe pod web-0 -n shop
        keelsonctl kube describe nodes -l node-role.kubernetes.io/worker
      """)

  @OptionGroup var scope: NamespaceOptions
  @OptionGroup var selectors: SelectorOptions

  @Flag(inversion: .prefixedNo, help: "Show the events about each object.")
  var showEvents = true

  @Argument(help: "Kinds and names.", completion: KubeQuery.kindCompletion)
  var words: [String] = []

  @OptionGroup var encryption: EncryptionOptions

  @OptionGroup(title: "Global options") var global: ConnectionOptions

  func run() async throws {
    let filter = try selectors.filter()
    try scope.check()
    let session = try Session(global)
    let objectReader = ObjectReader(try encryption.store(session.client))
    let query = try await KubeQuery(words, command: "describe", in: objectReader)
    if !filter.isEmpty, query.hasNames {
      throw Failure.badArguments("names cannot be combined with selectors")
    }
    if scope.allNamespaces, query.hasNames {
      throw Failure.badArguments("names cannot be combined with --all-namespaces")
    }
    var count = 0
    var missing: [String] = []
    for request in query.requests {
      try filter.check(request.type, query.table.schema)
      let namespace = scope.namespace(of: request.type)
      for name in request.names {
        let object = try await mappingFailure { () async throws(StoreFailure) in
          try await objectReader.object(
            request.type, namespace: namespace.map(ByteString.init), name: ByteString(name))
        }
        if let object {
          try await describe(object, objectReader, &count)
          continue
        }
        let before = count
        try await describe(request.type, namespace, objectReader, &count) {
          $0.name.hasPrefix(ByteString(name))
        }
        if count == before { missing.append("\(request.type.qualifiedName) \"\(name)\" not found") }
      }
      if request.names.isEmpty {
        try await describe(request.type, namespace, objectReader, &count) {
          !filter.matching([$0]).isEmpty
        }
      }
    }
    guard missing.isEmpty else { throw Failure(.error, missing.joined(separator: "\n")) }
    if count == 0 { Output.writeError("No resources found\n") }
  }

  private func describe(
    _ type: ResourceType, _ namespace: String?, _ objectReader: ObjectReader<KeelsonStore>,
    _ count: inout Int, where matches: (StoredObject) -> Bool
  ) async throws(Failure) {
    var pages = objectReader.pages(type, namespace: namespace.map(ByteString.init))
    while let page = try await mappingFailure({ () async throws(StoreFailure) in
      try await pages.next()
    }) {
      for object in page where matches(object) { try await describe(object, objectReader, &count) }
    }
  }

  private func describe(
    _ object: StoredObject, _ objectReader: ObjectReader<KeelsonStore>, _ count: inout Int
  ) async throws(Failure) {
    var events: [Value] = []
    if showEvents {
      events = try await mappingFailure { () async throws(StoreFailure) in
        try await objectReader.events(about: object)
      }
    }
    var description = ObjectDescription(now: WallClock.seconds)
    Output.write((count > 0 ? "\n\n" : "") + description.describe(object, events: events))
    count += 1
  }
}
