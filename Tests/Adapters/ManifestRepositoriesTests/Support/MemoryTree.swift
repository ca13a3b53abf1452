import KeelsonManifestRepositories
import KeelsonManifests
import KeelsonPrimitives

/// A file system in memory, whose working folder is `/work/repo`.
struct MemoryTree: FileTree {
  enum Entry {
    case file(String)
    case folder
    case link(String)
  }

  private var entries: [[String]: Entry] = [[]: .folder]

  /// Creates the folders above a new entry. Removing a folder removes its contents.
  subscript(path: String) -> Entry? {
    get { entries[Self.normalized(path)] }
    set {
      let steps = Self.normalized(path)
      guard let newValue else {
        entries = entries.filter { !$0.key.starts(with: steps) }
        return
      }
      for count in steps.indices {
        entries[Array(steps.prefix(count))] = .folder
      }
      entries[steps] = newValue
    }
  }

  private static func steps(of path: String) -> [String] {
    (path.hasPrefix("/") ? path : "/work/repo/" + path).split(separator: "/").map(String.init)
  }

  private static func normalized(_ path: String) -> [String] {
    steps(of: path).reduce([]) { $1 == ".." ? $0.dropLast() : $1 == "." ? $0 : $0 + [$1] }
  }

  private func resolved(_ path: String) -> [String]? {
    var done: [String] = []
    var pending = Self.steps(of: path)[...]
    var linksLeft = 40

    while let step = pending.popFirst() {
      if step == "." || step == ".." {
        done = step == "." ? done : done.dropLast()
        continue
      }
      switch entries[done + [step]] {
      case nil: return nil
      case .link(let target):
        linksLeft -= 1
        if linksLeft < 0 { return nil }
        pending = (target.split(separator: "/").map(String.init) + pending)[...]
      default: done.append(step)
      }
    }
    return done
  }

  func canonical(_ path: String) -> String? {
    resolved(path).map { "/" + $0.joined(separator: "/") }
  }

  func kind(of path: String) -> FileKind? {
    switch resolved(path).flatMap({ entries[$0] }) {
    case .file: .file
    case .folder: .folder
    default: nil
    }
  }

  func names(in folder: String) -> [String]? {
    guard kind(of: folder) == .folder, let steps = resolved(folder) else { return nil }
    return entries.keys.filter { $0.count == steps.count + 1 && $0.starts(with: steps) }.compactMap(
      \.last)
  }

  func file(at path: String) -> any ManifestFile {
    guard case .file(let text)? = resolved(path).flatMap({ entries[$0] }) else {
      return LoadedFile(name: ByteString(path), bytes: [])
    }
    return LoadedFile(name: ByteString(path), bytes: Bytes(text.utf8))
  }
}
