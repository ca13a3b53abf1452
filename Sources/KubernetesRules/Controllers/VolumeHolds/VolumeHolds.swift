package import KeelsonAPIMachinery
internal import KeelsonAPITypes
package import KeelsonAdmission
package import KeelsonDocuments
package import KeelsonPrimitives

/// Follows volumes and claims, and counts how long each erasable volume has been without its claim.
///
/// It must observe every change, in order, so that a claim which returns for a moment starts a new
/// period. Times are those of a monotonic clock, and nothing is stored: a new leader counts from zero.
package struct VolumeHolds: Sendable {
  package static let volumeType = ResourceType.builtIn("persistentvolumes")
  package static let claimType = ResourceType.builtIn("persistentvolumeclaims")

  package struct Hold: Sendable {
    package let key: Bytes
    package let volume: ErasableVolume
    package let since: Duration
  }

  /// A change of a volume's annotation, which is valid while the volume and its claim are unchanged.
  package struct Change: Hashable, Sendable {
    package let key: Bytes
    package let revision: Revision
    package let claimKey: Bytes
    /// Zero if there is no claim of that name.
    package let claimRevision: Revision
    /// The new value; nil removes the annotation.
    package let annotation: ByteString?
  }

  private struct Claim {
    let uid: ByteString
    let volumeName: ByteString
    let revision: Revision
  }

  /// The volumes and claims that cannot be decoded. Their volumes are never released.
  package private(set) var unreadable: Set<Bytes> = []
  private var volumes: [Bytes: (volume: ErasableVolume, revision: Revision)] = [:]
  private var claims: [Bytes: Claim] = [:]
  /// The keys of the volumes that name each claim. After a claim was created again, there are several.
  private var volumesOfClaim: [Bytes: Set<Bytes>] = [:]
  private var holds: [Bytes: Hold] = [:]
  /// The volumes whose claim has returned after their release was allowed.
  private var reclaimed: Set<Bytes> = []

  package init() {}

  /// The held volumes, the first to be released first.
  package var held: [Hold] {
    holds.values.sorted { ($0.since, $0.volume.name) < ($1.since, $1.volume.name) }
  }

  /// Notes a version of a volume or a claim.
  /// - Parameter object: nil for a deletion, and null if the object cannot be decoded.
  package mutating func observe(
    _ key: Bytes, _ object: Value?, revision: Revision, at now: Duration
  ) {
    if object?.isNull == true {
      unreadable.insert(key)
    } else {
      unreadable.remove(key)
    }

    if key.starts(with: Self.claimType.prefix()) {
      claims[key] = object.map {
        let volumeName = PersistentVolumeClaim($0).spec.text(\.volumeName)
        return Claim(uid: $0.metadata.text(\.uid), volumeName: volumeName, revision: revision)
      }
      for volumeKey in volumesOfClaim[key] ?? [] { classify(volumeKey, at: now) }
    } else {
      replaceVolume(at: key, with: object.flatMap(ErasableVolume.init), revision)
      classify(key, at: now)
    }
  }

  /// Returns the changes that are due, in key order.
  package func changes(after grace: Duration, at now: Duration) -> [Change] {
    let expired = holds.values.filter { now - $0.since >= grace }.map(\.key)
    return (expired + reclaimed).sorted { isOrdered($0, before: $1) }.compactMap(change(of:))
  }

  /// Returns the change that ends a volume's hold, or that undoes this after its claim has returned.
  package func change(of key: Bytes) -> Change? {
    guard let (volume, revision) = volumes[key], holds[key] != nil || reclaimed.contains(key)
    else { return nil }
    return Change(
      key: key, revision: revision, claimKey: volume.claimKey,
      claimRevision: claims[volume.claimKey]?.revision ?? .zero,
      annotation: volume.mayBeReleased ? nil : volume.claim.uid)
  }

  private mutating func replaceVolume(
    at key: Bytes, with volume: ErasableVolume?, _ revision: Revision
  ) {
    if let claimKey = volumes[key]?.volume.claimKey {
      volumesOfClaim[claimKey]?.remove(key)
      if volumesOfClaim[claimKey]?.isEmpty == true { volumesOfClaim[claimKey] = nil }
    }
    volumes[key] = volume.map { ($0, revision) }
    if let volume { volumesOfClaim[volume.claimKey, default: []].insert(key) }
  }

  private mutating func classify(_ key: Bytes, at now: Duration) {
    let former = holds.removeValue(forKey: key)
    reclaimed.remove(key)
    guard let volume = volumes[key]?.volume, !unreadable.contains(volume.claimKey) else { return }

    // Kubernetes also releases a volume whose claim has been bound to another one.
    let isClaimed = claims[volume.claimKey].map {
      $0.uid == volume.claim.uid && ($0.volumeName.isEmpty || $0.volumeName == volume.name)
    }
    if isClaimed == true {
      if volume.mayBeReleased { reclaimed.insert(key) }
    } else if !volume.mayBeReleased {
      let since = former.flatMap { $0.volume == volume ? $0.since : nil }
      holds[key] = Hold(key: key, volume: volume, since: since ?? now)
    }
  }
}

extension ErasableVolume {
  fileprivate var claimKey: Bytes {
    VolumeHolds.claimType.key(namespace: claim.namespace, name: claim.name)
  }
}
