internal import ArgumentParser
internal import KeelsonDocuments
internal import KeelsonMVCC
internal import KeelsonObjectPrinting
internal import KeelsonPrimitives

/// Prints the JSON of a `UsageReport`.
struct UsageFormat: ParsableArguments {
  @Option(
    name: [.customShort("o"), .long], valueName: "format", help: "json, instead of text.",
    completion: .list(["json"]))
  var output: String?

  func check() throws(Failure) {
    if let output, output != "json" {
      throw Failure(.badFeature, "unsupported output format \"\(output)\": there is only json")
    }
  }

  func print(_ report: Value) {
    if output != nil { return Output.write(report.indentedJSON + [UInt8(ascii: "\n")]) }
    let groups = report.list("groups")
    if groups.isEmpty { return Output.writeError("No groups found\n") }

    var table = TableText([
      "RESOURCE OR PREFIX", "NAMESPACE", "SIZE", "OBJECTS", "BUDGET", "GROWTH", "HISTORY",
    ])
    let rows = groups.map { Self.cells(of: $0).map(TerminalText.printable) }
    Output.write(table.lines(rows, withTitles: true))
    Output.writeError(Self.notes(on: report).map { TerminalText.printable($0) + "\n" }.joined())
  }

  private static func size(_ value: Value?) -> ByteString {
    value?.integerValue.map { ByteString(StorageUsage.text(bytes: $0)) } ?? "-"
  }

  private static func cells(of group: Value) -> [ByteString] {
    let prefix = group["prefix"]?.string.map { $0.isEmpty ? "(no prefix)" : $0 }
    let growth = group["growthBytes"]
    return [
      group["resource"]?.string ?? prefix ?? "(all)",
      group["namespace"]?.string ?? "(all)",
      size(group["bytes"]), "\(group["keys"]?.integerValue ?? 0)", size(group["budgetBytes"]),
      (growth?.integerValue ?? 0 > 0 ? "+" : "") + size(growth), size(group["historyBytes"]),
    ]
  }

  private static func notes(on report: Value) -> [ByteString] {
    let groups = report.list("groups")
    var notes: [ByteString] = []
    if let count = report["groupCount"]?.integerValue, count > groups.count {
      notes.append("These are \(groups.count) of \(count) groups; --limit shows more.")
    }
    if let seconds = report["growthSeconds"]?.integerValue {
      notes.append("Growth is that of the last \(GoSyntax.text(.seconds(seconds))).")
    }
    if let quota = report["quotaBytes"], quota.integerValue != .max {
      notes.append("The store uses \(size(report["usedBytes"])) of its quota of \(size(quota)).")
    }
    for group in groups where group["dominant"] == true {
      notes.append("Warning: \(group.string("name")) takes a large part of the quota.")
    }
    if let name = report["mostHistory"]?.string {
      notes.append("Warning: \(name) writes a large part of the history; see --by history.")
    }
    return notes
  }
}
