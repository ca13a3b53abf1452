internal import APIMachinery
internal import AccessReview
internal import ArgumentParser
internal import Documents
internal import ObjectPrinting
internal import Primitives

/// The flags that all commands of the access review have.
struct ReviewOptions: ParsableArguments {
  @Option(
    parsing: .unconditional,
    help: ArgumentHelp(
      "Review the state at this time, or so long ago, such as 10m.", valueName: "time"))
  var at: String?

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp("Review a snapshot instead of a server.", valueName: "file"),
    completion: .file())
  var snapshot: String?

  @Option(
    name: [.customShort("f"), .long], parsing: .unconditionalSingleValue,
    help: ArgumentHelp(
      "Review a new cluster with these manifests; may be repeated.", valueName: "file"),
    completion: .file())
  var filename: [String] = []

  @Flag(name: [.customShort("R"), .long], help: "Also read subfolders.")
  var recursive = false

  @Option(
    name: [.customShort("o"), .long], parsing: .unconditional,
    help: ArgumentHelp("json, instead of text.", valueName: "format"), completion: .list(["json"]))
  var output: String?

  @OptionGroup var kube: KubeconfigOptions
  @OptionGroup var encryption: EncryptionOptions

  /// - Parameter namespace: that of the manifests that name none.
  func target(_ global: ConnectionOptions, namespace: String? = nil) async throws -> ReviewTarget {
    if let output, output != "json" {
      throw Failure(.badFeature, "unsupported output format \"\(output)\": there is only json")
    }
    if let complaint = namespace.map(ByteString.init).flatMap(NamespaceName.errorMessage) {
      throw Failure.badArguments("--namespace \(complaint)")
    }
    guard [snapshot, filename.first, kube.kubeconfig ?? at].count(where: { $0 != nil }) < 2 else {
      throw Failure.badArguments(
        "--snapshot and -f cannot be combined with each other, --kubeconfig or --at")
    }

    let time = try at.map { try PastTime($0) }
    if let client = try kube.client() { return ReviewTarget(client, at: time) }
    if let snapshot { return try ReviewTarget(snapshot: snapshot, encryption.keys()) }
    if filename.isEmpty {
      return try await ReviewTarget(encryption.store(Session(global).client), at: time)
    }
    return try await ReviewTarget(
      ManifestFiles.find(filename, isRecursive: recursive), namespace: namespace)
  }

  func print(_ report: ReviewReport) {
    if output != nil { return Output.write(report.value.indentedJSON + [UInt8(ascii: "\n")]) }
    Output.write(report.text)
    let remarks = report.notes.map { "Note: \($0)" } + report.unseen.map { "Not seen: \($0)" }
    Output.writeError(remarks.map { TerminalText.printable($0) + "\n" }.joined())
  }
}
