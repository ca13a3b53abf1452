internal import KeelsonDocuments
package import KeelsonManifests
package import KeelsonPrimitives
package import KeelsonSerialization

/// Validates the input of a repository, together with what its clusters have besides.
package struct RepositoryValidation {
  /// The manifests that were said to exist in the cluster are invalid themselves.
  package struct InvalidContext: Error {
    package let errors: [ManifestError]
  }

  package struct Verdict {
    package let findings: ManifestValidation.Findings
    /// Whether the input has any object or any error. A renderer that has failed leaves neither.
    package let hasObjects: Bool
    /// The kinds of gaps that fail the run.
    package let gaps: [Omission.Cause]
    /// Whether the run fails because something around the input could not be read.
    package let lacksContext: Bool

    package var passes: Bool { findings.summary.failed == 0 && gaps.isEmpty && !lacksContext }
  }

  package var options = ValidationOptions()
  /// The manifests of what the cluster has already.
  package var given: Repository?
  /// The objects of a real cluster, and the namespace for manifests in `given` that name none.
  package var stored: [StoredRecord] = []
  package var namespace: ByteString = "default"
  /// Tells whether the real cluster has an object; nil if it does not say.
  package var exists: (ObjectName) async -> Bool? = { _ in nil }
  package var schemas: ManifestValidation.SchemaLookup?
  package var gaps = GapPolicy()

  private let now: @Sendable () -> Int64
  private let random: @Sendable () -> UInt64

  package init(now: @escaping @Sendable () -> Int64, random: @escaping @Sendable () -> UInt64) {
    self.now = now
    self.random = random
  }

  package func verdict(on repository: Repository) async throws -> Verdict {
    var options = options
    options.hasUnknownValues = repository.hasUnknownValues || given?.hasUnknownValues == true
    options.contextFiles = repository.contextFiles
    options.appliers = repository.rendered.compactMapValues(\.appliedBy?.applier)
    options.allowsUnlistedFields = gaps.allowed.contains(.unlistedField)
    let validation = ManifestValidation(options, stored: stored, now: now, random: random)

    if let given {
      let invalid = try await validation.assume(given.clusters.flatMap(given.input), in: namespace)
      let errors = given.errors + invalid.map(given.traced)
      guard errors.isEmpty else { throw InvalidContext(errors: errors) }
    }

    var findings = try await validation.validate(repository.clusters, schemas: schemas)
    let objectCount = findings.summary.objects
    repository.complete(&findings)
    await addMissingObjects(of: repository, to: &findings)

    // What was not read of the given manifests may be rules for the input.
    let unread = (given?.skipped ?? []).compactMap(\.omission?.cause).filter(\.isUnreadInput)
    return Verdict(
      findings: findings, hasObjects: objectCount > 0 || findings.summary.failed > 0,
      gaps: gaps.refused(among: Coverage(findings).causes.union(unread)),
      lacksContext: gaps.failsOnUnchecked && !repository.unread.isEmpty)
  }

  /// Decides whether an object that the repository needs and lacks is an error, a warning or fine.
  private func addMissingObjects(
    of repository: Repository, to findings: inout ManifestValidation.Findings
  ) async {
    if repository.missingObjects.isEmpty { return }
    var present = ObjectNames()
    for part in given?.clusters ?? [] {
      _ = given?.forEachObject(in: part) { object, _, _ in
        present.insert(ObjectName.all(dueTo: object))
      }
    }
    // With several clusters in the input, it is not known which one is the real one.
    let isSameCluster =
      repository.clusters.count { $0.isDeclared && !repository.input(of: $0).isEmpty } == 1

    var seen: Set<ManifestError> = []
    for missing in repository.missingObjects where !present.contains(missing.name) {
      var message = repository.sources.error(for: missing.note)
      let exists = missing.origin.isRemote ? nil : await exists(missing.name)
      guard exists != true, seen.insert(message).inserted else { continue }

      if repository.options.hasStrictReferences || missing.isCertain
        || exists == false && isSameCluster
      {
        findings.errors.append(message)
        findings.summary.failed += 1
        findings.renderFailures += 1
      } else {
        message.message +=
          " (if it is made elsewhere, name it with --with; --strict-references makes this an error)"
        findings.warnings.append(message)
      }
    }
  }
}

/// Which gaps fail a check.
package struct GapPolicy {
  /// Whether all gaps do. Otherwise only input that was not read does.
  package var failsOnUnchecked = false
  package var allowed: Set<Omission.Cause> = []

  package init() {}

  package func refused(among causes: some Sequence<Omission.Cause>) -> [Omission.Cause] {
    let found = Set(causes).subtracting(allowed)
    return Omission.Cause.allCases.filter {
      found.contains($0) && ($0.isUnreadInput || failsOnUnchecked && $0.leavesGap)
    }
  }
}
