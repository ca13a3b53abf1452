internal import Glibc
internal import KeelsonDescriptors
internal import KeelsonPrimitives
public import Logging

public enum LogFormat: String, Sendable {
  /// One JSON object per line, with `level`, `ts`, `caller`, `msg` and the metadata fields.
  case json
  /// Human-readable columns: time, level, caller, message, metadata.
  case console
}

/// Writes each log line to a file descriptor with a single `write`, so that lines from several threads never mix.
public struct LineLogHandler: LogHandler {
  public var metadata: Logger.Metadata = [:]
  public var logLevel: Logger.Level
  private enum Output {
    case descriptor(Int32)
    case file(LogFile)
  }

  private let output: Output
  private let format: LogFormat

  /// Logs to a file descriptor, which the caller keeps open.
  public init(descriptor: Int32 = 2, format: LogFormat = .json, level: Logger.Level = .info) {
    output = .descriptor(descriptor)
    self.format = format
    logLevel = level
  }

  /// Logs to a file, which may be rotated.
  public init(file: LogFile, format: LogFormat = .json, level: Logger.Level = .info) {
    output = .file(file)
    self.format = format
    logLevel = level
  }

  public subscript(metadataKey key: String) -> Logger.Metadata.Value? {
    get { metadata[key] }
    set { metadata[key] = newValue }
  }

  public func log(event: LogEvent) {
    let caller = "\(event.file.split(separator: "/").last ?? ""):\(event.line)"
    var fields = metadata
    for (key, value) in event.metadata ?? [:] { fields[key] = value }
    let ordered = fields.sorted { $0.key < $1.key }.map { ($0.key, "\($0.value)") }
    var line =
      format == .json
      ? json(event.level, caller, "\(event.message)", ordered)
      : console(event.level, caller, "\(event.message)", ordered)
    line += "\n"
    switch output {
    case .descriptor(let descriptor): _ = Descriptor.write(Array(line.utf8), to: descriptor)
    case .file(let file): file.write(Array(line.utf8))
    }
  }

  private func json(
    _ level: Logger.Level, _ caller: String, _ message: String, _ fields: [(String, String)]
  ) -> String {
    var line = "{\"level\":\"\(name(level))\",\"ts\":\"\(Timestamp.now())\",\"caller\":"
    line += JSONText.quoted(caller) + ",\"msg\":" + JSONText.quoted(message)
    for (key, value) in fields {
      line += "," + JSONText.quoted(key) + ":"
      line += isNumber(value) ? value : JSONText.quoted(value)
    }
    return line + "}"
  }

  /// Returns whether a string can be emitted as a JSON number: an optionally signed integer of at most 15 digits.
  private func isNumber(_ text: String) -> Bool {
    let digits = text.hasPrefix("-") ? text.dropFirst() : text[...]
    guard !digits.isEmpty, digits.count <= 15, digits.allSatisfy({ $0.isASCII && $0.isNumber })
    else { return false }
    return digits == "0" || !digits.hasPrefix("0")
  }

  private func console(
    _ level: Logger.Level, _ caller: String, _ message: String, _ fields: [(String, String)]
  ) -> String {
    let extra = fields.map { " \($0.0)=\(onOneLine($0.1))" }.joined()
    return "\(Timestamp.now())\t\(name(level))\t\(caller)\t\(onOneLine(message))\(extra)"
  }

  /// Escapes control characters, so that strings from clients cannot inject lines or terminal sequences.
  private func onOneLine(_ text: String) -> String {
    let isPlain = text.unicodeScalars.allSatisfy { $0.properties.generalCategory != .control }
    return isPlain ? text : text.debugDescription
  }

  private func name(_ level: Logger.Level) -> String {
    switch level {
    case .trace, .debug: "debug"
    case .info, .notice: "info"
    case .warning: "warn"
    case .error: "error"
    case .critical: "fatal"
    }
  }
}

public enum Timestamp {
  /// Returns the current time in UTC with microseconds: `2026-01-02T15:04:05.123456Z`.
  public static func now() -> String {
    var instant = timespec()
    unsafe clock_gettime(CLOCK_REALTIME, &instant)
    let time = CivilTime(seconds: Int64(instant.tv_sec))
    return "\(time.date())T\(time.timeOfDay()).\(zeroPadded(instant.tv_nsec / 1_000, to: 6))Z"
  }

  /// Returns the current time with milliseconds, in a form that is safe in file names: `2026-01-02T15-04-05.123`.
  static func forFileName(usesLocalTime: Bool) -> String {
    var instant = timespec()
    unsafe clock_gettime(CLOCK_REALTIME, &instant)
    var local = unsafe tm()
    if usesLocalTime { unsafe localtime_r(&instant.tv_sec, &local) }
    let time = unsafe CivilTime(seconds: Int64(instant.tv_sec + local.tm_gmtoff))
    let milliseconds = zeroPadded(instant.tv_nsec / 1_000_000, to: 3)
    return "\(time.date())T\(time.timeOfDay(separator: "-")).\(milliseconds)"
  }
}
