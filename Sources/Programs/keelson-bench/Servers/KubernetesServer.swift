internal import Glibc
internal import NIOCore

/// A local Kubernetes API server: a member of Keelson, or a kube-apiserver with its etcd.
struct KubernetesServer: Sendable {
  /// The name in the report.
  let name: String
  /// The server's processes. Each depends on the previous one.
  let processes: [RunningServer]
  /// The file of the CA that verifies the server.
  let authority: String
  private let client: (certificate: String, key: String)
  let port: Int

  /// Describes a Keelson member that serves the Kubernetes API itself.
  /// - Parameter folder: contains the certificates of a `ServerSecurity`.
  /// - Parameter port: the first of three consecutive ports.
  init(
    member program: ServerProgram, folder: String, port: Int, group: any EventLoopGroup
  ) throws {
    let own = folder + "/keelson-\(port)"
    try SystemFile.makeFolder(own)
    name = program.name
    client = (folder + "/root.crt", folder + "/root.key")
    self.port = port + 2
    authority = own + "/data/kube/ca.crt"
    processes = [
      RunningServer(
        program, folder: own, port: port, group: group,
        arguments: program.arguments(folder: own + "/data", port: port) + [
          "--listen-kube-urls", "https://127.0.0.1:\(port + 2)",
          "--client-ca-file", folder + "/ca.crt", "--allow-unauthenticated-etcd",
        ])
    ]
  }

  /// Describes a kube-apiserver and its etcd with kubeadm's flags, except those for kubelets and aggregated APIs.
  /// - Parameter version: the output of `etcd --version`.
  /// - Parameter folder: contains the files of `security`.
  /// - Parameter port: the first of three consecutive ports.
  init(
    apiServer path: String, etcd: ServerProgram, version: String, security: ServerSecurity,
    folder: String, port: Int, group: any EventLoopGroup
  ) throws {
    func file(_ name: String) -> String { "\(folder)/\(name)" }
    var store = etcd
    store.security = security
    store.flags = ["--snapshot-count", "10000"] + Self.etcdFlags(version)
    name = "kube-apiserver and etcd"
    client = (file("root.crt"), file("root.key"))
    self.port = port + 2
    authority = file("ca.crt")
    for name in ["etcd", "kube-apiserver"] { try SystemFile.makeFolder(file(name)) }
    processes = [
      RunningServer(store, folder: file("etcd"), port: port, group: group),
      RunningServer(
        ServerProgram(name: "kube-apiserver", path: path), folder: file("kube-apiserver"),
        port: port + 2, group: group,
        arguments: [
          "--etcd-servers=https://127.0.0.1:\(port)", "--etcd-cafile=\(file("ca.crt"))",
          "--etcd-certfile=\(file("root.crt"))", "--etcd-keyfile=\(file("root.key"))",
          "--bind-address=127.0.0.1", "--secure-port=\(port + 2)",
          "--tls-cert-file=\(file("server.crt"))", "--tls-private-key-file=\(file("server.key"))",
          "--client-ca-file=\(file("ca.crt"))", "--authorization-mode=Node,RBAC",
          "--enable-admission-plugins=NodeRestriction", "--enable-bootstrap-token-auth=true",
          "--allow-privileged=true", "--service-cluster-ip-range=10.96.0.0/12",
          "--service-account-issuer=https://kubernetes.default.svc.cluster.local",
          "--service-account-key-file=\(file("server.crt"))",
          "--service-account-signing-key-file=\(file("server.key"))",
          // An Endpoints object cannot have a loopback address.
          "--endpoint-reconciler-type=none",
        ]),
    ]
  }

  /// Returns kubeadm's extra etcd flags. They lost their `experimental-` prefix in 3.6, and 3.7 rejects the old names.
  /// - Parameter version: such as `etcd Version: 3.5.1`.
  static func etcdFlags(_ version: String) -> [String] {
    let numbers = (version.split(separator: " ").last ?? "").split(separator: ".")
      .map { Int($0) ?? 0 }
    return numbers.lexicographicallyPrecedes([3, 6])
      ? [
        "--experimental-initial-corrupt-check=true",
        "--experimental-watch-progress-notify-interval=5s",
      ] : ["--feature-gates=InitialCorruptCheck=true", "--watch-progress-notify-interval=5s"]
  }

  /// Starts the server, and waits until it is ready.
  /// - Returns: its address with an administrator's certificate, and the startup time in seconds.
  func start(on loop: any EventLoop) async throws -> (
    connector: KubernetesConnector, seconds: Double
  ) {
    let begin = ProcessClock.now
    for process in processes.dropLast() { try await process.start() }
    try processes.last?.launch()
    let ready = try await KubernetesConnector.whenReady(on: loop) {
      try KubernetesConnector(authority: authority, client: client, port: port)
    }
    return (ready.connector, ready.time - begin)
  }

  /// Stops the processes in reverse dependency order.
  func stop(_ number: Int32 = SIGTERM) async throws {
    var problem: (any Error)?
    for process in processes.reversed() {
      do { try await process.stop(number) } catch { problem = error }
    }
    if let problem { throw problem }
  }

  func cpuSeconds() throws -> Double { try processes.reduce(0) { try $0 + $1.cpuSeconds() } }

  var residentMebibytes: Double {
    processes.reduce(0) { $0 + $1.memory.residentMebibytes }
  }

  /// Waits up to `seconds` for the processes to become idle.
  func waitUntilIdle(seconds: Double) async throws {
    let deadline = ProcessClock.now + seconds
    for process in processes {
      try await process.waitUntilIdle(seconds: deadline - ProcessClock.now)
    }
  }
}
