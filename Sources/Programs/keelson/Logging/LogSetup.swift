internal import Glibc
internal import KeelsonCommandRuntime
internal import KeelsonMember
internal import KeelsonTelemetry
internal import Logging

/// Creates the logger from the `--log-…` flags.
enum LogSetup {
  static func logger(_ values: FlagValues) throws(FlagError) -> Logger {
    let level = try level(values.text("log-level"))
    guard let format = LogFormat(rawValue: values.text("log-format")) else {
      throw FlagError(
        description: "--log-format is \"\(values.text("log-format"))\"; json or console is expected"
      )
    }
    let rotation = try RotationFlags.read(values)
    let names = values.list("log-outputs")
    if rotation != nil, !names.contains(where: isFile) {
      throw FlagError(
        description: "--enable-log-rotation needs a file in --log-outputs")
    }
    if names.isEmpty { throw FlagError(description: "--log-outputs names no output") }

    let isFormatGiven = values.isGiven("log-format")
    var outputs: [LogFormat: [LogOutput]] = [:]
    for name in names {
      guard let file = try open(name, rotation) else { continue }
      let terminal = isFormatGiven ? nil : terminal(at: name)
      let ownFormat = terminal == nil ? format : .console
      outputs[ownFormat, default: []].append(try output(to: file, ownFormat, terminal))
    }

    let handlers: [any LogHandler] = outputs.map { format, outputs in
      LineLogHandler(format: format, level: level) { line in
        for output in outputs { output.add(line) }
      }
    }
    return Logger(label: "keelson") { _ in
      handlers.isEmpty ? SwiftLogNoOpLogHandler() as any LogHandler : MultiplexLogHandler(handlers)
    }
  }

  /// Returns where the member and its peer transport write debug lines, or nil if the level omits them.
  static func debugLog(of logger: Logger) -> DebugLog? {
    guard logger.logLevel <= .debug else { return nil }
    return DebugLog { message, details, file, line in
      var metadata: Logger.Metadata = [:]
      for detail in details { metadata[detail.name] = "\(detail.value)" }
      logger.debug("\(message)", metadata: metadata, file: file, line: line)
    }
  }

  private static func level(_ name: String) throws(FlagError) -> Logger.Level {
    switch name {
    case "debug": .debug
    case "info": .info
    case "warn": .warning
    case "error": .error
    case "panic", "fatal", "dpanic": .critical
    default:
      throw FlagError(
        description: "--log-level is \"\(name)\"; debug, info, warn, error, panic or fatal is"
          + " expected")
    }
  }

  private static func isFile(_ output: String) -> Bool {
    !["default", "stderr", "systemd/journal", "stdout"].contains(output)
  }

  /// Returns nil unless a person reads the output.
  private static func terminal(at output: String) -> TerminalLog? {
    if isFile(output) { return nil }
    let palette: Palette = output == "stdout" ? .standardOutput : .standardError
    return palette.isEnabled ? TerminalLog(palette: palette) : nil
  }

  private static func output(
    to file: LogFile, _ format: LogFormat, _ terminal: TerminalLog?
  ) throws(FlagError) -> LogOutput {
    do throws(MemberError) {
      return try LogOutput(format: format) { file.write(terminal?.line($0) ?? $0) }
    } catch {
      throw FlagError(description: "--log-outputs: \(error)")
    }
  }

  /// Returns nil for a standard stream that is closed.
  private static func open(_ output: String, _ rotation: LogRotation?) throws(FlagError) -> LogFile?
  {
    guard isFile(output) else {
      return output == "stdout" ? LogFile.standardOutput() : LogFile.standardError()
    }
    guard let file = LogFile(output, rotation: rotation) else {
      throw FlagError(
        description:
          "--log-outputs: \(output) can't be opened: \(unsafe String(cString: strerror(errno)))")
    }
    return file
  }
}
