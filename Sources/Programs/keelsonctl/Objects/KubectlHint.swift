/// Suggests alternatives for kubectl commands and flags that keelsonctl does not have.
enum KubectlHint {
  private static let change =
    "save the object with 'keelsonctl kube get KIND NAME -o yaml', change the file, and put it back with "
    + "'keelsonctl apply -f FILE'"

  private static let commands: [String: String] = [
    "annotate": change, "edit": change, "label": change, "patch": change, "scale": change,
    "apply": "use 'keelsonctl apply -f FILE'",
    "create": "use 'keelsonctl apply -f FILE', which creates what does not exist",
    "diff": "use 'keelsonctl diff -f FILE'",
    "replace": "use 'keelsonctl apply -f FILE'",
    "wait": "use 'keelsonctl kube get KIND NAME --watch'",
  ]

  /// Returns the hint for a normalized command line; nil if it uses no such command or flag.
  static func text(for arguments: [String]) -> String? {
    let words = arguments.prefix { $0 != "--" }.filter { !$0.hasPrefix("-") }
    if words.first == "kube", words.count > 1, let hint = commands[words[1]] {
      return "there is no command \"kube \(words[1])\": \(hint)"
    }
    let isKustomized = arguments.contains {
      $0 == "-k" || $0.hasPrefix("--kustomize") || $0.hasPrefix("-k=")
    }
    guard isKustomized, words.starts(with: ["kube", "delete"]) else { return nil }
    return "there is no flag -k: use 'kubectl kustomize FOLDER | keelsonctl kube delete -f -'"
  }
}
