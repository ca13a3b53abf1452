internal import ArgumentParser

extension CommandConfiguration {
  /// Describes a command whose help ends with example command lines.
  init(
    commandName: String, abstract: String, usage: String? = nil, discussion: String = "",
    examples: [String], version: String = "", subcommands: [any ParsableCommand.Type] = [],
    groupedSubcommands: [CommandGroup] = [],
    aliases: [String] = []
  ) {
    let section = (["Example:"] + examples).joined(separator: "\n  ")
    self.init(
      commandName: commandName, abstract: abstract, usage: usage,
      discussion: discussion.isEmpty ? section : discussion + "\n\n" + section,
      version: version, subcommands: subcommands, groupedSubcommands: groupedSubcommands,
      aliases: aliases)
  }
}
