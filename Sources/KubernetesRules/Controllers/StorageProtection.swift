internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonSerialization

/// Tracks which objects use which others, by their keys.
private struct Usage {
  private var used: [Bytes: [Bytes]] = [:]
  private var userCounts: [Bytes: Int] = [:]

  func isUser(_ key: Bytes) -> Bool { used[key] != nil }
  func isUsed(_ key: Bytes) -> Bool { userCounts[key] != nil }

  /// Replaces what an object uses, and enqueues the objects that have lost their last user.
  mutating func set(_ user: Bytes, using new: [Bytes], _ queue: inout WorkQueue) {
    let old = used[user] ?? []
    if new == old { return }
    used[user] = new.isEmpty ? nil : new
    for key in new { userCounts[key, default: 0] += 1 }
    for key in old {
      let rest = userCounts[key, default: 1] - 1
      userCounts[key] = rest == 0 ? nil : rest
      if rest == 0 { queue.add(key) }
    }
  }
}

/// Removes the protection finalizer from a terminating PVC once no scheduled pod uses it.
///
/// Source: https://kubernetes.io/docs/concepts/storage/persistent-volumes, "Storage Object in Use Protection".
struct PVCProtection: ObjectController {
  static let names = ["pvc-protection", "persistentvolumeclaim-protection-controller"]

  private static let finalizer = "kubernetes.io/pvc-protection"
  private static let pods = ResourceType.builtIn("pods")
  private static let claims = ResourceType.builtIn("persistentvolumeclaims")

  private var usage = Usage()

  func watches(_ type: ResourceType) -> Bool { type.isA(.pods) || type.isA(Self.claims) }

  func isAffected(by object: ObservedObject) -> Bool {
    object.type.storagePath == Self.claims.storagePath || usage.isUser(object.key)
      || object.record.map(Self.mayHaveClaims) ?? false
  }

  mutating func observe(_ object: ObservedObject, _ queue: inout WorkQueue) {
    if object.type.storagePath == Self.claims.storagePath {
      if object.isTerminating { queue.add(object.key) }
      return
    }
    usage.set(object.key, using: object.record.map(Self.claims(of:)) ?? [], &queue)
  }

  private static let storedPod = StoredForm(pods)
  private static let node = MessageLookup((\Pod.spec.nodeName).fieldNames, of: pods)
  private static let volumes = ([\.persistentVolumeClaim, \.ephemeral] as [Volume.Field]).map {
    MessageLookup.numbers((\Pod.spec.volumes).fieldNames + $0.fieldNames, of: pods)
  }

  /// A cheap filter that avoids decoding pods without PVCs, since every pod change is observed.
  private static func mayHaveClaims(_ record: StoredRecord) -> Bool {
    guard let node, let pod = storedPod.flatMap({ StoredMessage(record.value, $0) }) else {
      return true
    }
    return volumes.contains { pod.has($0[...]) } && !node.text(in: pod).isEmpty
  }

  private static func claims(of record: StoredRecord) -> [Bytes] {
    guard mayHaveClaims(record) else { return [] }
    return StoredValue(record.value).object.map(claims(of:)) ?? []
  }

  /// Returns the keys of the PVCs that a pod uses. An unscheduled pod uses none, because it cannot start with a
  /// terminating PVC.
  private static func claims(of pod: Value) -> [Bytes] {
    if Pod(pod).spec.text(\.nodeName).isEmpty { return [] }
    // A stopped pod may be waiting for the deletion of its ephemeral PVCs, so it must not block them.
    let isStopped =
      pod.metadata[\.deletionTimestamp] != nil
      && pod.metadata[\.deletionGracePeriodSeconds]?.integerValue == 0
    var keys: [Bytes] = []
    for volume in Pod(pod).spec.volumes {
      var name = volume.text(\.persistentVolumeClaim?.claimName)
      if volume[\.ephemeral] != nil, !isStopped {
        name = pod.metadata.text(\.name) + "-" + volume.text(\.name)
      }
      let key = claims.key(namespace: pod.metadata.text(\.namespace), name: name)
      if !name.isEmpty, !keys.contains(key) { keys.append(key) }
    }
    return keys
  }

  mutating func reconcile(
    _ key: Bytes, in view: some StoreView, _ pass: inout ControllerPass
  ) throws(StoreFailure) {
    guard !usage.isUsed(key), let record = try view.record(key) else { return }
    guard pass.scan.hasSeen(Self.pods) else { return pass.requeue(after: 1) }
    pass.release(record, Self.claims, from: Self.finalizer)
  }
}

/// Removes the protection finalizer from a terminating PV once it is no longer bound.
struct PVProtection: ObjectController {
  static let names = ["pv-protection", "persistentvolume-protection-controller"]

  private static let finalizer = "kubernetes.io/pv-protection"
  private static let type = ResourceType.builtIn("persistentvolumes")

  func watches(_ type: ResourceType) -> Bool { type.storagePath == Self.type.storagePath }

  mutating func observe(_ object: ObservedObject, _ queue: inout WorkQueue) {
    if object.isTerminating { queue.add(object.key) }
  }

  mutating func reconcile(
    _ key: Bytes, in view: some StoreView, _ pass: inout ControllerPass
  ) throws(StoreFailure) {
    guard let record = try view.record(key), let volume = StoredValue(record.value).object,
      PersistentVolume(volume).status.phase != .bound
    else { return }
    pass.release(record, Self.type, from: Self.finalizer)
  }
}

/// Removes the protection finalizer from a terminating VolumeAttributesClass once no PV or PVC refers to it.
struct VACProtection: ObjectController {
  static let names = ["volumeattributesclass-protection-controller"]

  private static let finalizer = "kubernetes.io/vac-protection"
  private static let classes = ResourceType.builtIn("volumeattributesclasses")
  private static let users = ["persistentvolumes", "persistentvolumeclaims"].map(
    ResourceType.builtIn)
  private static let references: [PersistentVolumeClaim.Field] = [
    \.spec.volumeAttributesClassName, \.status.currentVolumeAttributesClassName,
    \.status.modifyVolumeStatus?.targetVolumeAttributesClassName,
  ]

  private var usage = Usage()

  func watches(_ type: ResourceType) -> Bool {
    (Self.users + [Self.classes]).contains(where: type.isA)
  }

  mutating func observe(_ object: ObservedObject, _ queue: inout WorkQueue) {
    if object.type.storagePath == Self.classes.storagePath {
      if object.isTerminating { queue.add(object.key) }
      return
    }
    let user = PersistentVolumeClaim(
      object.record.flatMap { StoredValue($0.value).object } ?? .null)
    let names = Self.references.compactMap { user[$0]?.string }.filter { !$0.isEmpty }
    usage.set(object.key, using: names.map { Self.classes.key(namespace: nil, name: $0) }, &queue)
  }

  mutating func reconcile(
    _ key: Bytes, in view: some StoreView, _ pass: inout ControllerPass
  ) throws(StoreFailure) {
    guard !usage.isUsed(key), let record = try view.record(key) else { return }
    guard Self.users.allSatisfy(pass.scan.hasSeen) else { return pass.requeue(after: 1) }
    pass.release(record, Self.classes, from: Self.finalizer)
  }
}
