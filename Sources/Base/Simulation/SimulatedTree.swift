/// The directory tree of a simulated disk, with its visible and its durable entries.
///
/// Entries refer to inode numbers, so renaming a directory is one change regardless of its contents.
struct SimulatedTree {
  /// The atomic changes of one call to directory entries. A nil inode removes the entry.
  private struct Change {
    var entries: [(directory: Int, name: String, inode: Int?)]
  }

  static let root = 0

  /// The entries of each directory.
  private var directories: [Int: [String: Int]] = [root: [:]]
  /// The entries that are guaranteed to survive a crash.
  private var durable: [Int: [String: Int]] = [root: [:]]
  /// The unsynced changes, in order.
  private var changes: [Change] = []

  // MARK: Reading

  static func names(of path: String) -> [String] { path.split(separator: "/").map(String.init) }

  func inode(at path: String) -> Int? { inode(at: Self.names(of: path)[...]) }

  func inode(at names: ArraySlice<String>) -> Int? {
    var inode = Self.root
    for name in names {
      guard let next = directories[inode]?[name] else { return nil }
      inode = next
    }
    return inode
  }

  func isDirectory(_ inode: Int) -> Bool { directories[inode] != nil }

  /// Lists a directory in bytewise order. Returns nil if the inode is not a directory.
  func list(_ directory: Int) -> [String]? {
    directories[directory]?.keys.sorted { $0.utf8.lexicographicallyPrecedes($1.utf8) }
  }

  /// All reachable inodes, in ascending order.
  var inodes: [Int] {
    var found = [Self.root]
    var next = 0
    while next < found.count {
      if let entries = directories[found[next]] { found += entries.values.sorted() }
      next += 1
    }
    return found.sorted()
  }

  // MARK: Changing

  /// Links an inode into a directory, or removes the entry if `inode` is nil.
  mutating func set(_ name: String, in directory: Int, to inode: Int?) {
    change(Change(entries: [(directory, name, inode)]))
  }

  /// Renames an entry atomically.
  mutating func move(
    _ name: String, in directory: Int, to newName: String, in newDirectory: Int
  ) {
    guard let inode = directories[directory]?[name] else { return }
    change(Change(entries: [(directory, name, nil), (newDirectory, newName, inode)]))
  }

  /// Turns an unlinked inode into an empty directory.
  mutating func makeDirectory(_ inode: Int) {
    directories[inode] = [:]
    durable[inode] = [:]
  }

  private mutating func change(_ change: Change) {
    Self.apply(change, to: &directories)
    changes.append(change)
  }

  private static func apply(_ change: Change, to directories: inout [Int: [String: Int]]) {
    for entry in change.entries { directories[entry.directory]?[entry.name] = entry.inode }
  }

  // MARK: Durability

  /// Simulates an fsync of a directory. If a file was renamed between it and another directory, that directory's
  /// earlier changes become durable too.
  mutating func synchronize(_ directory: Int) {
    var concerned = [directory]
    var written = Set<Int>()
    for index in changes.indices.reversed() {
      let touched = changes[index].entries.map(\.directory)
      guard touched.contains(where: concerned.contains) else { continue }
      concerned += touched
      written.insert(index)
    }
    for index in changes.indices where written.contains(index) {
      Self.apply(changes[index], to: &durable)
    }
    changes = changes.indices.filter { !written.contains($0) }.map { changes[$0] }
  }

  /// Simulates a power loss, in which a prefix of each directory's unsynced changes survives.
  mutating func crash(chance: (UInt64) -> UInt64) {
    var kept: [Int: Int] = [:]
    for change in changes {
      for directory in change.entries.map(\.directory) where kept[directory] == nil {
        let count = changes.count { $0.entries.contains { $0.directory == directory } }
        kept[directory] = Int(chance(UInt64(count + 1)))
      }
    }
    for change in changes {
      let touched = change.entries.map(\.directory)
      if touched.allSatisfy({ kept[$0, default: 0] > 0 }) {
        Self.apply(change, to: &durable)
        for directory in Set(touched) { kept[directory, default: 0] -= 1 }
      } else {
        for directory in touched { kept[directory] = 0 }
      }
    }
    changes.removeAll()
    directories = durable
    let reached = Set(inodes)
    directories = directories.filter { reached.contains($0.key) }
    durable = directories
  }
}
