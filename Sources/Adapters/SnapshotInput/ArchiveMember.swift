internal import KeelsonPrimitives
internal import KeelsonSnapshotFile

/// A regular file in a tar or ZIP archive. Links and other entries are left out.
struct ArchiveMember {
  /// The number of entries in an archive.
  static let countMax = 10_000

  let name: String
  let kind: FileKind
  let open: () throws -> any RandomAccess

  static func all(in file: any RandomAccess, format: ArchiveCursor.Format) throws -> [Self] {
    var cursor = try ArchiveCursor(file, format: format)
    var members: [Self] = []

    // Members are opened in their order, so they share a second pass over the archive.
    func unpacked(_ number: Int) throws -> any RandomAccess {
      if cursor.entryCount >= number {
        cursor = try ArchiveCursor(file, format: format)
      }
      while cursor.entryCount < number {
        guard try cursor.next() != nil else { throw SnapshotError.cutOff }
      }

      let output = try ScratchFile()
      while case let part = try cursor.read(upTo: 1 << 18), !part.isEmpty {
        try output.append(part)
      }
      return try output.contents()
    }

    while let entry = try cursor.next() {
      let number = cursor.entryCount
      guard number <= countMax else {
        throw SnapshotError.failed(
          detail: "the archive has more than \(countMax) entries: unpack the snapshot")
      }
      guard case .file(let name, let byteCount) = entry else { continue }

      switch format {
      case .tar:
        // Its contents are read in place, which needs no room in TMPDIR.
        let part = try FilePart(of: file, at: cursor.position, count: byteCount)
        members.append(Self(name: name, kind: try FileKind(of: part)) { part })
      case .zip:
        let kind = FileKind(try cursor.read(upTo: FileKind.prefixBytes))
        members.append(Self(name: name, kind: kind) { try unpacked(number) })
      }
    }
    return members
  }
}
