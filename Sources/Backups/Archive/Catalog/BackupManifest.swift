internal import KeelsonDocuments
public import KeelsonEnvironment
public import KeelsonPrimitives

/// Describes a verified full backup. It is `TIMELINE/full/ID.json`, in plain JSON, and is written after `ID.data`.
public struct BackupManifest: Hashable, Sendable {
  /// What asked for a backup.
  public struct Origin: Hashable, Sendable {
    /// The schedule whose retention applies. Empty for a manual backup, which never expires.
    public var schedule: String
    /// The name and the UID of the Backup object that requested it, if any.
    public var name: String
    public var uid: String

    public init(schedule: String = "", name: String = "", uid: String = "") {
      (self.schedule, self.name, self.uid) = (schedule, name, uid)
    }
  }

  /// `20260131t235959z-REVISION-RANDOM`, which is also a valid name of a Kubernetes object.
  public let id: String
  public let timeline: TimelineID
  public internal(set) var position: ArchivePosition
  /// A time by which all of the backup's data had been written.
  public let time: WallTime
  public let origin: Origin
  /// The fingerprint of the encryption key, or an empty string.
  public let keyID: String
  /// The size of the data object, and of its content before compression.
  public internal(set) var storedBytes: Int64 = 0
  public internal(set) var contentBytes: Int64 = 0
  public internal(set) var recordCount: Int64 = 0
  /// The `LiveHash` of its records. Earlier releases wrote none.
  package internal(set) var liveHash: UInt32?
  /// The store's feature level, which a restore must keep once there are several to serve. `backup create` writes none.
  var level: FeatureLevel?

  private static let format: Int64 = 1

  init(
    timeline: TimelineID, position: ArchivePosition, time: WallTime, origin: Origin, keyID: String
  ) {
    let stamp = Timestamp.text(time.seconds).lowercased().filter { $0 != "-" && $0 != ":" }
    id = "\(stamp)-\(position.revision.rawValue)-\(Archive.randomSuffix())"
    (self.timeline, self.position, self.time, self.origin, self.keyID) = (
      timeline, position, time, origin, keyID
    )
  }

  /// Decodes and checks the manifest that is stored under an ID.
  init(_ bytes: Bytes, id: String, in timeline: TimelineID) throws(BackupFailure) {
    let name = "\(Self.directory(of: timeline))/\(id).json"
    guard let json = try? Value(json: bytes), let format = json["format"]?.integerValue else {
      throw .damaged(name, "it is not a manifest in JSON")
    }
    guard format <= Self.format else {
      throw BackupFailure(
        description: "\(name) has format \(format), which needs a newer release", kind: .damaged)
    }
    func number(_ field: String, below limit: Int64 = .max / 4) throws(BackupFailure) -> Int64 {
      guard let number = json[ByteString(field)]?.integerValue, (0..<limit).contains(number) else {
        throw .damaged(name, "\(field) is missing or out of range")
      }
      return number
    }
    func string(_ field: String) throws(BackupFailure) -> String {
      guard let string = json[ByteString(field)]?.string,
        string.utf8.allSatisfy({ (0x21..<0x7f).contains($0) })
      else {
        throw .damaged(name, "\(field) is missing or invalid")
      }
      return String(string)
    }
    (self.id, self.timeline) = (id, timeline)
    position = ArchivePosition(
      revision: Revision(try number("revision", below: .max)),
      index: LogIndex(UInt64(try number("index"))),
      digest: UInt32(try number("digest", below: 1 << 32)))
    origin = Origin(
      schedule: try string("schedule"), name: try string("name"), uid: try string("uid"))
    keyID = try string("key")
    (storedBytes, contentBytes) = (try number("storedBytes"), try number("contentBytes"))
    recordCount = try number("records")
    liveHash = json["liveHash"]?.integerValue.flatMap { UInt32(exactly: $0) }
    level = json["featureLevel"]?.integerValue.map { FeatureLevel(rawValue: UInt64(clamping: $0)) }
    guard let stamp = Timestamp(json.string("time")), let parts = Self.parse(id: id),
      (0..<Int64.max / 2_000_000_000).contains(stamp.seconds), stamp.seconds == parts.seconds,
      parts.revision == position.revision, json.string("id") == ByteString(id),
      json.string("timeline") == "\(timeline)"
    else { throw .damaged(name, "it describes another backup") }
    time = WallTime(nanoseconds: stamp.seconds * 1_000_000_000 + Int64(stamp.nanoseconds))
  }

  var encoded: Bytes {
    let json: Value = .object([
      "format": .integer(Self.format), "id": .string(ByteString(id)),
      "timeline": .string("\(timeline)"),
      "time": .string(Timestamp(time).nanoText), "revision": .integer(position.revision.rawValue),
      "index": .integer(Int64(clamping: position.index.rawValue)),
      "digest": .integer(Int64(position.digest)),
      "schedule": .string(ByteString(origin.schedule)), "name": .string(ByteString(origin.name)),
      "uid": .string(ByteString(origin.uid)),
      "key": .string(ByteString(keyID)), "storedBytes": .integer(storedBytes),
      "contentBytes": .integer(contentBytes),
      "records": .integer(recordCount),
    ])
    return json.with("liveHash", liveHash.map { .integer(Int64($0)) })
      .with("featureLevel", level.map { .integer(Int64(clamping: $0.rawValue)) }).indentedJSON + [
        0x0a
      ]
  }

  static func directory(of timeline: TimelineID) -> String { "\(timeline)/full" }

  var name: String { "\(Self.directory(of: timeline))/\(id).json" }
  package var dataFileName: String { id + ".data" }
  var dataName: String { "\(Self.directory(of: timeline))/\(id).data" }

  /// Returns the Unix time and the revision in an ID, or nil if it is not one.
  package static func parse(id: String) -> (seconds: Int64, revision: Revision)? {
    let fields = id.split(separator: "-", omittingEmptySubsequences: false)
    guard fields.count == 3, fields[0].count == 16, let revision = Int64(fields[1]),
      UInt32(fields[2], radix: 16) != nil
    else { return nil }
    var stamp = Array(fields[0])
    for (offset, separator) in zip([4, 7, 13, 16], "--::") { stamp.insert(separator, at: offset) }
    return Timestamp.seconds(ByteString(String(stamp))).map { ($0, Revision(revision)) }
  }
}

extension Timestamp {
  init(_ time: WallTime) {
    self.init(
      seconds: time.seconds, nanoseconds: Int32(time.nanoseconds - time.seconds * 1_000_000_000))
  }
}

extension WallTime {
  /// The first whole millisecond at which a restore includes what was written at this time.
  var roundedUp: WallTime {
    let later = min(nanoseconds, .max - 999_999) + 999_999
    return WallTime(nanoseconds: later - later % 1_000_000)
  }

  /// RFC 3339 in UTC, rounded up to milliseconds.
  package var text: String { "\(Timestamp(roundedUp).microText.dropLast(4))Z" }
}
