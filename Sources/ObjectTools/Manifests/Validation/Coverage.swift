internal import KeelsonDocuments
internal import KeelsonObjectPrinting
package import KeelsonPrimitives

/// How much of its input a validation has checked.
package struct Coverage {
  private struct Group {
    var omission: Omission
    var notices: [ManifestError]
  }

  /// The number of paths that the text lists for one cause. Kinds are always listed.
  private static let pathsMax = 5

  private var groups: [Group] = []
  private let variables: [ByteString]
  let checked: Int
  let unchecked: Int
  /// The number of HelmReleases and Applications whose charts were not rendered.
  let charts: Int

  package init(_ findings: ManifestValidation.Findings) {
    let messages = findings.skipped + findings.errors + findings.warnings + findings.charts
    let notices = Dictionary(grouping: messages, by: \.omission)
    for case (let omission?, let notices) in notices {
      groups.append(Group(omission: omission, notices: notices))
    }
    groups.sort { $0.omission.subject < $1.omission.subject }
    charts = findings.charts.count
    variables = findings.unknownVariables
    unchecked = groups.filter(\.omission.cause.isAboutObject).reduce(0) { $0 + $1.notices.count }
    // An object that lacks its schema may count as invalid, but nothing in it was checked.
    let unjudged = findings.errors.count { $0.omission != nil } + findings.renderFailures
    checked = findings.summary.applied + findings.summary.failed - unjudged
  }

  package var causes: Set<Omission.Cause> { Set(groups.map(\.omission.cause)) }

  private var byCause: [(cause: Omission.Cause, groups: [Group])] {
    Omission.Cause.allCases.map { cause in (cause, groups.filter { $0.omission.cause == cause }) }
      .filter { !$0.groups.isEmpty }
  }

  /// Nil if everything was checked, which the totals then say.
  var headline: ByteString? {
    if groups.isEmpty, variables.isEmpty { return nil }
    let objects = "Checked \(checked) of \(checked + unchecked) objects."
    if charts == 0 { return objects }
    return "\(objects) \(charts) Helm \(charts == 1 ? "chart was" : "charts were") not rendered."
  }

  package var lines: [ByteString] {
    guard let headline else { return [] }
    var lines = ["\(headline) Not checked:"]
    for (cause, groups) in byCause {
      lines.append("  \(cause.title) (\(cause.remedy)):")
      if cause.isAboutObject || cause == .unrenderedChart {
        lines += groups.map { "    \($0.notices.count) \($0.omission.subject)" }
        continue
      }
      lines += groups.prefix(Self.pathsMax).map { "    - \($0.omission.subject)" }
      if groups.count > Self.pathsMax {
        lines.append("    and \(groups.count - Self.pathsMax) more, which -o json lists")
      }
    }
    if !variables.isEmpty {
      lines.append("  Fields with unknown variables (\(Omission.Cause.unknownValue.remedy)):")
      lines.append("    " + variables.joined(separator: ", "))
    }
    return lines.map { TerminalText.printable($0) }
  }

  /// Most repositories have charts, so these get no warning at a file.
  private static let chartCauses: [Omission.Cause] = [.chart, .unrenderedChart]

  /// One warning for each gap, at its first place. Fields and constraints have their own.
  var warnings: [ManifestError] {
    let gaps = byCause.filter {
      $0.cause.leavesGap
        && !(Self.chartCauses + [.unlistedField, .unusableConstraint]).contains($0.cause)
    }
    return gaps.flatMap(\.groups).map { group in
      let cause = group.omission.cause
      var warning = group.notices[0]
      warning.message =
        "\(cause.title) were skipped (\(cause.remedy)): "
        + "\(group.notices.count) \(group.omission.subject)"
      return warning
    }
  }

  /// What was left out without a warning, except for the files of other tools.
  var notes: [ByteString] {
    let notes: [ByteString] = groups.compactMap { group in
      let cause = group.omission.cause
      if cause.leavesGap && !Self.chartCauses.contains(cause) || cause == .otherTool { return nil }
      let count = cause == .unrenderedChart ? "\(group.notices.count) " : ""
      return "\(cause.title): \(count)\(group.omission.subject)"
    }
    return notes + variables.map { "the value of \($0)" }
  }

  var value: Value {
    .array(
      byCause.flatMap(\.groups).map { group in
        .object([
          "cause": .string(group.omission.cause.rawValue),
          "count": .integer(Int64(group.notices.count)),
          "remedy": .string(group.omission.cause.remedy),
          "subject": .string(group.omission.subject),
        ])
      })
  }
}
