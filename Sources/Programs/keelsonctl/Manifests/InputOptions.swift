internal import ArgumentParser
internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonManifests
internal import KeelsonPrimitives

/// The flags with which `validate`, `diff` and `apply` read manifests.
struct InputOptions: ParsableArguments {
  @Option(
    name: [.customShort("f"), .long], valueName: "file",
    help: "YAML or JSON: a file, a folder, or - for standard input; may be repeated.",
    completion: .file())
  var filename: [String] = []

  @Option(
    name: [.customShort("k"), .long], valueName: "folder",
    help: "A folder to render with kustomize, or else kubectl.", completion: .directory)
  var kustomize: [String] = []

  @Flag(name: [.customShort("R"), .long], help: "Also read subfolders.")
  var recursive = false

  @Option(valueName: "glob", help: "Skip the files and folders that match; may be repeated.")
  var exclude: [String] = []

  @Option(
    name: [.customShort("n"), .long], valueName: "name",
    help:
      "The namespace for objects that name none. Objects of other namespaces are refused (default:"
      + " default).")
  var namespace: String?

  @Flag(help: "Accept objects that name another namespace than --namespace, as some charts do.")
  var allowOtherNamespaces = false

  @Option(
    name: .customLong("validate"), valueName: "mode",
    help: "What to do with unknown fields. strict: report an error. warn: leave them out with a"
      + " warning. ignore: leave them out.")
  var mode = "strict"

  @Argument(
    help: ArgumentHelp("Further files or folders, as with -f.", valueName: "file"),
    completion: .file())
  var paths: [String] = []

  /// Returns these flags as parameters of an `AtomicRequest`.
  func query() throws(Failure) -> [String: String] {
    if let namespace, let complaint = NamespaceName.errorMessage(ByteString(namespace)) {
      throw .badArguments("--namespace \(complaint)")
    }
    guard ValidationMode(rawValue: ByteString(mode)) != nil else {
      throw .badArguments("--validate must be strict, warn or ignore")
    }
    let parameter: String = allowOtherNamespaces ? "defaultNamespace" : "namespace"
    return [parameter: namespace, "fieldValidation": mode].compactMapValues(\.self)
  }

  /// Returns the values of `-f`, followed by the arguments.
  func names(for command: String) throws(Failure) -> [String] {
    let names = filename.flatMap { $0.split(separator: ",").map(String.init) } + paths
    guard !(names + kustomize).isEmpty else {
      throw .badArguments("\(command) command needs a file: -f")
    }
    return names
  }

  /// Returns the manifests to apply. It fails if a subfolder is neither read nor excluded.
  func files(for command: String) throws(Failure) -> [any ManifestFile] {
    let names = try names(for: command)
    let files = try ManifestFiles.find(names, isRecursive: recursive, excluding: exclude)
    let skipped = SkippedSubfolders(
      of: names, isRecursive: recursive, excluding: exclude, besides: files,
      kustomizations: kustomize)
    if let skipped { throw skipped.refusal }
    return try files + kustomize.map(ManifestFiles.rendered)
  }
}
