/// Collects the results of a run.
struct Report: Sendable {
  /// A section of the document: prose, with an optional table and plots.
  struct Section: Sendable {
    var title: String
    var text: String
    var columns: [String] = []
    var rows: [[String]] = []
    var plots: [Plot] = []
    /// Whether `--only` has left out rows, so that it must not replace an earlier table.
    var isPartial = false
    /// The workload that the section belongs to.
    fileprivate(set) var workload = ""
    /// Whether the section is a placeholder for a failed workload.
    fileprivate(set) var isMissing = false
  }

  /// Keelson's and the baseline's result for one target.
  struct Finding: Sendable {
    var ours: Double
    var theirs: Double
    var unit: String

    /// Formats a result with its unit. A unit such as "of 7" marks a count, which has no decimals.
    func text(_ figure: Double) -> String {
      "\(unit.hasPrefix("of ") ? figure.rounded(to: 0) : figure.brief) \(unit)"
    }
  }

  private(set) var sections: [Section] = []
  private(set) var findings: [String: Finding] = [:]

  /// The workload that is being measured.
  var workload = ""

  mutating func add(_ section: Section) {
    sections.append(section)
    sections[sections.count - 1].workload = workload
  }

  /// Adds a placeholder that explains why the current workload was not measured.
  mutating func addMissing(because reason: String) {
    add(
      Section(
        title: Results.missing(workload),
        text: "This part of the run has failed: \(reason)."))
    sections[sections.count - 1].isMissing = true
  }

  mutating func note(_ bar: String, ours: Double, theirs: Double, unit: String) {
    findings[bar] = Finding(ours: ours, theirs: theirs, unit: unit)
  }

  /// The table of the measured targets. It is for developers, and not part of the document.
  var bars: String {
    let rows = PerformanceTarget.all.compactMap { bar -> [String]? in
      guard let found = findings[bar.id] else { return nil }
      let ratio =
        switch bar.limit {
        // A result near zero is too imprecise for a ratio.
        case .ratioAtMost where found.ours * 1_000 < found.theirs || found.ours == 0: "–"
        case .ratioAtMost: "1/\((found.theirs / found.ours).rounded(to: 2))"
        case .ratioAtLeast: "\((found.ours / found.theirs).rounded(to: 2))×"
        case .atMost: "–"
        }
      return [
        bar.what, bar.demand, found.text(found.ours),
        found.theirs.isFinite ? found.text(found.theirs) : "–", ratio,
        bar.isMet(ours: found.ours, theirs: found.theirs) ? "met" : "not met",
      ]
    }
    return Page.table(
      ["what", "target", "keelson", "compared with", "ratio", ""], rows, textColumns: 2)
  }
}
