internal import KeelsonAPIMachinery
internal import KeelsonAdmission
internal import KeelsonControllers
internal import KeelsonDocuments
internal import KeelsonKubernetesConnection
internal import KeelsonObjectPrinting
internal import KeelsonObjectSources
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonSourceClients
internal import KeelsonStoredObjects
internal import KeelsonURLs

/// Finds the held volumes by the leader's rule, and ends their holds through either API.
struct VolumeRelease {
  private var holds = VolumeHolds()

  init(in source: any ObjectSource) async throws {
    // The claims come second, so that a volume which is bound meanwhile does not seem to lack one.
    for type in [VolumeHolds.volumeType, VolumeHolds.claimType] {
      try await source.forEach(ObjectSelection(type, in: nil)) { found in
        guard let object = found.stored.object else {
          throw Failure(.error, "\(found.title) is \(found.stored.problem)")
        }
        let revision = Revision(Int64(object.string("metadata", "resourceVersion")) ?? 0)
        let key = type.key(namespace: found.namespace, name: found.name)
        holds.observe(key, object, revision: revision, at: .zero)
      }.require()
    }
  }

  var held: [VolumeHolds.Hold] { holds.held }

  /// Lists volumes, and asks whether their data may be erased.
  static func confirm(_ holds: [VolumeHolds.Hold]) throws(Failure) {
    for volume in holds.map(\.volume) {
      let line =
        "\(volume.title) of the deleted claim \(volume.claim.namespace)/\(volume.claim.name)"
      Output.writeError(TerminalText.printable(line) + "\n")
    }
    try Confirmation.ask("Let Kubernetes erase the data of \(counted(holds.count, "volume"))?")
  }

  func release(_ hold: VolumeHolds.Hold, through client: APIClient) async throws {
    guard let change = holds.change(of: hold.key) else { throw Self.changed(hold) }
    let response = try await client.send(
      "PATCH", "/api/v1/persistentvolumes/" + percentEncoded(String(hold.volume.name)),
      contentType: "application/merge-patch+json", body: change.patch.json)
    if response.status == 409 { throw Self.changed(hold) }
    guard response.status == 200 else { throw Failure(.error, response.body.string("message")) }
  }

  func release(_ hold: VolumeHolds.Hold, in store: KeelsonStore) async throws {
    let stamp = RequestStamp(seconds: WallClock.seconds, random: 0)
    guard let record = try await store.record(hold.key),
      let transaction = try holds.change(of: hold.key)?.transaction(replacing: record, at: stamp),
      case .written = try await store.commit(transaction)
    else { throw Self.changed(hold) }
  }

  private static func changed(_ hold: VolumeHolds.Hold) -> Failure {
    Failure(
      .error, "\(hold.volume.title) or its claim has changed meanwhile",
      advice: "Run the command again.")
  }
}

extension ErasableVolume {
  var title: String { "persistentvolume/\(TerminalText.printable(name))" }
}
