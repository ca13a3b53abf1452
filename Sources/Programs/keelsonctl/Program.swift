// Every command needs failures and output.
@_exported public import KeelsonCommandRuntime
internal import ArgumentParser
internal import Glibc
internal import KeelsonLinuxEnvironment
internal import KeelsonPrimitives

/// The entry point: runs the command that the arguments select, and maps its outcome to an exit status.
@main
enum Program {
  /// The arguments of this process.
  static let arguments = ArgumentList(words, below: Invocation.isPlugin ? .plugin : .keelsonctl)

  private static var words: [String] {
    CommandLine.arguments.indices.dropFirst().map { index in
      // Use the raw argument, because `CommandLine.arguments` replaces bytes that are not valid UTF-8.
      guard let raw = unsafe CommandLine.unsafeArgv[index] else { return "" }
      return ArgumentText.text(
        unsafe Bytes(UnsafeRawBufferPointer(start: raw, count: strlen(raw))))
    }
  }

  static func main() async {
    Subprocess.recordParentDescriptors()
    var status: Int32 = 0
    if Invocation.name == "kubectl_complete-keelson" {
      await PluginCompletion.run(words)
    } else if words.first == "---completion" {
      status = Completion.printCandidates(for: words)
    } else {
      status = await run(arguments)
    }
    // `exit` could destroy state that connection threads still use. Output is unbuffered, so nothing is lost.
    _exit(status)
  }

  /// What a command line asks for.
  enum Action {
    case print(String)
    /// `kubectl` is nil unless the program runs as the plugin.
    case run(any ParsableCommand, kubectl: KubectlFlags?)
  }

  static func action(for arguments: ArgumentList) throws(Failure) -> Action {
    let path = arguments.path
    if path.isPlugin, path.isRoot, arguments.words == ["version"] { return .print(version) }
    try requireCommandName(in: arguments)

    let wantsAll = try arguments.flag(named: "help-all")?.boolean() ?? false
    let wantsHelp = try arguments.flag(named: "help")?.boolean() ?? path.followsHelp
    if wantsAll || wantsHelp { return .print(help(for: path, listsAll: wantsAll)) }
    if try arguments.flag(named: "version")?.boolean() == true { return .print(version) }

    let kubectl = path.isPlugin ? try Plugin.flags(in: arguments) : nil
    if path.isGroup {
      try arguments.requireKnownFlags()
      for flag in arguments.flags where flag.declared?.isBoolean == false {
        _ = try flag.requireValue()
      }
      return .print(help(for: path, listsAll: false))
    }
    return .run(try arguments.command(), kubectl: kubectl)
  }

  private static var version: String { Keelsonctl.configuration.version + "\n" }

  private static func help(for path: CommandPath, listsAll: Bool) -> String {
    path.command == Keelsonctl.self && !listsAll ? FrontPage.text : HelpPage(path: path).text
  }

  /// Throws if the user has meant a command that does not exist in this place.
  private static func requireCommandName(in arguments: ArgumentList) throws(Failure) {
    let path = arguments.path
    if !path.isPlugin, let hint = KubectlHint.text(for: arguments) { throw Failure(.error, hint) }
    guard path.isGroup, let word = (arguments.words + (arguments.trailing ?? [])).first else {
      return
    }

    // The command exists, so it has not understood a flag before its name.
    if path.child(named: word) != nil { try arguments.requireKnownFlags() }
    let isForKeelsonctl =
      path.isPlugin && path.isRoot && CommandPath.keelsonctl.child(named: word) != nil
    throw isForKeelsonctl ? Plugin.refusal(of: [], arguments) : path.unknownCommand(word)
  }

  /// Executes one command line, and returns the exit status.
  private static func run(_ arguments: ArgumentList) async -> Int32 {
    // This comes first, because some commands read the settings while they are parsed.
    if !arguments.path.isPlugin, let words = try? arguments.parserArguments() {
      MemberSettings.allow(unlessNamedIn: words)
    }

    let action: Action
    do { action = try self.action(for: arguments) } catch {
      Output.writeError(report(error, of: arguments.path))
      return CheckFailed.status(error.status.rawValue, of: arguments, isParsed: false)
    }

    do {
      switch action {
      case .print(let text): Output.write(text)
      case .run(let command, let kubectl): try await run(command, with: kubectl)
      }
      return 0
    } catch is CheckFailed {
      return 1
    } catch let failure as ChildFailure {
      Output.writeError(report(Failure(.error, failure.reason), of: arguments.path))
      return failure.status
    } catch {
      let failure = Failure(error)
      Output.writeError(report(failure, of: arguments.path))
      return CheckFailed.status(failure.status.rawValue, of: arguments, isParsed: true)
    }
  }

  private static func run(_ command: any ParsableCommand, with kubectl: KubectlFlags?) async throws
  {
    try await Plugin.$flags.withValue(kubectl) {
      if var command = command as? any AsyncParsableCommand {
        try await command.run()
      } else {
        var command = command
        try command.run()
      }
    }
  }

  /// Returns the lines for standard error. A failure without a message has been reported already.
  static func report(_ failure: Failure, of path: CommandPath) -> String {
    if failure.message.isEmpty { return "" }

    // A message of several lines has several causes, or its own advice.
    let isOneLine = !failure.message.contains("\n")
    let error = "Error: \(failure.message)\n"
    switch failure.advice ?? (isOneLine ? .forEtcdMessage(failure.message) : nil) {
    case .text(let text): return error + "Hint: \(text)\n"
    case .usage:
      return error + "Hint: '\(path.title) --help' shows the arguments, with an example.\n"
    case nil: return error
    }
  }
}

enum Input {
  /// The maximum size of the input. No server accepts a larger request.
  private static let bytesMax = 512 * 1024 * 1024

  static func readAll() throws(Failure) -> Bytes {
    var all: Bytes = []
    while let part = try readSome() {
      all += part
      guard all.count <= bytesMax else {
        throw Failure(.invalidInput, "standard input is longer than \(bytesMax) bytes")
      }
    }
    return all
  }

  private static func readSome() throws(Failure) -> Bytes? {
    var buffer = Bytes(repeating: 0, count: 65_536)
    while true {
      let count = unsafe buffer.withUnsafeMutableBytes {
        unsafe read(STDIN_FILENO, $0.baseAddress, $0.count)
      }
      if count > 0 { return Bytes(buffer[..<count]) }
      if count == 0 { return nil }
      guard errno == EINTR else {
        throw Failure(.inputOutput, "standard input cannot be read")
      }
    }
  }

  struct Lines {
    private var pending: Bytes = []
    private var isAtEnd = false

    /// Returns the next line without its newline; nil at the end of input. An unterminated last line counts.
    mutating func next() throws(Failure) -> Bytes? {
      while true {
        if let end = pending.firstIndex(of: UInt8(ascii: "\n")) {
          let line = Bytes(pending[..<end])
          pending.removeFirst(end + 1)
          return line
        }
        if isAtEnd {
          defer { pending = [] }
          return pending.isEmpty ? nil : pending
        }
        if let part = try Input.readSome() {
          pending += part
          guard pending.count <= bytesMax else {
            throw Failure(.invalidInput, "a line is longer than \(bytesMax) bytes")
          }
        } else {
          isAtEnd = true
        }
      }
    }
  }
}
