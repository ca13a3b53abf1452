internal import Environment
internal import Primitives

/// Which of a member's directories is its engine.
///
/// At first there is `engine` alone. A snapshot that another member sends is built beside it, in `engine.1`, `engine.2`
/// and so on; `engine.arrived` names it, whole, before the log begins behind it, `engine.current` once the member goes
/// on with it. Each of the two is replaced in one step, and nothing that one of them names is removed; directories that
/// neither names are left over, and removed at the next start.
public struct EngineDirectories: Sendable {
  private static let current = "engine.current"
  private static let arrived = "engine.arrived"

  let memberPath: String
  let files: any FileSystem

  /// The name of the directory in use.
  public func currentName() throws(StorageError) -> String { try read(Self.current) ?? "engine" }

  /// The name of the snapshot behind which the log may begin already, and which is not in use yet.
  func arrivedName() throws(StorageError) -> String? {
    guard let name = try read(Self.arrived), try name != currentName() else { return nil }
    do throws(FileError) { return try files.exists(path(name)) ? name : nil } catch {
      throw .file(reason: "\(error)")
    }
  }

  /// Where an engine of that name lies.
  public func path(_ name: String) -> String { memberPath + "/" + name }

  /// The name of a directory that does not exist yet, and that nothing names, for a snapshot that begins to arrive.
  func freshName() throws(StorageError) -> String {
    let named = [try read(Self.current), try read(Self.arrived)].compactMap(\.self)
    do throws(FileError) {
      let numbers = try (files.list(memberPath) + named).compactMap { name in
        name.hasPrefix("engine.") ? Int(name.dropFirst("engine.".count)) : nil
      }
      return "engine.\((numbers.max() ?? 0) + 1)"
    } catch {
      throw .file(reason: "\(error)")
    }
  }

  /// Notes durably which snapshot, whole and durable itself, the log is about to begin behind.
  func noteArrival(of name: String) throws(StorageError) { try write(name, to: Self.arrived) }

  /// Notes durably that no snapshot waits to be put in place.
  func forgetArrival() throws(StorageError) {
    do throws(FileError) {
      guard try files.exists(path(Self.arrived)) else { return }
      try files.remove(path(Self.arrived))
      try files.synchronizeDirectory(memberPath)
    } catch {
      throw .file(reason: "\(error)")
    }
  }

  /// Notes durably that the member goes on with a snapshot.
  func makeCurrent(_ name: String) throws(StorageError) { try write(name, to: Self.current) }

  /// Removes what is not in use: at a start, when a snapshot that arrived is in use or will never be.
  func removeLeftovers() throws(StorageError) {
    let current = try currentName()
    try forgetArrival()
    do throws(FileError) {
      for name in try directoryNames() where name != current { try files.removeTree(path(name)) }
    } catch {
      throw .file(reason: "\(error)")
    }
  }

  /// The names of all engine directories, in use or not.
  func directoryNames() throws(FileError) -> [String] {
    try files.list(memberPath).filter(Self.isDirectoryName)
  }

  /// Says why there is no engine if the directory in use does not exist; nil if it does.
  func describeMissing(_ name: String) throws(StorageError) -> String? {
    let names: [String]
    do throws(FileError) { names = try directoryNames() } catch { throw .file(reason: "\(error)") }
    if names.contains(name) { return nil }
    guard names.count == 1 else { return "\(path(name)) is missing" }
    return
      "\(path(name)) is missing, but there is \(names[0]): if only \(path(Self.current)) was lost, "
      + "write \(names[0]) into that file"
  }

  /// Removes one directory that is not in use any more.
  public func remove(_ name: String) { try? files.removeTree(path(name)) }

  private func read(_ file: String) throws(StorageError) -> String? {
    let bytes: Bytes
    do throws(FileError) {
      bytes = try files.open(path(file), .read).read(256, at: 0)
    } catch {
      if case .notFound = error { return nil }
      throw .file(reason: "\(error)")
    }
    // A damaged file counts as a missing one. The start then finds no engine that fits the log.
    let name = String(decoding: bytes.prefix { $0 != UInt8(ascii: "\n") }, as: UTF8.self)
    return Self.isDirectoryName(name) ? name : nil
  }

  private static func isDirectoryName(_ name: String) -> Bool {
    name == "engine" || name.hasPrefix("engine.") && Int(name.dropFirst("engine.".count)) != nil
  }

  private func write(_ name: String, to file: String) throws(StorageError) {
    do throws(FileError) {
      try files.replace(memberPath, file, with: Bytes(name.utf8))
    } catch {
      throw .file(reason: "\(error)")
    }
  }
}
