internal import ArgumentParser
internal import KeelsonCredentials

struct KubeRotateTokenKey: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "rotate-token-key",
    abstract: "Rotates the signing key for service account tokens.",
    usage: "keelsonctl kube rotate-token-key [options]",
    discussion: """
      All members use the new key at once. Tokens that were signed with older keys stay valid \
      until they expire, or until their key is deleted. --keep sets how many older keys to keep. \
      Keys that members read from files stay valid, and the exit code is 1 if that defeats the rotation.
      """,
    examples: [
      "keelsonctl kube rotate-token-key",
      "keelsonctl kube rotate-token-key --keep 0    # revokes all older tokens",
    ])

  @Option(valueName: "count", help: "How many older keys to keep (default: all).")
  var keep: Int?

  @Argument(help: .hidden)
  var words: [String] = []

  @OptionGroup var encryption: EncryptionOptions

  @OptionGroup(title: "Global options") var global: ConnectionOptions

  func run() async throws {
    try words.require(count: 0, or: "kube rotate-token-key command takes no arguments")
    if let keep, keep < 0 { throw Failure.badArguments("--keep is \(keep); a count is expected") }
    let session = try await Session.ofObjects(global)
    let store = try encryption.store(session.client)
    let members = MemberPoll(session.client, session.settings)
    Output.write(try await TokenKeyRotation(keeping: keep).run(in: store, members))
  }
}
