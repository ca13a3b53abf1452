internal import ArgumentParser

extension CommandConfiguration {
  /// Describes a command whose help ends with example command lines.
  /// - Parameter etcdAPINote: a paragraph that the plugin leaves out, as it never uses that API.
  init(
    commandName: String, abstract: String, usage: String? = nil, discussion: String = "",
    etcdAPINote: String = "", examples: [String], version: String = "",
    subcommands: [any ParsableCommand.Type] = [],
    groupedSubcommands: [CommandGroup] = []
  ) {
    let section = (["Example:"] + examples).joined(separator: "\n  ")
    let paragraphs = [discussion, Invocation.isPlugin ? "" : etcdAPINote, section]
    self.init(
      commandName: commandName, abstract: abstract, usage: usage,
      discussion: paragraphs.filter { !$0.isEmpty }.joined(separator: "\n\n"),
      version: version, subcommands: subcommands, groupedSubcommands: groupedSubcommands)
  }
}
