import KeelsonPrimitives
import KeelsonTestSupport
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonAdmission
@testable import KeelsonControllers
@testable import KeelsonDocuments
@testable import KeelsonRegistry
@testable import KeelsonSerialization

@Suite("The hold of volumes")
struct VolumeHoldTests {
  private static let stamp = RequestStamp(seconds: 0, random: 1)
  private static let volumeKey = Bytes("/registry/persistentvolumes/disk".utf8)
  private static let claimKey = Bytes("/registry/persistentvolumeclaims/shop/data".utf8)

  private static func volume(
    policy: ByteString = "Delete", phase: ByteString = "Bound", claim: ByteString? = "c1",
    released: ByteString? = nil
  ) throws -> Value {
    let annotations = released.map { "{keelson.dev/released-claim: '\($0)'}" as ByteString }
    let reference = claim.map { "{namespace: shop, name: data, uid: '\($0)'}" as ByteString }
    return try yaml(
      """
      apiVersion: v1
      kind: PersistentVolume
      metadata: {name: disk, uid: v1, annotations: \(annotations ?? "null")}
      spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /d, type: ""},
        volumeMode: Filesystem, persistentVolumeReclaimPolicy: \(policy), claimRef: \(reference ?? "null")}
      status: {phase: \(phase)}
      """)
  }

  private static func claim(_ uid: ByteString, volume: ByteString = "disk") -> Value {
    json(#"{"metadata": {"uid": "\#(uid)"}, "spec": {"volumeName": "\#(volume)"}}"#)
  }

  /// Returns the status code of the PV controller's write.
  private static func step(_ server: inout ObjectServer, to phase: ByteString) -> Int {
    let request = ObjectServer.Request(
      method: "PATCH", path: "/api/v1/persistentvolumes/disk/status",
      body: Value.object(["status": .object(["phase": .string(phase)])]).json,
      contentType: "application/merge-patch+json")
    return server.handle(request).status
  }

  private static func serverWithPolicy() throws -> ObjectServer {
    var server = ObjectServer()
    server.requester = .administrator("admin")
    try #require(server.post(VolumeHoldPolicy.policy(graceSeconds: 60)).refusal == nil)
    try server.put(#require(StoredValue(VolumeHoldPolicy.binding(at: stamp)).object))
    return server
  }

  @Test("the plugin and the policy deny only the step that would erase a volume")
  func rule() throws {
    var withPlugin = ObjectServer()
    withPlugin.settings.volumeGraceSeconds = 60
    let servers = [withPlugin, try Self.serverWithPolicy()]
    let identities: [ByteString?] = [nil, "", "c1", "c2"]

    for policy in ["Delete", "Recycle", "Retain"] as [ByteString] {
      for from in ["Pending", "Bound", "Released", "Failed"] as [ByteString] {
        for (claim, released) in identities.flatMap({ claim in identities.map { (claim, $0) } }) {
          let volume = try Self.volume(
            policy: policy, phase: from, claim: claim, released: released)
          let isHeld =
            policy != "Retain" && (from == "Pending" || from == "Bound") && claim?.isEmpty == false
            && released != claim
          for var server in servers {
            try server.put(volume)
            #expect(Self.step(&server, to: "Released") == (isHeld ? 403 : 200), "\(volume)")
            try server.put(volume)
            #expect(Self.step(&server, to: "Bound") == 200, "\(volume)")
          }
        }
      }
    }
  }

  @Test("nothing is held without the flag, or with a policy that lacks its binding")
  func off() throws {
    var server = ObjectServer()
    server.requester = .administrator("admin")
    try #require(server.post(VolumeHoldPolicy.policy(graceSeconds: 60)).refusal == nil)
    try server.put(Self.volume())
    #expect(Self.step(&server, to: "Released") == 200)
  }

  @Test("the policy denies the creation of its probe, and of no other volume")
  func probe() throws {
    var server = try Self.serverWithPolicy()
    let volume = try Self.volume().withMetadata { $0["uid"] = nil }
    #expect(server.post(volume).status == 201)
    let probe = volume.withMetadata { $0["name"] = .string(VolumeHoldPolicy.probeName) }
    #expect(server.post(probe).status == 403)
  }

  @Test("format 1 of the policy keeps its keys and its period")
  func format() {
    #expect(
      ByteString(decoding: VolumeHoldPolicy.policyKey)
        == "/registry/validatingadmissionpolicies/keelson-volume-hold")
    #expect(
      ByteString(decoding: VolumeHoldPolicy.bindingKey)
        == "/registry/validatingadmissionpolicybindings/keelson-volume-hold")
    let stored = json(#"{"metadata": {"annotations": {"keelson.dev/grace-period": "3600s"}}}"#)
    #expect(VolumeHoldPolicy.graceSeconds(of: stored) == 3_600)
    #expect(VolumeHoldPolicy.graceSeconds(of: VolumeHoldPolicy.policy(graceSeconds: 7)) == 7)
    #expect(VolumeHoldPolicy.graceSeconds(of: .null) == nil)
  }

  @Test("a volume whose claim cannot be read is never released")
  func unreadable() throws {
    var holds = VolumeHolds()
    holds.observe(Self.volumeKey, try Self.volume(), revision: Revision(1), at: .zero)
    holds.observe(Self.claimKey, .null, revision: Revision(2), at: .zero)
    #expect(holds.unreadable == [Self.claimKey])
    #expect(holds.changes(after: .zero, at: .seconds(9)) == [])

    holds.observe(Self.claimKey, nil, revision: Revision(3), at: .seconds(9))
    #expect(holds.unreadable == [])
    #expect(holds.held.map(\.since) == [.seconds(9)])
  }

  @Test(
    "the release changes only one annotation, and only while the volume and its claim are unchanged"
  )
  func write() throws {
    var server = ObjectServer()
    let volume = try Self.volume().withMetadata { $0["annotations"] = .object(["a": "b"]) }
    try server.put(volume)
    let record = try #require(server.records[Self.volumeKey])
    var holds = VolumeHolds()
    holds.observe(Self.volumeKey, volume, revision: record.modRevision, at: .zero)
    holds.observe(Self.claimKey, Self.claim("c2"), revision: Revision(7), at: .zero)

    let change = try #require(holds.change(of: Self.volumeKey))
    let transaction = try #require(try change.transaction(replacing: record, at: Self.stamp))
    #expect(transaction.conditions.map(\.key) == [Self.volumeKey, Self.claimKey])
    #expect(
      transaction.conditions.map(\.state) == [
        .changed(at: record.modRevision), .changed(at: Revision(7)),
      ])
    let expected = StoredValue(record.value).object?
      .with(path: ["metadata", "annotations", "keelson.dev/released-claim"], "c1")
    #expect(transaction.writes[0].value.flatMap { StoredValue($0).object } == expected)

    var newer = record
    newer.modRevision = record.modRevision.next
    #expect(try change.transaction(replacing: newer, at: Self.stamp) == nil)
  }

  @Test(
    "a volume may be released exactly when a leader has seen it without its claim for the whole period",
    arguments: TestSettings.seeds(20, long: 2_000))
  func model(seed: UInt64) throws {
    let replay = Comment(rawValue: TestSettings.replay(seed: seed, filter: "VolumeHoldTests"))
    var random = SplitMix64(seed: seed)
    let grace = Duration.seconds(10)
    var now = Duration.zero
    var holds = VolumeHolds()
    var volume = try Self.volume()
    var claim: Value? = Self.claim("c1")
    var revision = Revision(1)
    // Since when this leader has seen the volume without its claim.
    var abandonedAt: Duration?
    var isDue = false

    func observe(_ key: Bytes, _ object: Value?) {
      revision = revision.next
      holds.observe(key, object, revision: revision, at: now)
    }
    func setClaim(_ new: Value?) {
      claim = new
      observe(Self.claimKey, new)
      let isClaimed = new == Self.claim("c1") || new == Self.claim("c1", volume: "")
      abandonedAt = isClaimed ? nil : abandonedAt ?? now
    }
    observe(Self.volumeKey, volume)
    observe(Self.claimKey, claim)

    for _ in 0..<300 {
      switch Int.random(in: 0..<12, using: &random) {
      case 0: setClaim(nil)
      case 1: setClaim(Self.claim("c1", volume: Bool.random(using: &random) ? "disk" : ""))
      // A StatefulSet creates the claim again, or the claim was bound elsewhere.
      case 2: setClaim(Self.claim("c2", volume: "other"))
      case 3: setClaim(Self.claim("c1", volume: "other"))
      case 4:
        volume = volume.withMetadata { $0["deletionTimestamp"] = "2026-01-01T00:00:00Z" }
        observe(Self.volumeKey, volume)
      case 5:
        holds = VolumeHolds()
        observe(Self.claimKey, claim)
        observe(Self.volumeKey, volume)
        abandonedAt = abandonedAt.map { _ in now }
      // The claim returns, and is deleted again before the leader's next pass.
      case 6 where !isDue:
        setClaim(Self.claim("c1"))
        setClaim(nil)
      default: now += .seconds(Int.random(in: 1...4, using: &random))
      }

      for change in holds.changes(after: grace, at: now) {
        let annotations = Value.emptyObject.with(
          ErasableVolume.annotation, change.annotation.map(Value.string))
        volume = volume.withMetadata { $0["annotations"] = annotations }
        observe(Self.volumeKey, volume)
      }
      isDue = abandonedAt.map { isDue || now - $0 >= grace } ?? false
      try #require(ErasableVolume(volume)?.mayBeReleased == isDue, replay)
      try #require(
        holds.held.map(\.since) == (isDue ? [] : [abandonedAt].compactMap(\.self)), replay)
    }
  }
}
