internal import ArgumentParser
internal import KeelsonClient
internal import KeelsonCredentials
internal import KeelsonHTTPTransport
internal import KeelsonPrimitives
internal import KeelsonSourceClients

struct KubeRotateCA: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "rotate-ca",
    abstract: "Replaces the CA of the Kubernetes API, without a restart.",
    usage: "keelsonctl kube rotate-ca [--finish | --restart] [options]",
    discussion: """
      The first run creates a new CA. Members then trust both CAs, publish both in \
      kube-root-ca.crt, and sign client certificates with the new one. Give all clients new \
      credentials, and then run the command with --finish, which retires the old CA. It refuses \
      while a kube-root-ca.crt lacks the new CA.

      The command waits for every member after each step. If it is interrupted, run it again.
      """,
    examples: [
      "keelsonctl kube rotate-ca",
      "keelsonctl kube user ann --out new.kubeconfig",
      "keelsonctl kube rotate-ca --finish",
    ])

  @Flag(help: "Retire the old CA. Certificates that it has signed stop working.")
  var finish = false

  @Flag(help: "Discard the new CA of a rotation that is in progress, and start with another.")
  var restart = false

  @Flag(help: "Go on even if a member does not confirm a step.")
  var force = false

  @Flag(help: "Finish even if a kube-root-ca.crt lacks the new CA, which cuts off its pods.")
  var ignorePods = false

  @Argument(help: .hidden)
  var words: [String] = []

  @OptionGroup var encryption: EncryptionOptions

  @OptionGroup(title: "Global options") var global: ConnectionOptions

  func run() async throws {
    try words.require(count: 0, or: "kube rotate-ca command takes no arguments")
    if finish, restart { throw Failure.badArguments("--finish and --restart exclude each other") }
    let session = try await Session.ofObjects(global)
    let cluster = RotatedMembers(
      MemberPoll(session.client, session.settings), store: try encryption.store(session.client),
      isForced: force)
    let outcome = try await Rotation(
      of: cluster, to: finish ? .retirement(checksPods: !ignorePods) : .overlap(restarts: restart),
      now: WallClock.seconds
    ).run()

    if finish {
      // Listeners check the certificates of open connections at this interval.
      try await Task.sleep(for: .seconds(TransportLimits.certificateCheckSeconds))
      Output.write(
        "The old CA is retired. Its certificates are no longer accepted, and their connections are closed.\n"
      )
    } else {
      if !outcome.hasWritten {
        Output.write("A rotation is in progress already; --restart discards its CA.\n")
      }
      Output.write(Self.overlapText)
    }
    if !outcome.unconfirmed.isEmpty {
      Output.write("This was not checked on \(outcome.unconfirmed.joined(separator: ", ")).\n")
    }
  }

  private static let overlapText = """
    Both CAs are trusted, and the new one signs client certificates. Now:
      1. Copy admin.kubeconfig from a member again, and run 'keelsonctl kube user' for each user.
      2. Give all other clients the new kube/ca.crt, and renew the certificates of kubelets.
      3. Restart kube-controller-manager, if there is one: it reads --root-ca-file only once.
      4. When kube-root-ca.crt has both CAs, restart the pods that read it only when they start.
    Then run 'keelsonctl kube rotate-ca --finish'.

    """
}
