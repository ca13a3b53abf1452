internal import KeelsonAPIMachinery
internal import KeelsonArchive
internal import KeelsonDocuments
internal import KeelsonObjectPrinting
internal import KeelsonObjectSources
internal import KeelsonPrimitives
internal import KeelsonSerialization
internal import KeelsonStoredObjects

/// Prints an object's versions in order.
struct VersionPrinter {
  let style: KubeHistory.Style
  let keepsManagedFields: Bool
  let unseen: [UnseenPeriod]
  var count = 0
  var before: (text: String, revision: Revision)?
  var rows: [[String]] = []
  var items: [Value] = []

  mutating func print(_ version: ObjectVersion, isShown: Bool) {
    let object = version.object
    // Beside an author, a time from the object would pass for that of the change, even for a recovered object.
    let fallback =
      version.author == nil ? object?.stored.object?.changeTime(isFirst: version.number == 1) : nil
    let recorded = version.time.map(ChangeTime.text) ?? fallback
    let time = unseen.hideTime(of: version.revision) ? nil : recorded
    var text = ""
    if let object {
      text =
        object.stored.object.map(yaml) ?? "(\(object.stored.name), \(object.byteCount) bytes)\n"
    }
    defer { before = version.change == .deleted ? nil : (text, version.revision) }
    guard isShown else { return }
    count += 1
    switch style {
    case .table:
      rows.append([
        version.revision.description, version.number == 0 ? "-" : String(version.number),
        version.change.rawValue, String(time ?? "<unknown>"), String(object?.byteCount ?? 0),
        String(TerminalText.printable(version.author.cell(isMirrored: !unseen.isEmpty))),
      ])
    case .json:
      items.append(item(version, time))
    case .yaml:
      Output.write("\(count > 1 ? "---\n" : "")# \(title(version, time.map(String.init)))\n\(text)")
    case .diff:
      Output.write("\(count > 1 ? "\n" : "")\(title(version, time.map(String.init)))\n")
      if let before, version.change != .deleted {
        let difference = LineDiff.unified(
          ByteString(before.text), ByteString(text), oldName: "revision \(before.revision)",
          newName: "revision \(version.revision)")
        let painted = Palette.standardOutput.diff(difference)
        Output.write(styled: difference.isEmpty ? "(no difference that is shown)\n" : painted)
      }
    }
  }

  func finish() {
    if style == .json { return Output.write(Value.object(["items": .array(items)]).printedJSON) }
    guard style == .table, count > 0 else { return }
    var layout = TableText(["REVISION", "VERSION", "CHANGE", "TIME", "BYTES", "AUTHOR"])
    Output.write(layout.lines(rows.map { $0.map(ByteString.init) }, withTitles: true))
  }

  private func item(_ version: ObjectVersion, _ time: ByteString?) -> Value {
    let object = version.object?.stored.object
    return Value.object([
      "action": .string(ByteString(version.change.rawValue)),
      "revision": .integer(version.revision.rawValue),
    ])
    .with("version", version.number > 0 ? .integer(version.number) : nil)
    .with("time", time.map(Value.string))
    .with("author", version.author?.value)
    .with("object", keepsManagedFields ? object : object?.withoutManagedFields)
  }

  private func title(_ version: ObjectVersion, _ time: String?) -> String {
    "revision \(version.revision) \(version.change.rawValue)"
      + (version.number > 0 ? ", version \(version.number)" : "")
      + (time.map { ", \(TerminalText.printable($0))" } ?? "")
      + (version.author.map { ", by \(TerminalText.printable($0.description))" } ?? "")
  }

  /// Formats the object without its resourceVersion, which differs in every version.
  private func yaml(_ value: Value) -> String {
    let shown = keepsManagedFields ? value : value.withoutManagedFields
    return String(shown.withMetadata { $0["resourceVersion"] = nil }.yaml)
  }
}
