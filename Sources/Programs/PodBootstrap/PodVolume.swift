internal import KeelsonCommandRuntime
internal import KeelsonDescriptors
internal import KeelsonEnvironment
internal import KeelsonLinuxEnvironment
internal import KeelsonPrimitives
internal import KeelsonStorage

/// A pod's volume: the data directory, and the small files beside it.
struct PodVolume {
  enum Marker: String {
    /// This volume's entry in the `BootstrapRecord`.
    case ticket = "bootstrap-ticket"
    /// The member has run with the chart's own peer certificate.
    case generatedPeerCertificate = "data.peer-tls"
    /// The operator's request for one start with `--force-new-cluster`.
    case forceNewCluster = "force-new-cluster"
  }

  private let files = LinuxFileSystem()
  private let pod: PodSettings
  private let root: String

  init(_ pod: PodSettings) {
    self.pod = pod
    root = "/" + pod.dataDirectory.split(separator: "/").dropLast().joined(separator: "/")
  }

  /// A restore creates this directory last, so an interrupted one does not count.
  func hasMember() throws -> Bool { try files.exists(pod.dataDirectory + "/member") }

  func removeInterruptedRestore() throws { try files.removeTree(pod.dataDirectory + "/member.new") }

  /// Lets `--force-new-cluster` act, even if the member's last start has had it too.
  func allowForcedStart() throws {
    let marker = pod.dataDirectory + "/" + DataDirectory.forcedName
    if try files.exists(marker) { try files.remove(marker) }
  }

  /// Returns the ticket, which is created if there is none.
  func ticket() throws -> String {
    if let stored = Descriptor.contents(of: path(.ticket)) {
      return String(decoding: stored, as: UTF8.self)
    }
    let ticket = String(UInt64.random(in: .min ... .max), radix: 16)
    try files.replace(root, Marker.ticket.rawValue, with: Bytes(ticket.utf8))
    return ticket
  }

  /// Removes a marker durably, and returns whether it existed.
  @discardableResult
  func take(_ marker: Marker) throws -> Bool {
    guard try files.exists(path(marker)) else { return false }
    try files.remove(path(marker))
    try files.synchronizeDirectory(root)
    return true
  }

  /// Stops a rolling update that changes the scheme of the peer URLs, which would cut off one
  /// member after the other. Pod 0 is replaced last, and may be the only member.
  func checkPeerScheme() throws {
    let marker = Marker.generatedPeerCertificate
    let wasGenerated = try files.exists(path(marker))
    let isPlain = pod.peerURL(of: pod.ordinal).hasPrefix("http:")
    let changes = wasGenerated ? isPlain : pod.hasGeneratedPeerCertificate
    if changes, pod.ordinal > 0, try hasMember() {
      throw Failure(
        .error,
        "the cluster in this volume was created \(wasGenerated ? "with" : "without") generated"
          + " peer certificates: set peer.tls.generate=\(wasGenerated)")
    }

    if !pod.hasGeneratedPeerCertificate {
      try take(marker)
    } else if !wasGenerated {
      try files.replace(root, marker.rawValue, with: [])
    }
  }

  private func path(_ marker: Marker) -> String { "\(root)/\(marker.rawValue)" }
}
