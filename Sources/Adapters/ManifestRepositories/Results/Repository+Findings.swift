internal import KeelsonDocuments
internal import KeelsonManifests
internal import KeelsonPrimitives

extension Repository {
  typealias Findings = ManifestValidation.Findings

  /// Adds what was skipped or could not be rendered, and points messages to the source files.
  func complete(_ findings: inout Findings) {
    countRejections(in: &findings)
    withdrawUncertainVerdicts(from: &findings)

    findings.errors = findings.errors.map(traced) + errors + rejections.map(\.error)
    findings.charts = clusters.flatMap(charts).map { chart in
      var notice = ManifestError(about: chart.title, message: "its chart was not rendered")
      notice.omission = Omission(.unrenderedChart, chart.kind)
      return notice
    }
    findings.warnings = findings.warnings.map(traced) + warnings + unread + unappliedPodSecurity()

    // The remedies of the summary would only hide what has been reported as an error.
    let rejected = Set(rejections.map(\.error.file))
    let skipped = skipped.filter { $0.omission?.cause != .otherTool || !rejected.contains($0.file) }
    findings.skipped = findings.skipped.map(traced) + skipped
    for (index, valid) in findings.valid.enumerated() {
      guard let object = rendered[valid.file] else { continue }
      findings.valid[index].file = sources.names[object.origin]
      findings.valid[index].title = revealed(valid.title)
    }
    findings.summary.skipped += skipped.count
    findings.summary.failed += errors.count
    findings.renderFailures += errors.count
    findings.unknownVariables = unknownVariables.subtracting(trail.undefinedVariables).sorted()
  }

  /// An object that Flux or Argo CD would refuse does not count as valid.
  private func countRejections(in findings: inout Findings) {
    if rejections.isEmpty { return }
    let rejected = Set(rejections.compactMap(\.object?.identity))
    func rejectedObject(_ file: ByteString) -> [ByteString]? {
      (rendered[file]?.identity).flatMap { rejected.contains($0) ? $0 : nil }
    }

    let valid = findings.valid.compactMap { rejectedObject($0.file) }
    findings.valid.removeAll { rejectedObject($0.file) != nil }
    findings.summary.created -= valid.count

    let counted = Set(
      valid + findings.errors.filter { $0.omission == nil }.compactMap { rejectedObject($0.file) })
    let others = rejections.count { $0.object.map { !counted.contains($0.identity) } ?? true }
    findings.summary.failed += valid.count + others
    findings.renderFailures += others
  }

  /// An object is never valid if something that bears on it was not evaluated. If that could also
  /// change the object, its errors are not certain either.
  private func withdrawUncertainVerdicts(from findings: inout Findings) {
    let unjudged = Set(unjudged.map(\.identity))
    func isUncertain(_ file: ByteString) -> Bool {
      rendered[file].map { $0.gap != nil || unjudged.contains($0.identity) } ?? false
    }
    var files = findings.valid.map(\.file).filter(isUncertain)
    findings.valid.removeAll { isUncertain($0.file) }
    findings.summary.created -= files.count

    var invalid: Set<ByteString> = []
    for var error in exchange(&findings.errors, with: []) {
      guard error.omission == nil, let gap = rendered[error.file]?.gap else {
        findings.errors.append(error)
        continue
      }
      error.message += gap.doubt
      findings.warnings.append(error)
      if invalid.insert(error.file).inserted { files.append(error.file) }
    }
    findings.summary.failed -= invalid.count

    for file in files {
      let object = rendered[file]?.value ?? .null
      let kind: ByteString = "\(object.string("apiVersion"))/\(object.string("kind"))"
      // Accepting that a part is left out does not accept that the repository's own objects are.
      let isUnpatched = rendered[file]?.gap.map { ![.unmodelled, .switchedOff].contains($0.cause) }
      let cause: Omission.Cause = isUnpatched == true ? .unpatched : .uncertain
      var notice = ManifestError(
        file: file, position: .start, message: "skipped: \(cause.title): \(kind)"
      )
      notice.omission = Omission(cause, kind)
      findings.skipped.append(notice)
    }
    findings.summary.skipped += files.count
  }
}

extension RenderedObject {
  /// What stays the same from a build to its cluster.
  fileprivate var identity: [ByteString] {
    [ByteString(origin), value.string("kind"), value.string("metadata", "name")]
  }
}
