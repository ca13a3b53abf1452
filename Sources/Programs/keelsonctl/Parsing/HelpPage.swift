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
    let rest = String(page[..<start]) + page[end...]
    let reference = "  See 'keelsonctl options' for the flags that all commands have."
    return rest + (rest.hasSuffix("\n") ? "\n" : "\n\n")
      + (Plugin.flags == nil ? reference : KubectlFlags.help)
  }
}
