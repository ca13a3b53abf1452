internal import KeelsonManifests
internal import KeelsonObjectSources
internal import KeelsonPrimitives

/// The version of an apply set that `apply --wait` has waited for.
struct AwaitedVersion {
  private let number: Int64
  private let query: ObjectSource.Query
  private let target: any ObjectSource

  /// - Parameter query: that of the apply.
  init(_ number: Int64, _ query: ObjectSource.Query, in target: any ObjectSource) {
    self.number = number
    self.query = query.filter {
      ["applySet", "defaultNamespace", "namespace", "pruneContents"].contains($0.key)
    }
    self.target = target
  }

  /// A failure is only a warning, because a member of an earlier release records no outcomes.
  func record(_ outcome: ApplySetHistory.Outcome) async {
    var query = query
    query["outcome"] = String(outcome.rawValue)
    query["version"] = "\(number)"
    do { _ = try await target.apply([], query, report: ApplyReport()) } catch {
      Output.writeError(
        "Warning: the outcome of version \(number) is not recorded: \(Failure(error).message)\n")
    }
  }

  /// Returns the set to the last version that did not fail, and says what has happened.
  func rollBack() async -> String {
    do {
      let earlier = try await target.versions(query).filter { $0.number < number }
      guard let good = ApplySetHistory.lastWithoutFailure(among: earlier)?.number else {
        return "not rolled back, because the apply set has no earlier version that did not fail"
      }
      var query = query
      query["rollbackTo"] = "\(good)"
      query["expectedVersion"] = "\(number)"
      try await target.apply([], query, report: ApplyReport()).summary.checkAtomic()
      return "rolled back to version \(good)"
    } catch { return "not rolled back: \(Failure(error).message)" }
  }
}

extension ApplySetHistory.Outcome {
  var text: ByteString { self == .unknown ? "not waited for" : rawValue }
}
