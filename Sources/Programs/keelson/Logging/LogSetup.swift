internal import Glibc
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

    let outputs = try outputs(names, rotation, format)
    let handler = LineLogHandler(format: format, level: level) { line in
      for output in outputs { output.add(line) }
    }
    return Logger(label: "keelson") { _ in handler }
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

  private static func outputs(
    _ names: [String], _ rotation: LogRotation?, _ format: LogFormat
  ) throws(FlagError) -> [LogOutput] {
    var outputs: [LogOutput] = []
    for name in names {
      guard let file = try open(name, rotation) else { continue }
      do throws(MemberError) {
        outputs.append(try LogOutput(format: format) { file.write($0) })
      } catch {
        throw FlagError(description: "--log-outputs: \(error)")
      }
    }
    return outputs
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
