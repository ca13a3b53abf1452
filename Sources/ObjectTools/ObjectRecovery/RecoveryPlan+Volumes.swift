internal import KeelsonAPIMachinery
internal import KeelsonDependencies
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonSerialization

extension RecoveryPlan.Item {
  private var isVolume: Bool { past.type.isA(Volume.type) }

  /// Gives a volume the policy `Retain`, because controllers erase one whose claim is absent even for
  /// a moment. Returns false if that is impossible.
  mutating func retainVolume(among records: [Bytes: StoredRecord], _ pending: Forecast)
    -> Bool
  {
    guard isVolume, live?.value != past.record.value else { return true }
    guard let volume = Volume(past.record) else { return false }
    if volume.isRetained { return true }
    if let current = Volume(live), current.isBound, current.policy == volume.policy,
      current.claimUID == volume.claimUID, volume.hasLastingClaim(among: records, pending)
    {
      return true
    }

    let retained = volume.object.with(path: Volume.policyPath[...], "Retain")
    guard let encoded = try? ObjectCodec.encodeForStorage(retained, past.type) else { return false }
    past.record.value = encoded.bytes
    formerReclaimPolicy = volume.policy
    return true
  }

  /// Describes the binding of a live claim that the write would end.
  var lostBinding: ByteString? {
    guard isVolume, let current = Volume(live), current.isBound,
      current.claimUID != Volume(past.record)?.claimUID
    else { return nil }
    let claim = current.claim
    return
      "the binding of persistentvolumeclaim/\(claim.string("name")) in \(claim.string("namespace"))"
  }
}

extension RecoveryPlan {
  mutating func noteRetainedVolumes(_ planned: [Bytes: StoredRecord], _ pending: Forecast) {
    for item in items where item.isWritten && item.past.type.isA(Volume.type) {
      if let policy = item.formerReclaimPolicy {
        let hasClaim = Volume(item.past.record)?.hasLastingClaim(among: planned, pending) == true
        let advice: ByteString =
          hasClaim
          ? "set \(policy) again once a pod uses it" : "keep that, because it has no lasting claim"
        notes.append("\(item.title) gets the reclaim policy Retain; \(advice)")
      }
      let mayBeErased =
        Volume(item.live).map { !$0.isRetained && !$0.isBound } ?? (item.formerReclaimPolicy != nil)
      if mayBeErased {
        omissions.append("the reclaim policy of \(item.title) may have erased its data")
      } else if item.isRevived {
        notes.append(
          "only the object of \(item.title) is recovered; check that its data still exists")
      }
    }
  }

  /// Reports the claims that do not get their data back.
  mutating func checkClaims(_ planned: [Bytes: StoredRecord], _ pending: Forecast) {
    for item in items where item.isWritten || item.action == .unchanged || item.action == .keep {
      guard let key = Self.volumeKey(of: item) else { continue }
      let name = Volume.type.identity(ofKey: key)?.name ?? ""
      let title: ByteString = "\(Volume.type.title(of: name)) of \(item.title)"
      // A claim may name a volume in advance.
      let isPending =
        StoredValue(item.past.record.value).object?.string("status", "phase") == "Pending"
      if isPending, !item.isWritten || Volume(planned[key])?.claimKey == nil {
        if planned[key] == nil {
          notes.append("\(title) does not exist, so the claim stays Pending")
        }
        continue
      }
      guard planned[key] != nil else {
        omissions.append("\(title) has been deleted, and probably its data too")
        continue
      }
      guard let volume = Volume(planned[key]) else {
        omissions.append("\(title) cannot be checked without --encryption-provider-config")
        continue
      }
      // A volume that lacks another claim is reported below.
      if let deletion = pending.deletion(of: key),
        deletion.cause == .request || deletion.through != nil
      {
        omissions.append("\(title) is being deleted; recover that too, with --overwrite")
        continue
      }
      // A reservation by name binds a pending claim, but not one that has been bound before.
      if isPending, volume.claimUID.isEmpty, volume.claimKey == item.past.record.key { continue }
      guard volume.claimUID == item.past.metadata?.uid else {
        omissions.append("\(title) is not bound to this claim")
        continue
      }

      if volume.isBound { continue }
      if volume.isRetained {
        notes.append("\(title) is \(volume.phase); check that it is bound again")
      } else {
        omissions.append("\(title) is \(volume.phase), and its reclaim policy deletes its data")
      }
    }
  }

  static func claimKey(of item: Item) -> Bytes? {
    item.past.type.isA(Volume.type) ? Volume(item.past.record)?.claimKey : nil
  }

  static func volumeKey(of item: Item) -> Bytes? { volumeKey(ofClaim: item.past) }

  static func volumeKey(ofClaim claim: PastObject) -> Bytes? {
    guard claim.type.isA(.persistentVolumeClaims) else { return nil }
    let name = StoredValue(claim.record.value).object?.string("spec", "volumeName") ?? ""
    return name.isEmpty || name.hasSuffix("/") ? nil : Volume.type.key(namespace: nil, name: name)
  }
}
