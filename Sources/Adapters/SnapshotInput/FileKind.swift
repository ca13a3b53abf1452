internal import KeelsonPrimitives
internal import KeelsonSnapshotFile

/// What a file is, by its first bytes.
enum FileKind: Equatable {
  case database
  case gzip, zlib, zstd
  case zip, tar
  /// Something that people have in place of a snapshot, with the advice for it.
  case foreign(String)

  /// The number of bytes that decide.
  static let prefixBytes = 512

  /// The first that matches decides. A compressor may store the start of its input as it is, which
  /// puts a later signature at any offset. So those of compressors come first.
  private static let signatures: [(offset: Int, bytes: Bytes, kind: FileKind)] = [
    (0, [0x1F, 0x8B], .gzip),
    (0, [0x28, 0xB5, 0x2F, 0xFD], .zstd),
    // pzstd starts with a skippable frame.
    (1, [0x2A, 0x4D, 0x18], .zstd),
    (0, Bytes("PK".utf8) + [3, 4], .zip),
    // A tar file starts with a name, which may look like any of the following.
    (257, Bytes("ustar".utf8), .tar),
    (0, [0xFD] + "7zXZ".utf8, .foreign("it is compressed with xz: unpack it with unxz")),
    (0, Bytes("BZh".utf8), .foreign("it is compressed with bzip2: unpack it with bunzip2")),
    (0, Bytes("age-encryption.org/".utf8), age),
    (0, Bytes("-----BEGIN AGE ENCRYPTED FILE".utf8), age),
    (
      0, Bytes("SQLite format 3".utf8),
      .foreign("it is an SQLite database, as k3s has without etcd, and not a snapshot of etcd")
    ),
    (
      0, Bytes(#"[{"etcdEvent""#.utf8),
      .foreign(
        "it is a delta snapshot of Gardener's etcd-backup-restore: name a full snapshot, or the"
          + " data directory that 'etcdbrctl restore' makes")
    ),
    (
      0, Bytes("KLSA".utf8),
      .foreign(
        "it is an object of a Keelson backup target: name the whole target with --backup-target")
    ),
  ]

  /// It follows the header of a bbolt database's first page, and counts only if nothing else fits.
  private static let databaseMagic: Bytes = [0xED, 0xDA, 0x0C, 0xED]

  private static let age = foreign("it is encrypted with age: decrypt it with 'age --decrypt'")
  static let unknown = foreign("it is not a snapshot of etcd or Keelson, or its start is damaged")

  init(_ start: Bytes) {
    let known = Self.signatures.first { start.dropFirst($0.offset).starts(with: $0.bytes) }
    if let known {
      self = known.kind
    } else if start.isEmpty {
      self = .foreign("it is empty")
    } else if Self.isZlibHeader(start) {
      self = .zlib
    } else {
      self = start.dropFirst(16).starts(with: Self.databaseMagic) ? .database : Self.unknown
    }
  }

  init(of file: any RandomAccess) throws(SnapshotError) {
    self.init(try file.read(at: 0, count: Int(min(file.byteCount, Int64(Self.prefixBytes)))))
  }

  /// The method is DEFLATE with the usual window, and the two bytes are a multiple of 31 (RFC 1950).
  private static func isZlibHeader(_ start: Bytes) -> Bool {
    start.count >= 2 && start[0] == 0x78 && (Int(start[0]) << 8 | Int(start[1])) % 31 == 0
  }
}
