internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonStoredObjects

/// An object of the input whose label assigns it to another apply set.
struct MemberClaim {
  var manifest: Manifest
  /// The ID of the other set.
  var setID: ByteString
}

/// What the next version of an apply set records about each member.
extension ManifestImport {
  /// Notes whether the manifest is restricted in the apply set's next version.
  mutating func noteRestriction(
    of manifest: Manifest, _ result: ImportResult, _ report: Report
  ) {
    guard let membership = options.membership else { return }
    let key = manifest.key
    guard let denial = result.creationDenial else {
      // A rollback that only carries a manifest along does not vouch for it.
      let inherited = result.action.isCreation ? nil : membership.rollback?.restricted[key]
      restricted[key] =
        inherited ?? (VersionContents.namesCreator(at: key) ? membership.author : nil)
      return
    }

    restricted[key] = membership.author
    let text =
      "another user's rollback will not write this manifest, because you could not both create "
      + "and patch its object: \(denial.message)"
    report(.warned(manifest.errorMessage(text)))
  }

  mutating func takeClaims() -> [MemberClaim] { exchange(&claims, with: []) }

  /// Notes whether the apply set has created an object, or taken it over.
  mutating func noteOrigin(of manifest: Manifest, _ result: ImportResult, _ report: Report) {
    guard let membership = options.membership else { return }
    let key = manifest.key
    if result.action == .created { adopted.remove(key) }
    guard result.action != .created, result.action != .unchanged || membership.previous[key] == nil,
      let stored = result.former.flatMap({ StoredValue($0.value).object }),
      membership.adopts(stored, at: key)
    else { return }
    adopted.insert(key)
    if result.action != .unchanged, membership.isInOtherSet(stored) {
      claims.append(MemberClaim(manifest: manifest, setID: ApplySetLabel.set(of: stored) ?? ""))
    }
    if let tool = ApplyRule.otherTool(managing: stored) {
      let text = "the apply set takes it over from \(tool), which may still change or delete it"
      report(.warned(manifest.errorMessage(text)))
    }
  }
}
