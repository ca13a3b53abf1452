internal import KeelsonEnvironment
internal import KeelsonPrimitives

/// Tracks which of a member's engine directories is in use.
///
/// Initially there is only `engine`. Received snapshots are built next to it, in `engine.1`, `engine.2` and so on. The
/// file `engine.arrived` names a complete snapshot before the log is reset to it, and `engine.current` names it once
/// the member has switched. Both files are replaced atomically. Directories that neither names are deleted at the next
/// start.
public struct EngineDirectories: Sendable {
  private static let current = "engine.current"
  private static let arrived = "engine.arrived"

  let memberPath: String
  let files: any FileSystem

  public func currentName() throws(StorageError) -> String { try read(Self.current) ?? "engine" }

  /// Returns the directory of a received snapshot that is not in use yet, but to which the log may already have been
  /// reset.
  func arrivedName() throws(StorageError) -> String? {
    guard let name = try read(Self.arrived), try name != currentName() else { return nil }
    do throws(FileError) { return try files.exists(path(name)) ? name : nil } catch {
      throw .file(reason: "\(error)")
    }
  }

  public func path(_ name: String) -> String { memberPath + "/" + name }

  /// Returns an unused directory name for an incoming snapshot.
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

  /// Durably records the complete, durable snapshot to which the log is about to be reset.
  func noteArrival(of name: String) throws(StorageError) { try write(name, to: Self.arrived) }

  /// Durably records that no snapshot is waiting to be installed.
  func forgetArrival() throws(StorageError) {
    do throws(FileError) {
      guard try files.exists(path(Self.arrived)) else { return }
      try files.remove(path(Self.arrived))
      try files.synchronizeDirectory(memberPath)
    } catch {
      throw .file(reason: "\(error)")
    }
  }

  /// Durably switches to the named engine.
  func makeCurrent(_ name: String) throws(StorageError) { try write(name, to: Self.current) }

  /// Deletes unused engine directories at startup, after any received snapshot has been installed or rejected.
  func removeLeftovers() throws(StorageError) {
    let current = try currentName()
    try forgetArrival()
    do throws(FileError) {
      for name in try directoryNames() where name != current { try files.removeTree(path(name)) }
    } catch {
      throw .file(reason: "\(error)")
    }
  }

  /// Returns the names of all engine directories, in use or not.
  func directoryNames() throws(FileError) -> [String] {
    try files.list(memberPath).filter(Self.isDirectoryName)
  }

  /// Returns an error message if the named engine directory is missing, or nil if it exists.
  func describeMissing(_ name: String) throws(StorageError) -> String? {
    let names: [String]
    do throws(FileError) { names = try directoryNames() } catch { throw .file(reason: "\(error)") }
    if names.contains(name) { return nil }
    guard names.count == 1 else { return "\(path(name)) is missing" }
    return
      "\(path(name)) is missing, but there is \(names[0]): if only \(path(Self.current)) was lost, "
      + "write \(names[0]) into that file"
  }

  /// Deletes an engine directory that is no longer in use.
  public func remove(_ name: String) { try? files.removeTree(path(name)) }

  private func read(_ file: String) throws(StorageError) -> String? {
    let bytes: Bytes
    do throws(FileError) {
      bytes = try files.open(path(file), .read).read(256, at: 0)
    } catch {
      if case .notFound = error { return nil }
      throw .file(reason: "\(error)")
    }
    // Treat a corrupt file as missing. Startup then reports that no engine matches the log.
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
