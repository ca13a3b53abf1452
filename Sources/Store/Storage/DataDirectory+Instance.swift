internal import KeelsonEnvironment
internal import KeelsonPrimitives
public import KeelsonRaft
internal import KeelsonReplicaCore

/// The file `member/instance`, with the random ID by which other members recognise this data directory (ADR 15).
extension DataDirectory {
  static let instanceName = "instance"

  /// Returns the ID of the data directory, and rewrites its file if that is missing or corrupt.
  ///
  /// The log and the engine still hold the member's votes and acknowledged entries, so the ID is then restored from the
  /// saved member list. A directory of an earlier release has none, and gets a new ID.
  public func instance() throws(StorageError) -> MemberInstance {
    if let instance = try readInstance() { return instance }
    let recorded = try identity().flatMap { savedCluster()?.member($0.member)?.instance }
    do throws(FileError) {
      // During a repair, the member list describes the data that was moved aside.
      let isRepairing = try files.exists(damagedPath)
      let isCurrent = recorded != .unknown && !isRepairing
      let instance = (isCurrent ? recorded : nil) ?? makeRandomInstance()
      try files.replace(memberPath, Self.instanceName, with: Self.text(of: instance))
      return instance
    } catch {
      throw .file(reason: "\(error)")
    }
  }

  func readInstance() throws(StorageError) -> MemberInstance? {
    let bytes: Bytes
    do throws(FileError) {
      bytes = try files.open(memberPath + "/" + Self.instanceName, .read).read(64, at: 0)
    } catch {
      if case .notFound = error { return nil }
      throw .file(reason: "\(error)")
    }
    let text = String(decoding: bytes, as: UTF8.self)
    guard text.hasSuffix("\n"), let number = UInt64(text.dropLast(), radix: 16), number > 0
    else { return nil }
    return MemberInstance(rawValue: number)
  }

  func makeRandomInstance() -> MemberInstance {
    MemberInstance(rawValue: max(1, entropy.next()))
  }

  static func text(of instance: MemberInstance) -> Bytes { Bytes("\(instance)\n".utf8) }
}
