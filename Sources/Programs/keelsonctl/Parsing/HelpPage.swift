/// Removes the global flags from a command's help, where they would bury the command's own flags.
enum HelpPage {
  private static let heading = "GLOBAL OPTIONS:\n"

  /// Replaces the section of global flags with a reference to `keelsonctl options`.
  /// - Parameter page: the help that the parser generated.
  static func text(_ page: String) -> String {
    guard !page.contains("\nUSAGE: keelsonctl options\n"),
      let start = page.firstRange(of: heading)?.lowerBound
    else { return page }
    let end = page[start...].firstRange(of: "\n\n")?.upperBound ?? page.endIndex
    let own = String(page[..<start]) + page[end...]
    let rest = Plugin.flags == nil ? own : withoutEtcdAPI(own)
    let reference = "  See 'keelsonctl options' for the flags that all commands have."
    return rest + (rest.hasSuffix("\n") ? "\n" : "\n\n")
      + (Plugin.flags == nil ? reference : KubectlFlags.help)
  }

  /// Removes the paragraphs and flags that concern only the etcd API, which the plugin never uses.
  private static func withoutEtcdAPI(_ page: String) -> String {
    // The page ends with kubectl's flags, which include the first two.
    var hidden: [String] = [
      "--kubeconfig", "--context", "--concurrency", "-w, --watch", "--watch-only",
      "--output-watch-events", "--kube-ca-",
    ]
    if !page.contains("\n  --snapshot ") {
      hidden += ["--etcd-prefix", "--encryption-provider-config", "--allow-unencrypted"]
    }
    let paragraphs = page.split(separator: "\n\n", omittingEmptySubsequences: false)
      .filter { !$0.hasPrefix("With the etcd API,") }

    var lines: [Substring] = []
    var isHidden = false
    for line in paragraphs.joined(separator: "\n\n").split(
      separator: "\n", omittingEmptySubsequences: false)
    {
      // The description of a flag continues on lines with a deeper indentation.
      if !line.hasPrefix("   ") {
        isHidden = hidden.contains { line.hasPrefix("  " + $0) }
      }
      if !isHidden {
        lines.append(line)
      }
    }
    return lines.joined(separator: "\n")
  }
}
