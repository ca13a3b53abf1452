internal import APIMachinery
internal import AccessReview
internal import ArgumentParser
internal import Documents
internal import ObjectPrinting
internal import Primitives

/// The flags that all commands of the access review have.
struct ReviewOptions: ParsableArguments {
  @Option(
    name: [.customShort("o"), .long], parsing: .unconditional,
    help: ArgumentHelp("json, instead of text.", valueName: "format"), completion: .list(["json"]))
  var output: String?

  @OptionGroup var source: SourceOptions
  @OptionGroup var manifests: ManifestOptions

  /// - Parameter namespace: that of the manifests that name none.
  func target(_ global: ConnectionOptions, namespace: String? = nil) async throws -> ReviewTarget {
    if let output, output != "json" {
      throw Failure(.badFeature, "unsupported output format \"\(output)\": there is only json")
    }
    if let complaint = namespace.map(ByteString.init).flatMap(NamespaceName.errorMessage) {
      throw Failure.badArguments("--namespace \(complaint)")
    }
    return try await ReviewTarget(source.open(global, or: manifests, in: namespace))
  }

  func print(_ report: ReviewReport) {
    if output != nil { return Output.write(report.value.indentedJSON + [UInt8(ascii: "\n")]) }
    Output.write(report.text)
    let remarks = report.notes.map { "Note: \($0)" } + report.unseen.map { "Not seen: \($0)" }
    Output.writeError(remarks.map { TerminalText.printable($0) + "\n" }.joined())
  }
}
