internal import ArgumentParser
internal import Glibc
internal import KeelsonClient
internal import KeelsonDescriptors
internal import KeelsonLinuxEnvironment
internal import KeelsonPrimitives

/// The flags of a watch, on the command line and on lines of an interactive one.
struct WatchArguments: ParsableArguments {
  @Flag(help: "All keys that begin with <key>.")
  var prefix = false

  @Option(valueName: "revision", help: "Start watching at this revision. 0 means now.")
  var rev: Int64 = 0

  @Flag(help: "Also print the previous key-value pair.")
  var prevKv = false

  @Flag(help: "Print periodic progress notifications.")
  var progressNotify = false

  @Argument(help: "The key or prefix.")
  var key: String?

  @Argument(help: "The first key after the range.")
  var rangeEnd: String?

  @Argument(
    parsing: .postTerminator,
    help: ArgumentHelp("A command that runs for each event.", valueName: "command"))
  var command: [String] = []

  static let usage = "bad number of arguments"

  private var words: [String] { [key, rangeEnd].compactMap { $0 } }

  /// Builds the watch request. `environment` supplies the key if no argument does.
  func request(environment: [String: String] = [:]) throws(Failure) -> WatchRequest {
    var words = words
    if let key = environment["KEELSONCTL_WATCH_KEY"] ?? environment["ETCDCTL_WATCH_KEY"],
      !key.isEmpty
    {
      try words.require(count: 0, or: "bad number of arguments (found conflicting environment key)")
      words = [key]
      let end = environment["KEELSONCTL_WATCH_RANGE_END"] ?? environment["ETCDCTL_WATCH_RANGE_END"]
      if let end, !end.isEmpty { words.append(end) }
    }
    guard let key = words.first.map(ArgumentText.bytes), words.count <= 2 else {
      throw .usage(Self.usage)
    }
    let keys: KeySelection
    if words.count == 2 {
      if prefix { throw .badArguments("`range_end` and `--prefix` are mutually exclusive") }
      keys = .range(key, upTo: ArgumentText.bytes(words[1]))
    } else {
      keys = prefix ? .prefix(key) : .key(key)
    }
    var request = WatchRequest(keys, startRevision: Revision(max(0, rev)))
    request.returnsPrevious = prevKv
    request.notifiesProgress = progressNotify
    return request
  }
}

struct Watch: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "watch",
    abstract: "Prints changes as they happen.",
    usage:
      "keelsonctl watch [options] [key or prefix] [range_end] [--] [exec-command arg1 arg2 ...]",
    discussion: """
      After a lost connection, the watch continues where it was.

      A command after '--' runs for each event. It finds the event in the environment variables \
      ETCD_WATCH_REVISION, ETCD_WATCH_EVENT_TYPE, ETCD_WATCH_KEY and ETCD_WATCH_VALUE. Key and \
      value are in quotes. If one of them is longer than 128 KiB, it is in a file instead, and \
      ETCD_WATCH_KEY_FILE or ETCD_WATCH_VALUE_FILE has the file's name.

      You can also set the key with ETCDCTL_WATCH_KEY and ETCDCTL_WATCH_RANGE_END.

      With --interactive, write one line for each watch: 'watch' with its flags and arguments. The \
      line 'progress' requests a progress notification.
      """,
    examples: [
      "keelsonctl watch --prefix /config/ --rev 17",
      #"keelsonctl watch /config/mode -- sh -c 'echo "$ETCD_WATCH_VALUE"'"#,
    ])

  @OptionGroup var arguments: WatchArguments

  @Flag(name: .shortAndLong, help: "Read watches from standard input.")
  var interactive = false

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    if interactive {
      let session = try Session(global)
      try await InteractiveWatch(session: session).run()
      return
    }
    let request = try arguments.request(environment: Subprocess.environment)
    let session = try Session(global)
    let printer = WatchPrinter(session: session, command: arguments.command)
    try await printer.follow(session.client.watch(request))
    throw Failure(.interrupted, "watch is canceled by the server")
  }
}

/// Prints the responses of a watch, and runs a command for each event.
struct WatchPrinter: Sendable {
  let session: Session
  let command: [String]

  /// Prints responses until the server cancels the watch. The reason is printed to standard error.
  func follow(_ watch: KeelsonClient.Watch) async throws {
    do {
      for try await response in watch {
        if response.isProgress {
          Output.write("progress notify: \(response.header.revision)\n")
        }
        try session.print(.watch(response.message))
        for event in response.events where !command.isEmpty {
          try run(for: event, revision: response.header.revision)
        }
      }
    } catch let error as KeelsonError where error.code != .connectionFailed {
      Output.writeError("watch was canceled (\(error.message))\n")
    }
  }

  private func run(for event: WatchEvent, revision: Revision) throws(Failure) {
    var variables = [
      "ETCD_WATCH_REVISION": revision.description,
      "ETCD_WATCH_EVENT_TYPE": event.kind == .delete ? "\"DELETE\"" : "\"PUT\"",
    ]
    var files: [String] = []
    defer { for file in files { _ = unsafe unlink(file) } }
    for (name, bytes) in [
      ("ETCD_WATCH_KEY", event.record.key), ("ETCD_WATCH_VALUE", event.record.value),
    ] {
      let text = GoSyntax.quoted(bytes)
      if Subprocess.takes(name, text) {
        variables[name] = text
      } else {
        let file = try Self.file(of: bytes)
        files.append(file)
        variables[name + "_FILE"] = file
      }
    }
    let reason: String
    switch Subprocess.run(command.map(ArgumentText.bytes), adding: variables) {
    case .exited(0): return
    case .exited(let status): reason = "exit status \(status)"
    case .signalled(let signal): reason = "signal \(signal)"
    case .failed(let text): reason = text
    }
    let words = command.map { GoSyntax.quoted(ArgumentText.bytes($0)) }.joined(separator: " ")
    Output.writeError("command [\(words)] error (\(reason))\n")
    throw Failure(.error, "")
  }

  /// Writes bytes to a new temporary file that only this user can read.
  private static func file(of bytes: Bytes) throws(Failure) -> String {
    let folder = Subprocess.environment["TMPDIR"].flatMap { $0.isEmpty ? nil : $0 } ?? "/tmp"
    guard let file = AtomicFile(stem: folder + "/keelsonctl-watch") else {
      throw Failure.ofSystem(folder)
    }
    let isWritten = Descriptor.write(bytes, to: file.descriptor)
    let failure = Failure.ofSystem(file.path)
    _ = close(file.descriptor)
    if isWritten { return file.path }
    _ = unsafe unlink(file.path)
    throw failure
  }
}
