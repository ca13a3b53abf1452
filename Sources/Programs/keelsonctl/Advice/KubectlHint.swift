internal import KeelsonAPIMachinery
internal import KeelsonPrimitives

/// Suggests alternatives for kubectl commands and flags that keelsonctl does not have.
enum KubectlHint {
  private static let change =
    "save the object with 'keelsonctl kube get KIND NAME -o yaml', change the file, and put it back with "
    + "'keelsonctl kube apply -f FILE'"

  private static let commands: [String: String] = [
    "annotate": change, "edit": change, "label": change, "patch": change, "scale": change,
    "create": "use 'keelsonctl kube apply -f FILE', which creates what does not exist",
    "replace": "use 'keelsonctl kube apply -f FILE'",
    "wait": "use 'keelsonctl kube get KIND NAME --watch'",
  ]

  /// Returns the hint for a `get` that has found no key, if its arguments look like kubectl's.
  static func text(forMissingKey words: [String]) -> String? {
    guard let kind = words.first?.prefix(while: { $0 != "/" }), kind.count > 2,
      let type = ResourceTable.kubernetes.type(named: ByteString(String(kind))),
      [type.plural, type.singular].contains(ByteString(String(kind)))
    else { return nil }
    return forObjects(words)
  }

  private static func forObjects(_ words: [String]) -> String {
    let line = ShellWord.line(words)
    return
      "'get' reads keys; for objects, use 'kubectl get \(line)' or 'keelsonctl kube get \(line)'"
  }

  /// Returns nil if a command line of keelsonctl uses no such command or flag.
  static func text(for arguments: ArgumentList) -> String? {
    let names = arguments.path.names
    if names == ["kube"], let word = arguments.words.first, let hint = commands[word] {
      return "there is no command \"kube \(word)\": \(hint)"
    }

    let hasKubectlFlag = arguments.flags.contains(where: isKubectls)
    if names == ["get"], hasKubectlFlag { return forObjects(objectWords(in: arguments)) }
    if names.first == "user", hasKubectlFlag {
      return
        "'user' manages the users of the etcd API; for the Kubernetes API, use 'keelsonctl kube user'"
    }

    let isKustomized = arguments.flags.contains { ["-k", "--kustomize"].contains($0.spelling) }
    guard isKustomized, names == ["kube", "delete"] else { return nil }
    return "there is no flag -k: use 'kubectl kustomize FOLDER | keelsonctl kube delete -f -'"
  }

  private static func isKubectls(_ flag: GivenFlag) -> Bool {
    switch flag.spelling {
    case "-n", "--namespace", "-A", "--all-namespaces", "-l", "--selector": true
    // Both kinds of `get` have --output, but with other formats.
    case "-o", "--output": flag.value.map { OutputFormat(rawValue: $0) == nil } ?? false
    default: false
    }
  }

  /// Only `kube get` knows which of kubectl's flags take a value.
  private static func objectWords(in arguments: ArgumentList) -> [String] {
    let line = arguments.elements.flatMap(\.words)
    return ArgumentList(["kube"] + line).words
  }
}
