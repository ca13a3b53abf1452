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

  /// Returns the hint for a normalized command line; nil if it uses no such command or flag.
  static func text(for arguments: [String]) -> String? {
    let words = arguments.prefix { $0 != "--" }.filter { !$0.hasPrefix("-") }
    if words.first == "kube", words.count > 1, let hint = commands[words[1]] {
      return "there is no command \"kube \(words[1])\": \(hint)"
    }
    let hasKubectlFlag = arguments.prefix { $0 != "--" }.contains {
      let flag = $0.prefix { $0 != "=" }
      // Both kinds of `get` have --output, but with other formats.
      let format = OutputFormat(rawValue: String($0.dropFirst(flag.count + 1)))
      return ["--namespace", "--all-namespaces", "--selector"].contains(flag)
        || (flag == "--output" && format == nil)
    }
    if words.first == "get", hasKubectlFlag { return forObjects(Array(words.dropFirst())) }
    if words.first == "user", hasKubectlFlag {
      return
        "'user' manages the users of the etcd API; for the Kubernetes API, use 'keelsonctl kube user'"
    }
    if words.first == "open" { return "the server opens backups: run 'keelson open'" }
    let isKustomized = arguments.contains {
      $0 == "-k" || $0.hasPrefix("--kustomize") || $0.hasPrefix("-k=")
    }
    guard isKustomized, words.starts(with: ["kube", "delete"]) else { return nil }
    return "there is no flag -k: use 'kubectl kustomize FOLDER | keelsonctl kube delete -f -'"
  }
}
