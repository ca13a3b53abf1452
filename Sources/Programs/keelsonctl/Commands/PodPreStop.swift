internal import ArgumentParser
internal import KeelsonDescriptors
internal import KeelsonHTTPTransport
internal import KeelsonLinuxEnvironment
internal import KeelsonMember
internal import KeelsonPodBootstrap

struct PodPreStop: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "pre-stop",
    abstract: "Waits until the pod's member is safe to stop, for at most --command-timeout.",
    usage: "keelsonctl pod pre-stop <settings> <URL>",
    discussion: """
      It waits while the cluster would lose its quorum without this member. It does not wait in a \
      release of one or two members, or if the member does not serve.
      """,
    examples: ["keelsonctl pod pre-stop /etc/keelson/start/settings http://localhost:2381"])

  @Argument(help: ArgumentHelp("The file with the pod's settings.", valueName: "settings"))
  var settingsPath: String?

  @Argument(help: ArgumentHelp("The member's metrics port.", valueName: "URL"))
  var metricsURL: String?

  @OptionGroup(title: "Global options") var global: ConnectionOptions

  /// A probe waits for up to seven seconds for a quorum.
  private static let probeSeconds = 8.0

  func run() async throws {
    guard let settingsPath, let metricsURL else {
      throw Failure.badArguments("pod pre-stop requires a file with settings, and a URL")
    }
    guard case .host(let host, let port) = try MemberURL(metricsURL).place else {
      throw Failure.badArguments("pod pre-stop requires a URL with a host and a port")
    }
    guard let text = Descriptor.contents(of: settingsPath) else {
      throw Failure.ofSystem(settingsPath)
    }
    let environment = Subprocess.environment
    let pod = try PodSettings(
      String(decoding: text, as: UTF8.self), podName: environment["POD_NAME"] ?? "")

    let shutdown = PodShutdown(voters: pod.replicas) { path in
      let response = try? await HTTPResponse.fetch(
        path, from: .tcp(host: host, port: port), tls: nil, seconds: Self.probeSeconds)
      return response.map { ($0.status, String(decoding: $0.body, as: UTF8.self)) }
    }
    let timeout = try Settings(global, environment: environment).commandTimeout
    let deadline = ContinuousClock.now + timeout
    while let reason = await shutdown.reasonToWait() {
      // The kubelet records this failure in an event, and stops the member anyway.
      guard ContinuousClock.now < deadline else {
        throw Failure(.error, "the member is not safe to stop: \(reason)")
      }
      try await Task.sleep(for: .milliseconds(500))
    }
  }
}
