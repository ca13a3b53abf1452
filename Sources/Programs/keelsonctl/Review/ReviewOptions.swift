internal import ArgumentParser
internal import KeelsonAPIMachinery
internal import KeelsonAccessReview
internal import KeelsonDocuments
internal import KeelsonObjectPrinting
internal import KeelsonObjectQueries
internal import KeelsonPrimitives

/// The flags that all commands of the access review have.
struct ReviewOptions: ParsableArguments {
  @Option(
    name: [.customShort("o"), .long], valueName: "format",
    help: "json, or sarif for check-access, instead of text.", completion: .list(["json"]))
  var output: String?

  @OptionGroup var source: SourceOptions
  @OptionGroup var manifests: ManifestOptions

  func checkFlags(namespace: String?, formats: [String]) throws {
    if let output, !formats.contains(output) {
      let known = formats.joined(separator: " or ")
      throw Failure(.badFeature, "unsupported output format \"\(output)\": there is only \(known)")
    }
    if let complaint = namespace.map(ByteString.init).flatMap(NamespaceName.errorMessage) {
      throw Failure.badArguments("--namespace \(complaint)")
    }
    try source.checkChoice(manifests)
  }

  /// - Parameter namespace: that of the manifests that name none.
  func target(_ global: ConnectionOptions, namespace: String? = nil, formats: [String] = ["json"])
    async throws -> ReviewTarget
  {
    try checkFlags(namespace: namespace, formats: formats)
    return try await ReviewTarget(source.open(global, or: manifests, in: namespace))
  }

  func print(_ report: ReviewReport) {
    if output != nil { return Output.write(report.value.indentedJSON + [UInt8(ascii: "\n")]) }
    Output.write(report.text)
    let remarks = report.notes.map { "Note: \($0)" } + report.unseen.map { "Not seen: \($0)" }
    Output.writeError(remarks.map { TerminalText.printable($0) + "\n" }.joined())
  }
}
