internal import ArgumentParser

/// The apply set on which a command acts: an argument, or `--applyset` as in `apply`.
struct ApplySetName: ParsableArguments {
  @Argument(help: ArgumentHelp("The set, as given to 'apply --applyset'.", valueName: "name"))
  var words: [String] = []

  @Option(parsing: .unconditional, help: .hidden)
  var applyset: String?

  /// - Parameter command: the command's name, for the error.
  func name(for command: String) throws(Failure) -> String {
    let names = words + (applyset.map { [$0] } ?? [])
    guard names.count == 1 else {
      throw .badArguments(
        "\(command) command needs the name of one set; 'keelsonctl kube applyset list -A' shows them"
      )
    }
    return names[0]
  }
}
