internal import KeelsonDescriptors
internal import KeelsonPrimitives
internal import KeelsonSnapshotFile

/// Recognizes the files that people have in place of a snapshot.
enum ForeignFile {
  private static let signatures: [(offset: Int, bytes: Bytes, explanation: String)] = [
    (0, [0x1F, 0x8B], "it is compressed: unpack it with gunzip"),
    (0, [0x28, 0xB5, 0x2F, 0xFD], "it is compressed: unpack it with unzstd"),
    (0, [0xFD] + "7zXZ".utf8, "it is compressed: unpack it with unxz"),
    (0, Bytes("BZh".utf8), "it is compressed: unpack it with bunzip2"),
    (0, Bytes("PK".utf8), "it is a ZIP archive: unpack it with unzip"),
    (257, Bytes("ustar".utf8), "it is a tar archive: unpack it with tar"),
    (0, Bytes("SQLite format 3".utf8), "it is an SQLite database, not a snapshot of etcd"),
  ]

  /// The magic number of a bbolt database, which follows the header of its first page.
  private static let databaseMagic: Bytes = [0xED, 0xDA, 0x0C, 0xED]

  /// Returns what a file is, or nil if it cannot be read or starts like a snapshot.
  static func explanation(of path: String) -> String? {
    if Directory.names(in: path) != nil {
      return
        "it is a directory: name a snapshot file, or a backup target with --target file:///PATH"
    }
    guard let file = try? FileAccess(path: path) else { return nil }
    if file.byteCount == 0 { return "it is empty, or not a regular file" }
    guard let start = try? file.read(at: 0, count: Int(min(file.byteCount, 512))),
      !start.dropFirst(16).starts(with: databaseMagic)
    else { return nil }

    let known = signatures.first { start.dropFirst($0.offset).starts(with: $0.bytes) }
    return known?.explanation ?? "it is not a snapshot of etcd or Keelson, or its start is damaged"
  }
}
