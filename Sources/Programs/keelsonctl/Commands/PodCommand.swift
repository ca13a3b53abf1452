internal import ArgumentParser
internal import Glibc
internal import KeelsonDescriptors
internal import KeelsonHTTPTransport
internal import KeelsonLinuxEnvironment
internal import KeelsonMember
internal import KeelsonPodBootstrap

struct PodCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "pod",
    abstract: "Starts and checks members in the pods of the Helm chart.",
    examples: ["keelsonctl pod ready http://localhost:2381"],
    subcommands: [PodStart.self, PodReady.self, PodPreStop.self])
}

struct PodStart: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "start",
    abstract: "Runs keelson in the pod that POD_NAME names.",
    usage: "keelsonctl pod start <settings> -- <server flag>...",
    discussion: """
      A member with data starts at once. One without data joins the cluster, bootstraps it if the \
      release has never had one, or waits and says why. The chart writes the settings.
      """,
    examples: ["keelsonctl pod start /etc/keelson/start/settings -- --name=keelson-0"])

  @Argument(help: ArgumentHelp("The file, and the server's flags.", valueName: "settings"))
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: ConnectionOptions

  func run() async throws {
    guard let path = words.first else {
      throw Failure.badArguments("pod start requires a file with settings")
    }
    // PID 1 of a container ignores signals for which it has no handler.
    for number in [SIGTERM, SIGINT] { signal(number) { _exit(128 + $0) } }
    let environment = Subprocess.environment
    let connection = try Settings(global, environment: environment)
    let flags = Array(words.dropFirst())
    // Tells the member that its --initial-cluster is computed at each start, and cannot go stale.
    unsafe setenv("KEELSONCTL_POD_START", "1", 1)

    var lastReason = ""
    while true {
      // An upgrade changes the file while the pod waits.
      guard let text = Descriptor.contents(of: path) else { throw Failure.ofSystem(path) }
      let pod = try PodSettings(
        String(decoding: text, as: UTF8.self), podName: environment["POD_NAME"] ?? "")
      let startup = PodStartup(pod: pod, serverFlags: flags) { try connection.client(of: [$0]) }
      switch try await startup.attempt() {
      case .start(let added): try Subprocess.replaceThisProcess(with: ["keelson"] + flags + added)
      case .wait(let reason):
        if reason != lastReason { startup.log("has no data, and waits: \(reason)") }
        lastReason = reason
      }
      try await Task.sleep(for: .seconds(1))
    }
  }
}

struct PodReady: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "ready",
    abstract: "Waits until all APIs are ready at each URL, for at most --command-timeout.",
    usage: "keelsonctl pod ready <URL>...",
    discussion: """
      Like a kubelet's probe, it sends no credentials, and accepts any certificate. So a \
      Kubernetes API with --anonymous-auth=false only has to respond.
      """,
    examples: ["keelsonctl pod ready http://localhost:2381 https://localhost:6443"])

  @Argument(help: ArgumentHelp("A metrics port, or a Kubernetes API.", valueName: "URL"))
  var words: [String] = []

  @OptionGroup(title: "Global options") var global: ConnectionOptions

  func run() async throws {
    guard !words.isEmpty else { throw Failure.badArguments("pod ready requires a URL") }
    let timeout = try Settings(global, environment: Subprocess.environment).commandTimeout
    for word in words {
      let url = try MemberURL(word)
      // A Service routes to a pod only some time after it has become ready.
      let deadline = ContinuousClock.now + timeout
      while let problem = try await problem(at: url, timeout: timeout) {
        guard ContinuousClock.now < deadline else {
          throw Failure(.error, "\(word) is not ready: \(problem)")
        }
        try await Task.sleep(for: .milliseconds(250))
      }
      Output.write("\(word) serves\n")
    }
  }

  private func problem(at url: MemberURL, timeout: Duration) async throws -> String? {
    guard case .host(let host, let port) = url.place else {
      throw Failure.badArguments("\(url.text) has no host and port")
    }
    do {
      let response = try await HTTPResponse.fetch(
        "/readyz?include=kubernetes", from: .tcp(host: host, port: port),
        tls: url.isSecure ? .client(verification: .none) : nil, seconds: timeout / .seconds(1))
      if response.status == 200 || response.status == 401 { return nil }
      return "status \(response.status)\n" + String(decoding: response.body, as: UTF8.self)
    } catch { return "\(error)" }
  }
}
