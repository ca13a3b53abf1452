internal import ArgumentParser
internal import KeelsonClient
internal import KeelsonEtcdProtocol
internal import KeelsonPrimitives
internal import SwiftProtobuf

/// The flags of a read, on the command line and in transactions.
struct GetArguments: ParsableArguments {
  @Flag(help: "All keys that begin with <key>.")
  var prefix = false

  @Flag(help: "All keys from <key> on.")
  var fromKey = false

  @Option(valueName: "count", help: "Maximum number of records. 0 means all.")
  var limit: Int64 = 0

  @Option(valueName: "revision", help: "Read the data of this revision. 0 means the newest.")
  var rev: Int64 = 0

  @Option(valueName: "order", help: "Sort order: ASCEND or DESCEND (default: ASCEND).")
  var order = ""

  @Option(valueName: "target", help: "What to sort by: CREATE, KEY, MODIFY, VALUE or VERSION.")
  var sortBy = ""

  @Option(valueName: "l|s", help: "l: linearizable, s: serializable.")
  var consistency = "l"

  @Flag(help: "Leave out the values.")
  var keysOnly = false

  @Flag(help: "Only count the keys. Needs -o fields, json or protobuf.")
  var countOnly = false

  @Option(
    valueName: "revision", help: "Only keys that were last changed at or after this revision.")
  var minModRev: Int64 = 0

  @Option(
    valueName: "revision", help: "Only keys that were last changed at or before this revision.")
  var maxModRev: Int64 = 0

  @Option(valueName: "revision", help: "Only keys that were created at or after this revision.")
  var minCreateRev: Int64 = 0

  @Option(valueName: "revision", help: "Only keys that were created at or before this revision.")
  var maxCreateRev: Int64 = 0

  @Argument(
    help: ArgumentHelp(
      "The key. With a second key: all keys from the first one to just before the second.",
      valueName: "key> <range_end"))
  var words: [String] = []

  func request() throws(Failure) -> RangeRequest {
    let keys = try KeyArguments.selection(
      words, prefix: prefix, fromKey: fromKey, command: "get")
    if keysOnly, countOnly {
      throw .badArguments(
        "`--keys-only` and `--count-only` cannot be set at the same time, choose one")
    }
    var request = RangeRequest(keys, revision: Revision(max(0, rev)))
    switch consistency {
    case "l": break
    case "s": request.isSerializable = true
    default:
      throw Failure(
        .badFeature, "unknown consistency flag " + GoSyntax.quoted(Bytes(consistency.utf8)))
    }
    request.limit = limit
    switch order.uppercased() {
    case "": break
    case "ASCEND": request.sortOrder = .ascending
    case "DESCEND": request.sortOrder = .descending
    default: throw Failure(.badFeature, "bad sort order \(order)")
    }
    switch sortBy.uppercased() {
    case "", "KEY": break
    case "CREATE": request.sortTarget = .created
    case "MODIFY": request.sortTarget = .modified
    case "VALUE": request.sortTarget = .value
    case "VERSION": request.sortTarget = .version
    default: throw Failure(.badFeature, "bad sort target \(sortBy)")
    }
    request.keysOnly = keysOnly
    request.countOnly = countOnly
    request.minModRevision = Revision(minModRev)
    request.maxModRevision = Revision(maxModRev)
    request.minCreateRevision = Revision(minCreateRev)
    request.maxCreateRevision = Revision(maxCreateRev)
    return request
  }
}

struct Get: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "get",
    abstract: "Reads a key, or the keys of a range.",
    usage: "keelsonctl get [options] <key> [range_end]",
    examples: [
      "keelsonctl get /config/mode",
      "keelsonctl get --prefix /config/ --keys-only",
      "keelsonctl get --prefix /config/ --rev 17 -o json",
    ])

  @OptionGroup var arguments: GetArguments

  @Flag(help: "Print only the values. Needs -o simple.")
  var printValueOnly = false

  @Flag(help: "Stream the response in chunks. Needs a server with version 3.7.")
  var stream = false

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    let request = try arguments.request()
    let session = try Session(global)
    let format = session.settings.format
    if arguments.countOnly, format == .simple {
      throw Failure.badArguments("--count-only is only for `--write-out=fields`")
    }
    if printValueOnly, format != .simple {
      throw Failure.badArguments("print-value-only is only for `--write-out=simple`")
    }
    let style: CommandResult.RangeStyle = printValueOnly ? .valuesOnly : .keysAndValues
    guard stream else {
      let response = try await session.client.range(request)
      try session.print(.range(response.message, style))
      if response.count == 0, let hint = KubectlHint.text(forMissingKey: arguments.words) {
        Output.writeError("Note: \(hint)\n")
      }
      return
    }
    // The simple format can print chunks as they arrive. Every other format is one document, so the chunks are merged
    // as protobuf messages.
    var whole = Etcdserverpb_RangeResponse()
    for try await chunk in session.client.rangeStream(request, timeout: .standard) {
      if format == .simple {
        try session.print(.range(chunk.message, style))
      } else {
        try whole.merge(serializedBytes: chunk.message.serializedBytes() as Bytes)
      }
    }
    if format != .simple { try session.print(.range(whole, style)) }
  }
}

/// Parses keys and ranges from arguments.
enum KeyArguments {
  /// Parses one argument as a key, a prefix or the start of an open range, or two arguments as a range.
  static func selection(
    _ words: [String], prefix: Bool, fromKey: Bool, command: String
  ) throws(Failure) -> KeySelection {
    guard let key = words.first.map(ArgumentText.bytes), words.count <= 2 else {
      throw .usage(
        "\(command) command needs one argument as key and an optional argument as range_end")
    }
    if prefix, fromKey {
      throw .badArguments("`--prefix` and `--from-key` cannot be set at the same time, choose one")
    }
    if words.count == 2 {
      if prefix || fromKey {
        throw .badArguments(
          "too many arguments, only accept one argument when `--prefix` or `--from-key` is set")
      }
      return .range(key, upTo: ArgumentText.bytes(words[1]))
    }
    if prefix { return .prefix(key) }
    return fromKey ? .from(key) : .key(key)
  }
}
