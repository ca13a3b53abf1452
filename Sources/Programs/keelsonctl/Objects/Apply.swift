internal import APIMachinery
internal import ArgumentParser
internal import Documents
internal import Environment
internal import LinuxEnvironment
internal import Manifests
internal import Serialization

struct Apply: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    abstract: "Applies Kubernetes manifests directly to the store.",
    usage: "keelsonctl apply [options] -f <file|folder|->",
    discussion: """
      The objects are validated and defaulted with the same code as in the Kubernetes API, but no \
      API server is needed. Namespaces and CustomResourceDefinitions are written first, wherever \
      they are in the files. If some objects have errors, the others are written, and the exit \
      code is 1.

      An object that already exists is merged as by kubectl. Fields in the manifest get its \
      values. Fields that were in the manifest last time, and are not in it now, are removed. All \
      other fields stay.

      --diff shows what changes in each object; with --dry-run nothing is written. The values of \
      Secrets are hidden.

      --prune deletes objects that were applied before and are no longer in the files. It deletes \
      only objects with the labels of --selector. They must also be in a namespace that occurs in \
      the files, or have no namespace. After an error, or without any object, it deletes nothing.

      Example:
        keelsonctl apply -f shop.yaml
        keelsonctl apply -R -f manifests/ --namespace shop
        keelsonctl apply -f manifests/ --dry-run --diff
        keelsonctl apply -f manifests/ --prune -l app=shop
        kubectl create ns shop --dry-run=client -o yaml | keelsonctl apply -f -
      """)

  @Option(
    name: [.customShort("f"), .long], parsing: .unconditionalSingleValue,
    help: ArgumentHelp(
      "YAML or JSON: a file, a folder, or - for standard input; may be repeated.",
      valueName: "file"), completion: .file())
  var filename: [String] = []

  @Flag(name: [.customShort("R"), .long], help: "Also read subfolders.")
  var recursive = false

  @Option(
    name: [.customShort("n"), .long], parsing: .unconditional,
    help: ArgumentHelp(
      "The namespace for objects that name none. Objects of other namespaces are refused (default:"
        + " default).",
      valueName: "name"))
  var namespace: String?

  @Flag(help: "Only print what would happen.")
  var dryRun = false

  @Flag(help: "Show what changes in each object.")
  var diff = false

  @Flag(help: "Delete objects that are no longer in the files. Needs --selector.")
  var prune = false

  @Option(
    name: [.customShort("l"), .long], parsing: .unconditional,
    help: ArgumentHelp(
      "A label selector for the objects that --prune may delete.", valueName: "selector"))
  var selector: String?

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp(
      "What to do with unknown fields. strict: report an error. warn: leave them out with a"
        + " warning. ignore: leave them out.",
      valueName: "mode"))
  var validate = "strict"

  @Option(
    parsing: .unconditional,
    help: ArgumentHelp("How many objects to write at the same time.", valueName: "number"))
  var concurrency = "16"

  @Argument(help: .hidden)
  var words: [String] = []

  @OptionGroup var encryption: EncryptionOptions

  @OptionGroup(title: "Global options") var global: GlobalOptions

  func run() async throws {
    let options = try options()
    let names = filename.flatMap { $0.split(separator: ",").map(String.init) }
    guard !names.isEmpty else { throw Failure.badArguments("apply command needs a file: -f") }
    let session = try Session(global)
    let files = try ManifestFiles.find(names, isRecursive: recursive)
    var manifests = ManifestImport(
      into: KeelsonStore(session.client, try encryption.keys()), options: options,
      now: { WallClock.seconds },
      random: { SystemRandomNumberGenerator.number })
    let report = ApplyReport(suffix: dryRun ? " (dry run)" : "", files: files)
    do throws(StoreFailure) {
      let summary = try await manifests.run(files) { report.take($0) }
      report.finish()
      guard summary.objects > 0 else {
        throw StoreFailure("the files hold no objects", isFinal: true)
      }
      Output.write("\(summary.text)\(dryRun ? " (dry run)" : "")\n")
      if summary.failed > 0 { throw StoreFailure("", isFinal: true) }
    } catch {
      report.finish()
      throw Failure(.error, error.message)
    }
  }

  private func options() throws(Failure) -> ManifestImport<KeelsonStore>.Options {
    var options = ManifestImport<KeelsonStore>.Options()
    guard words.isEmpty else {
      throw .badArguments("apply command accepts no arguments: name files with -f")
    }
    if let namespace, let complaint = NamespaceName.errorMessage(namespace) {
      throw .badArguments("--namespace \(complaint)")
    }
    options.namespace = namespace
    options.isDryRun = dryRun
    options.showsDifferences = diff
    guard let mode = ValidationMode(rawValue: validate) else {
      throw .badArguments("--validate must be strict, warn or ignore")
    }
    options.validation = mode
    guard let number = Int(concurrency), (1...1024).contains(number) else {
      throw .badArguments("--concurrency must be a number from 1 to 1024")
    }
    options.concurrency = number
    guard prune == (selector?.isEmpty == false) else {
      throw .badArguments(
        prune
          ? "--prune needs --selector: without labels it would delete what others applied"
          : "--selector is for --prune")
    }
    if let selector {
      do throws(SelectionError) {
        options.prune = try LabelSelector(selector)
      } catch {
        throw .badArguments("--selector: \(error.message)")
      }
    }
    return options
  }
}

enum WallClock {
  static var seconds: Int64 { LinuxClock().wallTime().seconds }
}

extension SystemRandomNumberGenerator {
  static var number: UInt64 {
    var generator = SystemRandomNumberGenerator()
    return generator.next()
  }
}
