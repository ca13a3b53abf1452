internal import Glibc
internal import KeelsonPrimitives
internal import KeelsonSnapshotFile

/// Finds the database in a file, below its layers of compression and archives.
struct Unpacker {
  /// A compressed archive of compressed snapshots has three.
  static let layersMax = 4
  private static let databasePath = "snap/db"
  private static let listedNamesMax = 5

  private let options: SnapshotInput.Options

  init(_ options: SnapshotInput.Options) { self.options = options }

  func content(of given: any RandomAccess) throws -> SnapshotInput.Content {
    var file = given
    for _ in 0...Self.layersMax {
      switch try FileKind(of: file) {
      case .database: return try database(file)
      case .gzip, .zlib: file = try Decompression.inflate(file)
      case .zstd: file = try Decompression.zstd(file)
      case .foreign(let advice):
        // A database opens with either of its two first pages.
        if let content = try? database(file) { return content }
        throw SnapshotError.failed(detail: advice)
      case let archive:
        let members = try ArchiveMember.all(in: file, format: archive == .zip ? .zip : .tar)
        if let directory = try dataDirectory(among: members) { return .directory(directory) }
        file = try snapshot(among: members).open()
      }
    }
    throw SnapshotError.failed(detail: "it is packed more than \(Self.layersMax) times")
  }

  private func database(_ file: any RandomAccess) throws -> SnapshotInput.Content {
    let reader = try SnapshotReader(file, integrity: options.skipsHashCheck ? .skipped : .present)
    if !options.skipsHashCheck {
      try SnapshotReader.checkLength(file)
    }
    return .database(reader, hasHash: SnapshotReader.endsInHash(file))
  }

  /// Returns the only member that is a database or, without one, the only packed one.
  private func snapshot(among members: [ArchiveMember]) throws -> ArchiveMember {
    var databases: [ArchiveMember] = []
    var packed: [ArchiveMember] = []
    var advice: String?
    for member in members {
      switch member.kind {
      case .database: databases.append(member)
      case .foreign(let text) where members.count == 1: advice = text
      case .foreign: break
      default: packed.append(member)
      }
    }

    let candidates = databases.isEmpty ? packed : databases
    if candidates.count == 1 { return candidates[0] }
    guard candidates.isEmpty else {
      throw SnapshotError.failed(
        detail: "the archive has several files that may be snapshots, so unpack the one that you"
          + " want: \(Self.list(candidates))")
    }
    throw SnapshotError.failed(
      detail: advice.map { "\(Self.list(members)) in the archive: \($0)" }
        ?? "the archive has no snapshot of etcd or Keelson")
  }

  private static func list(_ members: [ArchiveMember]) -> String {
    // The names come from the archive, and reach a terminal.
    let names = members.prefix(listedNamesMax).map(\.name.debugDescription)
    return names.joined(separator: ", ") + (members.count > listedNamesMax ? ", …" : "")
  }

  /// Opens the data directory of an etcd in an archive, whose log may have the newest writes.
  private func dataDirectory(among members: [ArchiveMember]) throws -> EtcdDirectory? {
    let databases = members.filter { ("/" + $0.name).hasSuffix("/" + Self.databasePath) }
    guard databases.count == 1 else { return nil }
    let root = databases[0].name.dropLast(Self.databasePath.count)
    guard members.contains(where: { $0.name.hasPrefix(root + "wal/") }) else { return nil }

    // The files stay readable after their directory is removed, because they are open.
    return try ScratchDirectory.with { directory in
      for folder in ["member", "member/snap", "member/wal"] {
        guard unsafe mkdir("\(directory)/\(folder)", 0o700) == 0 else {
          throw SnapshotError.ofSystem("cannot unpack it")
        }
      }
      for member in members where member.name.hasPrefix(root) {
        // Only these paths are written, so no name can lead out of the directory.
        let parts = member.name.dropFirst(root.count).split(separator: "/")
        guard parts.count == 2, ["snap", "wal"].contains(parts[0]), !parts[1].hasPrefix(".")
        else { continue }
        let copy = try ScratchFile(path: "\(directory)/member/\(parts[0])/\(parts[1])")
        try member.open().forEachPart(copy.append)
      }
      return try EtcdDirectory(path: directory)
    }
  }
}

/// A range of another file.
struct FilePart: RandomAccess {
  private let file: any RandomAccess
  private let offset: Int64
  let byteCount: Int64

  init(of file: any RandomAccess, at offset: Int64, count: Int64) throws(SnapshotError) {
    guard offset >= 0, count >= 0, offset <= file.byteCount - count else { throw .cutOff }
    self.file = file
    self.offset = offset
    byteCount = count
  }

  func read(at start: Int64, count: Int) throws(SnapshotError) -> Bytes {
    guard start >= 0, count >= 0, start <= byteCount - Int64(count) else { throw .cutOff }
    return try file.read(at: offset + start, count: count)
  }
}

extension RandomAccess {
  /// Passes the file's bytes to `body`, in parts of a megabyte.
  func forEachPart(_ body: (Bytes) throws -> Void) throws {
    let partBytes: Int64 = 1 << 20
    for offset in stride(from: 0, to: byteCount, by: Int(partBytes)) {
      try body(read(at: offset, count: Int(min(partBytes, byteCount - offset))))
    }
  }
}

extension SnapshotError {
  static let cutOff = corrupt(detail: "the packed file is cut off")

  /// The error for the current `errno`.
  static func ofSystem(_ action: String) -> SnapshotError {
    .failed(detail: "\(action): \(unsafe String(cString: strerror(errno)))")
  }
}
