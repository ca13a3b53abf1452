import Foundation

/// A wall clock of its own for one process.
public struct SteppedClock: Sendable {
  /// Where the Debian package puts the library; nil if it is not installed.
  public static let library = (try? FileManager.default.contentsOfDirectory(atPath: "/usr/lib"))?
    .map { "/usr/lib/\($0)/faketime/libfaketimeMT.so.1" }
    .first { FileManager.default.fileExists(atPath: $0) }

  private let file: String

  /// Creates a clock at the real time. Its offset is stored in a file in `folder`.
  public init(in folder: String) throws {
    file = folder + "/wall-clock"
    try set(secondsAhead: 0)
  }

  /// Sets the clock. The process sees the change the next time it reads the clock.
  public func set(secondsAhead seconds: Int) throws {
    try Data((seconds < 0 ? "\(seconds)" : "+\(seconds)").utf8)
      .write(to: URL(filePath: file), options: .atomic)
  }

  /// The command prefix that runs a program under this clock. `env` appears twice, because the library moves the
  /// environment of the first program that loads it, and Swift finds a program's arguments next to its environment.
  public var wrapper: [String] {
    [
      "/usr/bin/env", "LD_PRELOAD=\(Self.library ?? "")", "FAKETIME_TIMESTAMP_FILE=\(file)",
      "FAKETIME_NO_CACHE=1", "FAKETIME_DONT_FAKE_MONOTONIC=1", "DONT_FAKE_MONOTONIC=1",
      "/usr/bin/env",
    ]
  }

  /// The date by the machine's own clock, in UTC.
  public var today: String { String(Date().ISO8601Format().prefix(10)) }
}
