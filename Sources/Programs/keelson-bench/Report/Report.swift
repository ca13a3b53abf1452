/// Collects the results of a run, and renders them as Markdown.
struct Report: Sendable {
  /// A section of the document: prose, with an optional table and plots.
  struct Section: Sendable {
    var title: String
    var text: String
    var columns: [String] = []
    var rows: [[String]] = []
    var plots: [Plot] = []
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
        title: EarlierDocument.missing(workload),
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
    return Self.table(
      ["what", "target", "keelson", "compared with", "ratio", ""], rows, textColumns: 2)
  }

  /// Returns the summary, with the rows of an earlier document for the figures that were not measured.
  func summary(keeping text: String = "") -> Section {
    Summary(findings, keeping: EarlierDocument(text).rows(of: Summary.title)).section
  }

  /// Renders the document.
  /// - Parameter method: the text between the summary and the details.
  /// - Parameter folder: the plot directory, relative to the document.
  func markdown(method: String, plots folder: String) -> String {
    let all = [summary(), Section(title: "Method", text: method)] + sections
    return "# Benchmarks\n"
      + all.map { "\n## \($0.title)" + Self.body($0, $0.text, folder) }.joined()
  }

  /// Renders an earlier document with the newly measured sections replaced.
  /// - Parameter origin: a note about this run, added to each new section.
  /// - Parameter folder: the plot directory, relative to the document.
  func markdown(replacingPartsOf text: String, origin: String, plots folder: String) -> String {
    var document = EarlierDocument(text)
    var place: Int?
    let summary = summary(keeping: text)
    document.put(summary.title, Self.body(summary, summary.text, folder), of: "", behind: &place)
    place = nil
    for section in sections where !section.isMissing {
      let body = Self.body(section, "\(origin)\n\n\(section.text)", folder)
      document.put(section.title, body, of: section.workload, behind: &place)
    }
    return document.markdown
  }

  /// Renders a section without its title.
  private static func body(_ section: Section, _ words: String, _ folder: String) -> String {
    var text = "\n\n\(words)\n"
    if !section.columns.isEmpty {
      text += "\n" + table(section.columns, section.rows, textColumns: 1)
    }
    for plot in section.plots { text += "\n![\(plot.title)](\(folder)/\(plot.name).svg)\n" }
    return text
  }

  private static func table(_ columns: [String], _ rows: [[String]], textColumns: Int) -> String {
    let rule = columns.indices.map { $0 < textColumns ? "---" : "---:" }
    return ([columns, rule] + rows).map { "| " + $0.joined(separator: " | ") + " |" }
      .joined(separator: "\n") + "\n"
  }
}
