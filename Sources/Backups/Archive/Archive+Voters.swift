package import KeelsonMember
package import KeelsonPrimitives

/// The latest voters of a timeline: the object `TIMELINE/voters/NUMBER-RANDOM` with the highest number.
///
/// In format 1 it has one line: `keelson-voters 1 LIST ID…`. It is not authenticated, so a restore only
/// compares its members with it, and never takes their addresses from it.
extension Archive {
  private static let votersPrefix = "keelson-voters 1 "

  static func votersDirectory(of timeline: TimelineID) -> String { "\(timeline)/voters" }

  /// Returns nil if the list is damaged or missing, as in the timelines of earlier releases.
  package func voters(of timeline: TimelineID) throws -> SavedVoters? {
    guard let newest = try voterObjects(of: timeline).last else { return nil }
    let line = try text(of: newest.name)
    guard line.hasPrefix(Self.votersPrefix), line.hasSuffix("\n") else { return nil }
    return SavedVoters(line.dropFirst(Self.votersPrefix.count).dropLast())
  }

  /// Writes the list, unless the target has it.
  package func publish(_ voters: SavedVoters, in timeline: TimelineID) throws {
    let line = "\(Self.votersPrefix)\(voters)\n"
    let old = try voterObjects(of: timeline)
    if let newest = old.last, try text(of: newest.name) == line { return }

    let number = (old.last?.number ?? 0) &+ 1
    let name = "\(Self.votersDirectory(of: timeline))/\(number)-\(Self.randomSuffix())"
    try target.put(name, Bytes(line.utf8))
    // A locked bucket may refuse, and the newest list counts.
    try? delete(old.map(\.name))
  }

  private func voterObjects(of timeline: TimelineID) throws -> [(number: UInt64, name: String)] {
    let directory = Self.votersDirectory(of: timeline)
    let objects = try target.list(directory).compactMap { object in
      UInt64(object.name.prefix { $0 != "-" }).map { ($0, "\(directory)/\(object.name)") }
    }
    return objects.sorted(by: <)
  }

  private func text(of name: String) throws -> String {
    do {
      let content = try target.read(name, 0..<Int64(ArchiveLimits.manifestBytes))
      return String(decoding: content, as: UTF8.self)
    } catch let failure as BackupFailure where failure.isLoss {
      return ""
    }
  }
}
