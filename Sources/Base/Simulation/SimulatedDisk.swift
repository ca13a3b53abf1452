public import KeelsonEnvironment
internal import Synchronization

/// An in-memory disk with fault injection, deterministic for a given seed.
///
/// At `crash`, unsynced writes may be lost, torn at sector boundaries or reordered, and unsynced directory entries may
/// be lost. Bits can be flipped, space can run out, and any call can be made to fail. To simulate a process crash,
/// which loses nothing, drop the disk's users and call `detach`; the `kill` fault places such a crash between two
/// calls. A direct write that is split into several counts as several calls.
public final class SimulatedDisk: SimulatedFileSystem {
  private struct State {
    /// Inode 0 is the root directory. The inodes of directories have no contents.
    var inodes = [SimulatedInode()]
    var tree = SimulatedTree()
    /// The inodes of the locked directories.
    var locks: [Int] = []
    var epoch = 0
    var calls = 0
    var fault: DiskFault?
    var capacity = Int.max
    var isReadOnly = false
    var skipsSyncs = false
    var beforeNextCall: (@Sendable () -> Void)?
  }

  /// The unit of atomic writes.
  public let sectorBytes: Int
  private let directIO: DirectIOLayout
  private let state = Mutex(State())

  /// Creates an empty disk with a root directory.
  ///
  /// - Parameter directIO: how direct writes are split; by default a block is a sector. As on Linux, it applies to
  ///   files whose size is a multiple of the block size.
  public init(sectorBytes: Int = 512, directIO: DirectIOLayout? = nil) {
    self.sectorBytes = sectorBytes
    self.directIO = directIO ?? DirectIOLayout(blockBytes: sectorBytes)
  }

  // MARK: Faults

  /// The number of calls on the disk and its files. Until an injected fault fires, only calls of the kind it counts.
  public var calls: Int { state.withLock { $0.calls } }

  /// Injects a fault, or clears it if nil, and resets the call counter.
  public func inject(_ fault: DiskFault?) {
    state.withLock {
      $0.fault = fault
      $0.calls = 0
    }
  }

  /// Whether power failed during a call, so that `crash` must decide what survives.
  public var hasLostPower: Bool { hasStruck(.powerLoss) }

  /// Whether the process was killed before a call. `detach` and `crash` may both follow.
  public var wasKilled: Bool { hasStruck(.kill) }

  private func hasStruck(_ kind: DiskFault.Kind) -> Bool {
    state.withLock { state in
      guard let fault = state.fault else { return false }
      return fault.kind == kind && fault.call <= state.calls
    }
  }

  /// Limits the total size of all files. Writes beyond it throw `noSpace`.
  public func setCapacity(_ bytes: Int) { state.withLock { $0.capacity = bytes } }

  /// The errno of every call after a power loss or kill. The process is considered dead, so it must not observe the
  /// disk.
  static let isGone: Int32 = 19  // ENODEV

  public func setReadOnly(_ isReadOnly: Bool) { state.withLock { $0.isReadOnly = isReadOnly } }

  /// Makes file syncs succeed without effect, a bug that every checker must detect.
  public func setSkipsSyncs(_ skipsSyncs: Bool) { state.withLock { $0.skipsSyncs = skipsSyncs } }

  /// Runs `body` once, when the next call reaches the disk. It stands for another thread's work
  /// while the caller waits, and must not use the disk.
  package func beforeNextCall(_ body: @escaping @Sendable () -> Void) {
    state.withLock { $0.beforeNextCall = body }
  }

  /// Flips a bit of a file at rest.
  public func flip(bit: Int, at offset: Int, of path: String) {
    state.withLock { state in
      guard let inode = state.tree.inode(at: path) else { return }
      state.inodes[inode].flip(bit: bit, at: offset)
    }
  }

  /// Makes a byte range of a file unreadable, like a bad sector (EIO). Nil makes the whole file readable again.
  public func setUnreadable(_ part: Range<Int>?, of path: String) {
    state.withLock { state in
      guard let inode = state.tree.inode(at: path) else { return }
      state.inodes[inode].unreadable = part ?? 0..<0
    }
  }

  /// Makes all files readable again, as a device does that remaps its bad sectors.
  package func remapBadSectors() {
    state.withLock { state in
      for inode in state.inodes.indices { state.inodes[inode].unreadable = 0..<0 }
    }
  }

  /// Simulates a power loss: open files become unusable, locks are released, and `seed` determines which unsynced data
  /// is lost.
  public func crash(seed: UInt64) {
    let entropy = SeededEntropy(seed: seed)
    state.withLock { state in
      for inode in state.inodes.indices {
        state.inodes[inode].crash(sectorBytes: sectorBytes) { entropy.next(below: $0) }
      }
      state.tree.crash { entropy.next(below: $0) }
      let named = Set(state.tree.inodes)
      for inode in state.inodes.indices where !named.contains(inode) {
        state.inodes[inode] = SimulatedInode()
      }
      state.locks.removeAll()
      state.epoch += 1
    }
  }

  /// A point-in-time copy of a disk, including its unsynced writes.
  public struct Image: Sendable {
    fileprivate let inodes: [SimulatedInode]
    fileprivate let tree: SimulatedTree
  }

  /// Returns a copy of the disk, which must not be in use.
  public func image() -> Image {
    state.withLock { Image(inodes: $0.inodes, tree: $0.tree) }
  }

  /// Rolls the disk back to an image. Open files become unusable.
  public func restore(_ image: Image) {
    state.withLock { state in
      state.inodes = image.inodes
      state.tree = image.tree
    }
    detach()
  }

  /// Simulates a process exit: open files become unusable and locks are released, but nothing is lost.
  public func detach() {
    state.withLock {
      $0.locks.removeAll()
      $0.epoch += 1
    }
  }

  /// Returns a file's contents, or nil if it does not exist. Does not count as a call.
  public func content(of path: String) -> [UInt8]? {
    state.withLock { state in
      guard let inode = state.tree.inode(at: path), !state.tree.isDirectory(inode) else {
        return nil
      }
      return state.inodes[inode].content.bytes
    }
  }

  /// Durably replaces a file's contents, creating it if needed. Does not count as a call.
  public func setContent(_ bytes: [UInt8], of path: String) {
    state.withLock { state in
      let names = SimulatedTree.names(of: path)
      guard let directory = Self.makeDirectories(&state, names.dropLast()), let name = names.last
      else { return }
      let inode = state.tree.inode(at: path) ?? state.inodes.count
      if inode == state.inodes.count { state.inodes.append(SimulatedInode()) }
      state.inodes[inode] = SimulatedInode()
      state.inodes[inode].write(bytes, at: 0)
      state.inodes[inode].synchronize()
      state.tree.set(name, in: directory, to: inode)
      state.tree.synchronize(directory)
    }
  }

  // MARK: Files

  public func open(_ path: String, _ access: FileAccess) throws(FileError) -> any File {
    try perform(FileAttempt(.open, path), creates: access == .create) {
      (state, attempt) throws(FileError) -> any File in
      if access == .create {
        if state.isReadOnly { throw .readOnly(attempt) }
        guard state.tree.inode(at: path) == nil else { throw .alreadyExists(attempt) }
        let (directory, name) = try Self.place(state, path, attempt)
        state.inodes.append(SimulatedInode())
        state.tree.set(name, in: directory, to: state.inodes.count - 1)
      }
      guard let inode = state.tree.inode(at: path) else { throw .notFound(attempt) }
      if state.tree.isDirectory(inode) { throw .inputOutput(attempt, errno: Self.isDirectory) }
      let file = SimulatedFile(disk: self, path: path, inode: inode, epoch: state.epoch)
      let size = Int64(state.inodes[inode].content.count)
      guard access == .direct, directIO.fits(fileBytes: size) else { return file }
      return DirectIOFile(file, direct: file, size: size, layout: directIO)
    }
  }

  public func rename(_ path: String, to newPath: String) throws(FileError) {
    try perform(FileAttempt(.rename, path)) { state, attempt throws(FileError) in
      if state.isReadOnly { throw .readOnly(attempt) }
      guard let inode = state.tree.inode(at: path) else { throw .notFound(attempt) }
      let (directory, name) = try Self.place(state, path, attempt)
      let (newDirectory, newName) = try Self.place(state, newPath, attempt)
      if let replaced = state.tree.inode(at: newPath), replaced != inode {
        let isDirectory = state.tree.isDirectory(replaced)
        if isDirectory != state.tree.isDirectory(inode) {
          throw isDirectory
            ? .inputOutput(attempt, errno: Self.isDirectory) : .notDirectory(attempt)
        }
        if state.tree.list(replaced)?.isEmpty == false {
          throw .inputOutput(attempt, errno: Self.notEmpty)
        }
      }
      state.tree.move(name, in: directory, to: newName, in: newDirectory)
    }
  }

  public func remove(_ path: String) throws(FileError) {
    try perform(FileAttempt(.remove, path)) { state, attempt throws(FileError) in
      if state.isReadOnly { throw .readOnly(attempt) }
      guard let inode = state.tree.inode(at: path) else { throw .notFound(attempt) }
      if state.tree.isDirectory(inode) { throw .inputOutput(attempt, errno: Self.isDirectory) }
      let (directory, name) = try Self.place(state, path, attempt)
      state.tree.set(name, in: directory, to: nil)
    }
  }

  public func size(of path: String) throws(FileError) -> Int64 {
    try perform(FileAttempt(.size, path)) { state, attempt throws(FileError) in
      guard let inode = state.tree.inode(at: path) else { throw .notFound(attempt) }
      return Int64(state.inodes[inode].content.count)
    }
  }

  // MARK: Directories

  public func list(_ directory: String) throws(FileError) -> [String] {
    try perform(FileAttempt(.list, directory)) { state, attempt throws(FileError) in
      let inode = try Self.directory(state, directory, attempt)
      return state.tree.list(inode) ?? []
    }
  }

  public func createDirectory(_ path: String) throws(FileError) {
    try perform(FileAttempt(.createDirectory, path)) { state, attempt throws(FileError) in
      if let inode = state.tree.inode(at: path), state.tree.isDirectory(inode) { return }
      if state.isReadOnly { throw .readOnly(attempt) }
      if Self.makeDirectories(&state, SimulatedTree.names(of: path)[...]) == nil {
        throw .notDirectory(attempt)
      }
    }
  }

  public func removeDirectory(_ path: String) throws(FileError) {
    try perform(FileAttempt(.remove, path)) { state, attempt throws(FileError) in
      if state.isReadOnly { throw .readOnly(attempt) }
      let inode = try Self.directory(state, path, attempt)
      guard state.tree.list(inode)?.isEmpty == true else {
        throw .inputOutput(attempt, errno: Self.notEmpty)
      }
      let (directory, name) = try Self.place(state, path, attempt)
      state.tree.set(name, in: directory, to: nil)
    }
  }

  public func synchronizeDirectory(_ path: String) throws(FileError) {
    try perform(FileAttempt(.synchronizeDirectory, path)) { state, attempt throws(FileError) in
      state.tree.synchronize(try Self.directory(state, path, attempt))
    }
  }

  public func lock(directory path: String) throws(FileError) -> any DirectoryLock {
    try perform(FileAttempt(.lock, path)) { state, attempt throws(FileError) in
      let directory = try Self.directory(state, path, attempt)
      if state.locks.contains(directory) { throw .locked(attempt) }
      state.locks.append(directory)
      return SimulatedLock(disk: self, directory: directory, epoch: state.epoch)
    }
  }

  fileprivate func release(_ directory: Int, epoch: Int) {
    state.withLock { state in
      if state.epoch == epoch { state.locks.removeAll { $0 == directory } }
    }
  }

  // MARK: File operations

  /// Runs a call on an open file, unless a fault fires or the file was opened before a crash.
  ///
  /// `growingTo` is the minimum size of the file after the call.
  func access<Result>(
    _ attempt: FileAttempt, inode: Int, epoch: Int, growingTo size: Int = 0,
    onFailure: (inout SimulatedInode) -> Void = { _ in },
    _ body: (inout SimulatedInode) -> Result
  ) throws(FileError) -> Result {
    try state.withLock { state throws(FileError) in
      guard state.epoch == epoch else { throw .inputOutput(attempt, errno: Self.isGone) }
      do throws(FileError) {
        try Self.count(&state, attempt)
      } catch {
        guard let fault = state.fault else { throw error }
        if !fault.endsProcess {
          onFailure(&state.inodes[inode])
        } else if fault.kind == .powerLoss, fault.call == state.calls, attempt.operation == .write {
          _ = body(&state.inodes[inode])
        }
        throw error
      }
      if state.skipsSyncs, attempt.operation == .synchronize {
        var untouched = state.inodes[inode]
        return body(&untouched)
      }
      let changes = attempt.operation != .read && attempt.operation != .size
      if state.isReadOnly, changes { throw .readOnly(attempt) }
      let growth = size - state.inodes[inode].content.count
      if growth > 0, state.capacity != .max {
        let used = state.tree.inodes.reduce(0) { $0 + state.inodes[$1].content.count }
        if used + growth > state.capacity { throw .noSpace(attempt) }
      }
      return body(&state.inodes[inode])
    }
  }

  private func perform<Result>(
    _ attempt: FileAttempt, creates: Bool = false,
    _ body: (inout State, FileAttempt) throws(FileError) -> Result
  ) throws(FileError) -> Result {
    try state.withLock { state throws(FileError) in
      do throws(FileError) {
        try Self.count(&state, attempt, creates: creates)
      } catch {
        if let fault = state.fault, fault.kind == .powerLoss, fault.call == state.calls,
          attempt.operation == .rename || attempt.operation == .remove
        {
          _ = try? body(&state, attempt)
        }
        throw error
      }
      return try body(&state, attempt)
    }
  }

  private static func count(
    _ state: inout State, _ attempt: FileAttempt, creates: Bool = false
  ) throws(FileError) {
    state.beforeNextCall.take()?()
    if let fault = state.fault, state.calls < fault.call, !creates, !fault.counts(attempt) {
      return
    }
    state.calls += 1
    guard let fault = state.fault else { return }
    let isOnce = fault.duration == .once && !fault.endsProcess
    let hits = isOnce ? state.calls == fault.call : state.calls >= fault.call
    if hits, let error = fault.error(for: attempt) { throw error }
  }

  // MARK: Names

  /// Linux error numbers: EISDIR and ENOTEMPTY.
  private static let isDirectory: Int32 = 21
  private static let notEmpty: Int32 = 39

  private static func directory(
    _ state: State, _ path: String, _ attempt: FileAttempt
  ) throws(FileError) -> Int {
    guard let inode = state.tree.inode(at: path) else { throw .notFound(attempt) }
    guard state.tree.isDirectory(inode) else { throw .notDirectory(attempt) }
    return inode
  }

  /// Returns the parent directory's inode and the last component of a path.
  private static func place(
    _ state: State, _ path: String, _ attempt: FileAttempt
  ) throws(FileError) -> (directory: Int, name: String) {
    let names = SimulatedTree.names(of: path)
    guard let name = names.last, let directory = state.tree.inode(at: names.dropLast()) else {
      throw .notFound(attempt)
    }
    guard state.tree.isDirectory(directory) else { throw .notDirectory(attempt) }
    return (directory, name)
  }

  /// Durably creates the missing directories of a path. Returns nil if a component is a file.
  private static func makeDirectories(_ state: inout State, _ names: ArraySlice<String>) -> Int? {
    var directory = SimulatedTree.root
    for place in names.indices {
      if let next = state.tree.inode(at: names[...place]) {
        directory = next
        continue
      }
      guard state.tree.isDirectory(directory) else { return nil }
      state.inodes.append(SimulatedInode())
      state.tree.makeDirectory(state.inodes.count - 1)
      state.tree.set(names[place], in: directory, to: state.inodes.count - 1)
      state.tree.synchronize(directory)
      directory = state.inodes.count - 1
    }
    return state.tree.isDirectory(directory) ? directory : nil
  }
}

private final class SimulatedLock: DirectoryLock {
  private let disk: SimulatedDisk
  private let directory: Int
  private let epoch: Int
  private let isReleased = Mutex(false)

  init(disk: SimulatedDisk, directory: Int, epoch: Int) {
    self.disk = disk
    self.directory = directory
    self.epoch = epoch
  }

  deinit { release() }

  func release() {
    let wasHeld = isReleased.withLock { released in
      defer { released = true }
      return !released
    }
    if wasHeld { disk.release(directory, epoch: epoch) }
  }
}
