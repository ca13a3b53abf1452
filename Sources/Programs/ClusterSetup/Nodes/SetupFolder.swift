internal import Glibc
internal import KeelsonCertificates
internal import KeelsonCommandRuntime
internal import KeelsonDescriptors
internal import KeelsonEnvironment
internal import KeelsonKinds
internal import KeelsonKubernetesConnection
internal import KeelsonLinuxEnvironment
internal import KeelsonPrimitives
internal import KeelsonStorage
internal import KeelsonURLs

/// The files that `kube init-cluster` writes. Only their owner can read them.
struct SetupFolder {
  static let components = ["kube-controller-manager", "kube-scheduler"]
  private static let renewBeforeSeconds: Int64 = 90 * 86_400

  let path: String

  init(_ given: String) throws {
    let path = given.absolutePath
    guard path.hasPrefix("/") else { throw Failure.ofSystem(given) }
    guard Self.fitsUnit(path) else {
      throw Failure.badArguments("--out: \(path) has characters that are special in a systemd unit")
    }
    self.path = "/" + path.split(separator: "/").joined(separator: "/")
    // The controller manager would create this directory, but may write nothing.
    try LinuxFileSystem().createDirectory(self.path + "/volume-plugins")
  }

  /// - Parameter replacing: whether other contents are replaced. Settings belong to the user.
  func write(_ name: String, _ text: String, replacing: Bool) throws {
    let file = "\(path)/\(name)"
    let old = Descriptor.contents(of: file)
    if old == Bytes(text.utf8) { return }
    if old != nil, !replacing {
      return Output.writeError("kept \(file), which has other settings\n")
    }
    try LinuxFileSystem().replace(path, name, with: Bytes(text.utf8))
    Output.writeError(old == nil ? "wrote \(file)\n" : "replaced \(file): restart its users\n")
  }

  func access(_ name: String) throws -> KubernetesAccess {
    try KubernetesAccess(kubeconfig: "\(path)/\(name)", context: nil)
  }

  /// Throws if there are kubeconfigs, and the server that they would name cannot be verified.
  func checkServer(_ url: String, _ authorities: Bytes) async throws {
    guard var access = try? access("admin.kubeconfig"), let server = HTTPAddress(url) else {
      return
    }
    (access.server, access.authorities, access.credentials.identity) = (server, authorities, nil)
    _ = try await APIClient(access, timeoutSeconds: 30).send("GET", "/version")
  }

  /// Returns whether a kubeconfig is current, and the server accepts it.
  func hasUsableKubeconfig(
    _ name: String, url: String, _ authorities: Bytes, by signer: CertifiedKey
  ) async throws -> Bool {
    let least = min(
      Self.renewBeforeSeconds, try CertificateIssuer.secondsLeft(of: signer.certificate) / 2)
    guard let access = try? access(name), let certificate = access.credentials.identity?.chain,
      access.server.authority == HTTPAddress(url)?.authority, access.authorities == authorities,
      CertificateIssuer.hasSigned(signer.certificate, certificate),
      try CertificateIssuer.secondsLeft(of: certificate) > least
    else { return false }
    return try await APIClient(access, timeoutSeconds: 30).send("GET", "/api").status != 401
  }

  /// Throws if an installed component is newer than the API. It could wait for a kind that is not served.
  static func checkVersions() throws(Failure) {
    for name in components {
      // A component that is not installed yet cannot be checked.
      guard let path = installedPath(of: name),
        let output = try? Subprocess.output(of: [path, "--version"], bytesMax: 4_096)
      else { continue }
      let version = ByteString(decoding: output.prefix { $0 != UInt8(ascii: "\n") })
      guard KubernetesRelease.newest.isOlder(than: version) else { continue }
      throw Failure(
        .error,
        "\(path) is \(version), but the API is that of Kubernetes \(KubernetesRelease.newest): "
          + "install that release of it, or upgrade Keelson")
    }
  }

  /// Throws unless all components are installed. systemd would report their units as started.
  static func requireInstalled() throws(Failure) {
    guard let name = components.first(where: { installedPath(of: $0) == nil }) else { return }
    throw Failure(.error, "\(name) is not in PATH: install it, or leave out --start")
  }

  /// Writes the components' settings and units, and returns the paths of the units.
  func writeUnits(_ network: JoinObjects.Network) throws -> [String] {
    let managerFlags = [
      "--use-service-account-credentials", "--controllers=*,bootstrapsigner,tokencleaner",
      "--root-ca-file=\(path)/ca.crt", "--flex-volume-plugin-dir=\(path)/volume-plugins",
      "--allocate-node-cidrs", "--cluster-cidr=\(network.pods)",
      "--service-cluster-ip-range=\(network.services)",
    ]
    return try zip(Self.components, [managerFlags, []]).map { name, own in
      let flags =
        ["", "authentication-", "authorization-"].map {
          "--\($0)kubeconfig=\(path)/\(name).kubeconfig"
        }
        + ["--bind-address=127.0.0.1"] + own
      try write(
        "\(name).env", "FLAGS=\"\(flags.joined(separator: " \\\n  "))\"\n", replacing: false)
      try write("\(name).service", unit(name), replacing: false)
      return "\(path)/\(name).service"
    }
  }

  private static func fitsUnit(_ path: String) -> Bool {
    path.allSatisfy { $0.isLetter || $0.isNumber || "/._-+@".contains($0) }
  }

  private static func installedPath(of name: String) -> String? {
    let paths = (Subprocess.environment["PATH"] ?? "").split(separator: ":").map { "\($0)/\(name)" }
    return paths.first {
      $0.hasPrefix("/") && fitsUnit($0) && (unsafe Glibc.access($0, X_OK) == 0)
    }
  }

  /// Returns a program's absolute path, because systemd does not search the user's PATH.
  private static func program(_ name: String) -> String {
    if let path = installedPath(of: name) { return path }
    Output.writeError("Warning: \(name) is not in PATH; install it as /usr/local/bin/\(name)\n")
    return "/usr/local/bin/\(name)"
  }

  private func unit(_ name: String) -> String {
    """
    [Unit]
    Description=\(name) for Keelson
    After=network-online.target keelson.service
    Wants=network-online.target
    StartLimitIntervalSec=0

    [Service]
    Type=exec
    EnvironmentFile=\(path)/\(name).env
    ExecStart=\(Self.program(name)) $FLAGS
    # It exits when it loses its Lease.
    Restart=always
    RestartSec=2
    CapabilityBoundingSet=CAP_DAC_READ_SEARCH
    NoNewPrivileges=yes
    ProtectSystem=strict

    [Install]
    WantedBy=multi-user.target

    """
  }
}
