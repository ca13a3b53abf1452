internal import ArgumentParser
internal import KeelsonAPIMachinery
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The flags with which `diff` and `apply` select an apply set, and prune what has left the files.
struct PruneOptions: ParsableArguments {
  @Option(
    valueName: "name",
    help:
      "Record the objects as a set with versions: NAME for a Secret, or configmap/NAME. It implies"
      + " --atomic.")
  var applyset: String?

  @Flag(help: "Delete objects that are no longer in the files. Needs --applyset or --selector.")
  var prune = false

  @Option(
    name: [.customShort("l"), .long], valueName: "selector",
    help: "A label selector for the objects that --prune may delete.")
  var selector: String?

  @Flag(help: "Also prune Namespaces and CRDs that hold other objects, with those objects.")
  var pruneContents = false

  @Flag(help: "Remove the fields that kubectl and similar tools have added to the set's objects.")
  var removeDrift = false

  @Flag(help: "Move objects from other apply sets to this one.")
  var takeOwnership = false

  /// Returns these flags as parameters of an `AtomicRequest`.
  func query() throws(Failure) -> [String: String] {
    if prune, selector == nil, applyset == nil {
      throw .badArguments(
        "--prune needs --selector or --applyset: otherwise it would delete what others applied")
    }
    if !prune, selector != nil { throw .badArguments("--selector is for --prune") }
    if !prune, pruneContents { throw .badArguments("--prune-contents is for --prune") }
    if applyset == nil, removeDrift || takeOwnership {
      throw .badArguments("--remove-drift and --take-ownership need --applyset")
    }
    if let selector {
      if applyset != nil { throw .badArguments("--applyset takes the place of --selector") }
      do throws(SelectionError) { _ = try LabelSelector(ByteString(selector)) } catch {
        throw Failure(.badArguments, "--selector: \(error.message)", advice: .labelSelector)
      }
    }
    return [
      "applySet": applyset, "labelSelector": selector, "prune": "\(prune)",
      "pruneContents": "\(pruneContents)",
      "removeDrift": "\(removeDrift)", "takeOwnership": "\(takeOwnership)",
    ].compactMapValues(\.self)
  }
}
