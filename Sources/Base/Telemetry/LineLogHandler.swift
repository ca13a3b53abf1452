internal import Glibc
internal import KeelsonPrimitives
public import Logging

public enum LogFormat: String, Sendable {
  /// One JSON object per line, with `level`, `ts`, `caller`, `msg` and the metadata fields.
  case json
  /// Human-readable columns: time, level, caller, message, metadata.
  case console
}

/// Formats each log message as one line.
public struct LineLogHandler: LogHandler {
  public var metadata: Logger.Metadata = [:]
  public var logLevel: Logger.Level
  private let format: LogFormat
  private let write: @Sendable (_ line: [UInt8]) -> Void

  /// Creates a handler that passes each line, with its newline, to `write`.
  public init(
    format: LogFormat, level: Logger.Level,
    write: @escaping @Sendable (_ line: [UInt8]) -> Void
  ) {
    self.format = format
    self.write = write
    logLevel = level
  }

  public subscript(metadataKey key: String) -> Logger.Metadata.Value? {
    get { metadata[key] }
    set { metadata[key] = newValue }
  }

  public func log(event: LogEvent) {
    let fields = metadata.merging(event.metadata ?? [:]) { $1 }
    let line = format.line(event.level, event.message, fields, file: event.file, line: event.line)
    write(line)
  }
}

extension LogFormat {
  /// The keys with which every JSON line starts.
  private static let reservedKeys: Set = ["level", "ts", "caller", "msg"]

  /// Returns a line with the current time, including its newline.
  public func line(
    _ level: Logger.Level, _ message: Logger.Message, _ metadata: Logger.Metadata,
    file: String = #fileID, line: UInt = #line
  ) -> [UInt8] {
    let caller = "\(file.split(separator: "/").last ?? ""):\(line)"
    let fields = Self.withoutReservedKeys(metadata).sorted { $0.key < $1.key }
      .map { ($0.key, "\($0.value)") }
    let text =
      self == .json
      ? jsonLine(level, caller, "\(message)", fields)
      : consoleLine(level, caller, "\(message)", fields)
    return Array((text + "\n").utf8)
  }

  /// Renames the fields that would repeat a key. Log collectors would take them for the line's own level or time.
  private static func withoutReservedKeys(_ metadata: Logger.Metadata) -> Logger.Metadata {
    var fields = metadata
    for key in reservedKeys {
      guard let value = fields.removeValue(forKey: key) else { continue }
      var newKey = key
      repeat {
        newKey = "detail-" + newKey
      } while fields[newKey] != nil
      fields[newKey] = value
    }
    return fields
  }

  private func jsonLine(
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

  private func consoleLine(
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
