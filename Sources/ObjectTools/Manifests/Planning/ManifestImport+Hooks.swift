internal import KeelsonAPIMachinery
internal import KeelsonDependencies
internal import KeelsonDocuments
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonStoredObjects
internal import Synchronization

extension ManifestImport {
  /// Plans the upgrade hooks, once it is known that the rest of the input changes the set.
  mutating func runUpgradeHooks(_ report: Report) async throws(StoreFailure) {
    try await loadCRDs()
    let needed = try await DependencySurvey.ancestors(of: remainingKeys, in: store, table) { _, _ in
      true
    }
    objects.linkedOwners.withLock { $0.formUnion(needed.keys) }

    for pass in ImportPass.initial {
      var manifests: [Manifest] = []
      for var manifest in hooks.postponed where ImportPass(of: manifest) == pass {
        do throws(WriteFailure) {
          if !manifest.owners.isEmpty {
            for warning in try await OwnerLinks.link(&manifest, to: applied, table, objects) {
              report(.warned(warning))
            }
          }
          manifests.append(manifest)
        } catch {
          fail(manifest.errorMessages(about: error), report)
        }
      }
      if !manifests.isEmpty {
        _ = try await apply(manifests, report: report)
      }
    }
  }

  /// Reports that the upgrade hooks do not run.
  mutating func skipHooks(because reason: ByteString, _ report: Report) {
    for manifest in hooks.postponed {
      // That a hook is idle tells what its last manifest holds.
      do throws(APIError) { try objects.admission.authorize("get", manifest.reference) } catch {
        fail(manifest.errorMessages(about: .rejected(error)), report)
        continue
      }
      summary.skipped += 1
      report(.skipped(manifest.errorMessage("skipped, because it is a hook, and \(reason)")))
    }
  }
}
