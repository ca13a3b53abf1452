/// What a run has found, as it is found, and how it is written down.
struct Report: Sendable {
  /// A part of the document: some words, and tables with them.
  struct Section: Sendable {
    var title: String
    var text: String
    var columns: [String] = []
    var rows: [[String]] = []
    var plots: [Plot] = []
    /// The group of rows that it belongs to.
    fileprivate(set) var workload = ""
    /// Whether it only says why there is nothing.
    fileprivate(set) var isMissing = false
  }

  /// Two figures that a bar compares.
  struct Finding: Sendable {
    var ours: Double
    var theirs: Double
    var unit: String

    /// One of them with its unit; "of 7" is said of a number of things.
    fileprivate func text(_ figure: Double) -> String {
      "\(unit.hasPrefix("of ") ? figure.rounded(to: 0) : figure.brief) \(unit)"
    }
  }

  private(set) var sections: [Section] = []
  private(set) var findings: [String: Finding] = [:]

  /// The group of rows that is being measured.
  var workload = ""

  /// Adds a part.
  mutating func add(_ section: Section) {
    sections.append(section)
    sections[sections.count - 1].workload = workload
  }

  /// Says why the present group of rows was not measured.
  mutating func addMissing(because reason: String) {
    add(
      Section(
        title: EarlierDocument.missing(workload),
        text: "This part of the run has failed: \(reason)."))
    sections[sections.count - 1].isMissing = true
  }

  /// Notes what a bar compares.
  mutating func note(_ bar: String, ours: Double, theirs: Double, unit: String) {
    findings[bar] = Finding(ours: ours, theirs: theirs, unit: unit)
  }

  /// The bars that were measured and not reached.
  var missed: [Bar] {
    Bar.all.filter { bar in
      findings[bar.id].map { !bar.isMet(ours: $0.ours, theirs: $0.theirs) } ?? false
    }
  }

  /// The table of the bars: with all of them, those that were not measured too.
  var bars: String { bars(keeping: []) }

  /// The same, where rows of an earlier table stay for what was not measured.
  private func bars(keeping old: [[String]]) -> String {
    let oldRows = Dictionary(
      zip(Self.names(of: old.map { $0.first ?? "" }), old), uniquingKeysWith: { first, _ in first })
    let rows = zip(Bar.all, Self.names(of: Bar.all.map(\.what))).map { bar, name -> [String] in
      guard let found = findings[bar.id] else {
        let figures = oldRows[name]?.dropFirst(2) ?? ["–", "–", "–", "not measured"]
        return [bar.what, bar.demand] + figures
      }
      let ratio =
        switch bar.limit {
        // What is next to nothing cannot be measured well enough for a ratio.
        case .ratioAtMost where found.ours * 1_000 < found.theirs || found.ours == 0: "–"
        case .ratioAtMost: "1/\((found.theirs / found.ours).rounded(to: 2))"
        case .ratioAtLeast: "\((found.ours / found.theirs).rounded(to: 2))×"
        case .atMost: "–"
        }
      return [
        bar.what, bar.demand, found.text(found.ours),
        found.theirs.isFinite ? found.text(found.theirs) : "–", ratio,
        bar.isMet(ours: found.ours, theirs: found.theirs) ? "met" : "**not met**",
      ]
    }
    return Self.table(
      ["what", "target", "keelson", "compared with", "ratio", ""], rows, textColumns: 2)
  }

  /// Names for the rows of the bars: many say "the same" of the one before.
  static func names(of texts: [String]) -> [String] {
    var first = ""
    return texts.map { text in
      if text.hasPrefix("the same") { return "\(first); \(text)" }
      first = text
      return text
    }
  }

  /// The document.
  /// - Parameters:
  ///   - preamble: what stands before the bars.
  ///   - plots: the folder in which the plots lie, as the document names it.
  func markdown(preamble: String, plots folder: String) -> String {
    "# Benchmarks\n\n\(preamble)\n\n## \(EarlierDocument.targets)\n\n\(bars)"
      + sections.map { "\n## \($0.title)" + Self.body($0, $0.text, folder) }.joined()
  }

  /// An earlier document with what was measured now in the place of the same parts.
  /// - Parameters:
  ///   - origin: says in each new part where it comes from.
  ///   - plots: the folder in which the plots lie, as the document names it.
  func markdown(replacingPartsOf text: String, origin: String, plots folder: String) -> String {
    var document = EarlierDocument(text)
    var place: Int?
    let bars = self.bars(keeping: document.bars)
    document.put(EarlierDocument.targets, "\n\n\(bars)", of: "", behind: &place)
    place = nil
    for section in sections where !section.isMissing {
      let body = Self.body(section, "\(origin)\n\n\(section.text)", folder)
      document.put(section.title, body, of: section.workload, behind: &place)
    }
    return document.markdown
  }

  /// What follows the title of a part.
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
