internal import KeelsonDescriptors
internal import KeelsonPrimitives

/// The name of a backup: `keelson-MEMBER-20260131T235959Z-tTIMELINE-r1234.db`.
struct BackupName: Hashable, Sendable {
  /// Unix time at which the backup started.
  var time: Int64
  var revision: Revision
  /// The random ID of the store's history, or nil if it had none yet.
  var timeline: TimelineID?

  private static let stampCount = 16

  /// Returns the prefix of a member's file names. Characters that are unsafe in file names become `_`.
  static func prefix(_ member: String) -> String {
    let plain = member.map { character in
      let isPlain = character.isASCII && (character.isLetter || character.isNumber)
      return isPlain || "._-".contains(character) ? character : "_"
    }
    return "keelson-" + String(plain) + "-"
  }

  func file(of member: String) -> String {
    let timeline = timeline.map { "-t\($0)" } ?? ""
    return "\(Self.prefix(member))\(Self.stamp(time))\(timeline)-r\(revision.rawValue).db"
  }

  init(time: Int64, revision: Revision, timeline: TimelineID? = nil) {
    self.timeline = timeline
    self.time = time
    self.revision = revision
  }

  /// Parses a file name. Returns nil if it is not a backup of this member.
  init?(_ file: String, of member: String) {
    let prefix = Self.prefix(member)
    guard file.hasPrefix(prefix), file.hasSuffix(".db") else { return nil }
    let body = file.dropFirst(prefix.count).dropLast(3)
    let stamp = body.prefix(Self.stampCount)
    var rest = body.dropFirst(Self.stampCount)
    let timeline = rest.hasPrefix("-t") ? TimelineID(String(rest.dropFirst(2).prefix(16))) : nil
    if timeline != nil { rest = rest.dropFirst(18) }
    guard rest.hasPrefix("-r"), let revision = Int64(rest.dropFirst(2)), revision >= 0,
      let time = Self.time(stamp)
    else { return nil }
    self.init(time: time, revision: Revision(revision), timeline: timeline)
  }

  /// Returns whether a file is a partial backup of this member: a dot, the backup's name, an optional random part, and
  /// a suffix.
  static func isUnfinished(_ file: String, of member: String) -> Bool {
    guard file.hasPrefix("."), file.hasSuffix(AtomicFile.ending) else { return false }
    let name = file.dropFirst().dropLast(AtomicFile.ending.count)
    let whole = name.hasSuffix(".db") ? name : name[..<(name.lastIndex(of: ".") ?? name.endIndex)]
    return BackupName(String(whole), of: member) != nil
  }

  private static func stamp(_ time: Int64) -> String {
    let time = CivilTime(seconds: time)
    return "\(time.date(separator: ""))T\(time.timeOfDay(separator: ""))Z"
  }

  private static func time(_ stamp: Substring) -> Int64? {
    let text = Array(stamp.utf8)
    guard text.count == stampCount, text[8] == UInt8(ascii: "T"), text[15] == UInt8(ascii: "Z")
    else { return nil }
    func number(_ range: Range<Int>) -> Int? {
      text[range].allSatisfy(isDigit) ? Int(ByteString(decoding: text[range])) : nil
    }
    guard let year = number(0..<4), let month = number(4..<6), let day = number(6..<8),
      let hour = number(9..<11), let minute = number(11..<13), let second = number(13..<15),
      (1...12).contains(month), (1...31).contains(day), hour < 24, minute < 60, second < 60
    else { return nil }
    return CivilTime.seconds(
      year: year, month: month, day: day, hour: hour, minute: minute, second: second)
  }
}
