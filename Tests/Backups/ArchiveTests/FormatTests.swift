import KeelsonMember
import KeelsonPrimitives
import KeelsonSnapshotFile
import KeelsonTestSupport
import Testing

@testable import KeelsonArchive

@Suite("The objects of an archive")
struct FormatTests {
  @Test("hold records of any size across frames", arguments: [false, true])
  func roundTrip(encrypted: Bool) throws {
    let (sample, frame) = (try SampleArchive(encrypted: encrypted), ArchiveLimits.frameBytes)
    let records = [0, 1, frame - 30, frame, 17, 2 * frame + 1].enumerated().map { index, size in
      SnapshotRecord(
        revision: SubRevision(main: Revision(2), sub: Int64(index)), isTombstone: index == 4,
        stored: Bytes(repeating: UInt8(index), count: size))
    }
    let manifest = try sample.backup(at: 2, records: records)
    #expect(try sample.restore().records.elementsEqual(records))
    #expect(manifest.storedBytes < manifest.contentBytes / 100)
  }

  @Test("hide their content only with a key", arguments: [false, true])
  func confidentiality(encrypted: Bool) throws {
    let sample = try SampleArchive(encrypted: encrypted)
    let manifest = try sample.backup(at: 1, records: [SampleArchive.record(1, history: "password")])
    #expect(
      sample.target.objects[manifest.dataName]?.contains(Bytes("password".utf8)) == !encrypted)
  }

  @Test("are named when any byte is changed, cut or added", arguments: [false, true])
  func damage(encrypted: Bool) throws {
    let sample = try SampleArchive(encrypted: encrypted)
    for name in [try sample.backup(at: 2).dataName, try sample.segment(3...4)] {
      let whole = try #require(sample.target.objects[name])
      var variants = whole.indices.map { Bytes(whole[..<$0]) }
      for index in whole.indices {
        variants.append(whole)
        variants[variants.count - 1][index] ^= 1 << (index % 8)
      }
      // The manifest gives the length of a full backup, so bytes after it are never read.
      if name.contains("/changes/") { variants.append(whole + [0]) }
      for variant in variants {
        sample.target.objects[name] = variant
        #expect(sample.failure().contains(name))
      }
      sample.target.objects[name] = whole
    }
    #expect(sample.failure() == "")
  }

  @Test("name the members' keys in format 1")
  func keyHolders() throws {
    let (sample, timeline) = (try SampleArchive(encrypted: false), SampleArchive.timeline)
    sample.target.objects["0000000000000007/keys/2b-0123456789abcdef"] = []
    let holders = try sample.archive.keyHolders(in: timeline)
    #expect(holders.canContinue(MemberID(0x2b), after: "0123456789abcdef") == true)
    #expect(holders.canContinue(MemberID(0x2b), after: "fedcba9876543210") == false)

    let noKeys = try SampleArchive.keys(nil)
    try sample.archive.publish(noKeys, of: MemberID(0x2b), in: timeline, replacing: holders)
    #expect(sample.target.objects == ["0000000000000007/keys/2b-none": []])
  }

  @Test("name the voters in format 1, of which the highest number counts")
  func voters() throws {
    let sample = try SampleArchive(encrypted: false)
    let timeline = SampleArchive.timeline
    func store(_ name: String, _ list: String) {
      sample.target.objects["0000000000000007/voters/" + name] = Bytes(
        "keelson-voters 1 \(list)\n".utf8)
    }
    store("9-aaaaaaaa", "a=http://a:1")
    store("10-aaaaaaaa", "a=http://a:1,b=http://b:1 2b 1a")
    let voters = try #require(try sample.archive.voters(of: timeline))
    #expect(voters.idsByURLs == [["http://a:1"]: MemberID(0x2b), ["http://b:1"]: MemberID(0x1a)])

    store("11-aaaaaaaa", "$(command)=http://a:1")
    #expect(try sample.archive.voters(of: timeline) == nil)
    try sample.archive.publish(voters, in: timeline)
    #expect(try sample.archive.voters(of: timeline) == voters)
    #expect(sample.target.objects.count == 1)
  }

  @Test("are valid only under their own name", arguments: [false, true])
  func swapped(encrypted: Bool) throws {
    let sample = try SampleArchive(encrypted: encrypted)
    try sample.backup(at: 2)
    let (first, second) = (try sample.segment(3...4), try sample.segment(5...6))
    sample.target.objects[first] = sample.target.objects[second]
    #expect(sample.failure() == "\(first) is damaged: it was written as \(second)")
  }

  @Test("have frames that are valid only at their own place", arguments: [false, true])
  func frames(encrypted: Bool) throws {
    let keys = try SampleArchive(encrypted: encrypted).archive.keys
    var (writer, reader) = { ($0, $0) }(FrameCodec(writing: "name", keys: keys))
    let frames = [[1], [2]].map { Bytes(writer.encode($0, isLast: false).dropFirst(4)) }
    var (skipping, ending) = (reader, reader)
    #expect(skipping.decode(frames[1], isLast: false) == nil)
    #expect(ending.decode(frames[0], isLast: true) == nil)
    #expect(frames.map { reader.decode($0, isLast: false) } == [[1], [2]])
  }

  @Test("cannot expand beyond their limits")
  func expansion() throws {
    let sample = try SampleArchive(encrypted: false)
    var (writer, reader) = { ($0, $0) }(FrameCodec(writing: "name", keys: sample.archive.keys))
    let frame = writer.encode(
      Bytes(repeating: 0, count: ArchiveLimits.frameBytes + 1)[...], isLast: true)
    #expect(reader.decode(Bytes(frame.dropFirst(4)), isLast: true) == nil)

    var manifest = try sample.backup(at: 9)
    manifest.contentBytes = 10
    sample.target.objects[manifest.name] = manifest.encoded
    #expect(sample.failure().hasSuffix("it expands to more than 10 bytes"))
  }

  @Test("open with any key of the file, and name the key that is missing")
  func keys() throws {
    let (sample, old, new) = (try SampleArchive(), SampleArchive.key(1), SampleArchive.key(2))
    let id = try sample.backup(at: 2).keyID
    #expect(
      try sample.failure(
        keys: SampleArchive.keys("\u{feff}# rotated\r\n\(new)\r\n\r\n \(old) # until May")) == "")
    #expect(
      try sample.failure(keys: SampleArchive.keys(new)).contains(
        "encrypted with the key \(id), and /"))
    #expect(try sample.failure(keys: SampleArchive.keys(nil)).hasSuffix("no key file is given"))
    for text in ["", "# none", "c2hvcnQ=", "\(old)\nnot base64!"] {
      #expect(throws: BackupFailure.self) { try SampleArchive.keys(text) }
    }
  }

  @Test(
    "are rejected without encryption when there is a key, because anyone could have written them")
  func downgrade() throws {
    let sample = try SampleArchive(encrypted: false)
    try sample.backup(at: 2)
    var keys = try SampleArchive.keys(SampleArchive.key(1))
    #expect(sample.failure(keys: keys).contains("is not encrypted"))
    keys.allowsUnencrypted = true
    #expect(sample.failure(keys: keys) == "")
  }

  @Test("have a manifest with the feature level, as 0.3.0 wrote it")
  func manifestFixture() throws {
    let text = """
      {
          "contentBytes": 155845,
          "digest": 4161112270,
          "featureLevel": 4,
          "format": 1,
          "id": "20270101t011212z-191-8c8f6cdf",
          "index": 198,
          "key": "",
          "liveHash": 3169797540,
          "name": "",
          "records": 192,
          "revision": 191,
          "schedule": "default",
          "storedBytes": 20692,
          "time": "2027-01-01T01:12:12.66346291Z",
          "timeline": "0ee5a2da9cc45a28",
          "uid": ""
      }

      """
    let timeline = try #require(TimelineID("0ee5a2da9cc45a28"))
    func read(_ text: String) throws -> BackupManifest {
      try BackupManifest(Bytes(text.utf8), id: "20270101t011212z-191-8c8f6cdf", in: timeline)
    }

    let manifest = try read(text)
    #expect(manifest.level == FeatureLevel(rawValue: 4))
    #expect(manifest.encoded == Bytes(text.utf8))

    let earlier = try read(text.replacing(#""featureLevel": 4,"#, with: ""))
    #expect(earlier.level == nil)
  }

  @Test(
    "have a manifest that is checked",
    arguments: [
      ("{", "[", "not a manifest"), (#""format": 1"#, #""format": 2"#, "needs a newer release"),
      (#""records": 2"#, #""records": 3"#, "its manifest says 3"),
      (#""records": 2"#, #""records": -2"#, "records is missing"),
      (#""revision": 2"#, #""revision": 1"#, "another backup"),
      (#""index": 2"#, #""index": 1"#, "does not match its manifest"),
      (#""default""#, #""\u001b[2J""#, "schedule is missing or invalid"),
      ("2026-", "9999-", "another backup"),
    ])
  func manifest(old: String, new: String, message: String) throws {
    let sample = try SampleArchive()
    let manifest = try sample.backup(at: 2)
    sample.target.objects[manifest.name] = Bytes(
      String(decoding: manifest.encoded, as: UTF8.self).replacing(old, with: new).utf8)
    let failure = sample.failure()
    #expect(failure.contains(message) && failure.contains(manifest.id))
  }
}
