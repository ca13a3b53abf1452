// Every command needs failures and output.
@_exported public import KeelsonCommandRuntime
internal import ArgumentParser
internal import Glibc
internal import KeelsonLinuxEnvironment
internal import KeelsonPrimitives

/// The entry point: runs the command that the arguments select, and maps its outcome to an exit status.
@main
enum Program {
  static func main() async {
    Subprocess.recordParentDescriptors()
    let arguments = CommandLine.arguments.indices.dropFirst().map { index in
      // Use the raw argument, because `CommandLine.arguments` replaces bytes that are not valid UTF-8.
      guard let raw = unsafe CommandLine.unsafeArgv[index] else { return "" }
      return ArgumentText.text(
        unsafe Bytes(UnsafeRawBufferPointer(start: raw, count: strlen(raw))))
    }
    var status: Int32 = 0
    switch CommandLine.arguments.first?.split(separator: "/").last {
    case "kubectl-keelson": status = await Plugin.execute(arguments)
    case "kubectl_complete-keelson": await PluginCompletion.run(arguments)
    default: status = await run(arguments)
    }
    // `exit` could destroy state that connection threads still use. Output is unbuffered, so nothing is lost.
    _exit(status)
  }

  /// Executes one command line, and returns the exit status.
  static func run(_ typed: [String]) async -> Int32 {
    var parsed: (any ParsableCommand)?
    var arguments = typed
    func report(_ lines: [String], _ status: Int32) -> Int32 {
      let command = CommandTree.command(in: arguments) ?? ""
      var lines = lines
      // An error of several lines has its advice already.
      if lines.count == 1, let hint = Remedy.hint(for: lines[0], about: arguments) {
        lines.append(hint)
      }
      if !lines.isEmpty {
        Output.writeError("Error: " + Plugin.worded(lines.joined(separator: "\n")) + "\n")
      }
      if CheckFailed.commands.contains(command) { return 2 }
      return parsed == nil ? CheckFailed.status(status, ofUnparsed: arguments) : status
    }
    do {
      arguments = try ArgumentNormalizer.normalized(arguments)
      if let page = FrontPage.text(for: arguments) {
        Output.write(page)
        return 0
      }
      if let hint = KubectlHint.text(for: arguments) {
        return report([hint], ExitStatus.error.rawValue)
      }
      arguments = CommandTree.parsable(ReleasedSpellings.current(arguments))
      if let unknownSubcommand = CommandTree.unknownSubcommand(in: arguments) {
        return report(ParseFailure.lines(for: unknownSubcommand), ExitStatus.error.rawValue)
      }
      try CommandTree.checkEmptyArguments(arguments)
      arguments = try PathArguments.declared(arguments)
      MemberSettings.allow(unlessNamedIn: arguments)
      var command = try Keelsonctl.parseAsRoot(arguments)
      parsed = command
      if var command = command as? any AsyncParsableCommand {
        try await command.run()
      } else {
        try command.run()
      }
      return 0
    } catch is CheckFailed {
      return 1
    } catch let failure as Failure {
      return report(failure.message.isEmpty ? [] : [failure.message], failure.status.rawValue)
    } catch let failure as ChildFailure {
      return report([failure.reason], failure.status)
    } catch  where Keelsonctl.exitCode(for: error) == .success {
      // The parser throws for --help and --version too.
      Output.write(Plugin.worded(HelpPage.text(Keelsonctl.fullMessage(for: error))) + "\n")
      return 0
    } catch  where parsed == nil {
      return report(
        ParseFailure.lines(for: Keelsonctl.message(for: error), arguments: arguments, typed: typed),
        ExitStatus.error.rawValue)
    } catch {
      let failure = Failure(error)
      return report([failure.message], failure.status.rawValue)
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
