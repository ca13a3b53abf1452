import Foundation
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

/// The control plane programs, started as the manual describes. Small clients simulate the kubelets.
@Suite(
  "a kube-controller-manager and a kube-scheduler are ordinary clients", .release,
  .enabled(if: Programs.hasKubernetes, Comment(rawValue: Programs.kubernetesReason)))
struct ControlPlaneProgramTests {
  /// A cluster whose control plane connects to the first member, and whose users and kubelets connect to the second.
  private struct Site {
    let cluster: KubernetesCluster
    let manager: ChildProcess
    let scheduler: ChildProcess
    let kubelets: ChildProcess

    init(_ features: KubernetesCluster.Features) async throws {
      let cluster = try await KubernetesCluster(features, members: 3)
      func kubeconfig(
        _ user: String, _ groups: String..., member: Int = 0
      ) async throws -> String {
        // Python's client treats a colon in the path as a separator between two files.
        let name = user.replacing(":", with: "-")
        let path = "\(cluster.folder.path)/\(name).kubeconfig"
        let server = "https://127.0.0.1:\(cluster.kubePorts[member])"
        let made = try await cluster.control(
          "keelsonctl",
          ["kube", "user", user, "--server", server, "--out", path]
            + groups.flatMap { ["--group", $0] })
        try #require(made.code == 0, "\(made)")
        return path
      }
      func start(_ program: String, _ flags: String...) async throws -> ChildProcess {
        let file = try await kubeconfig("system:" + program)
        let files = ["", "authentication-", "authorization-"].map { "--\($0)kubeconfig=\(file)" }
        let port = ["--bind-address=127.0.0.1", "--secure-port=\(LoopbackPorts.next())"]
        // The program exits unless it can renew its Lease, by default within ten seconds.
        let lease = ["--leader-elect-lease-duration=5m", "--leader-elect-renew-deadline=4m"]
        return try ChildProcess(
          try Programs.peer("kubernetes/bin/" + program), files + port + lease + flags,
          in: cluster.folder.path)
      }
      var nodes: [String] = []
      for node in ["n1", "n2"] {
        nodes.append(
          node + "=" + (try await kubeconfig("system:node:" + node, "system:nodes", member: 1)))
      }
      self.cluster = cluster
      // The controller manager does not create the service accounts of new namespaces, which shows whether the members
      // do.
      manager = try await start(
        "kube-controller-manager", "--use-service-account-credentials",
        "--root-ca-file=\(cluster.folder.path)/m0/kube/ca.crt",
        "--controllers=*,-serviceaccount-controller")
      scheduler = try await start("kube-scheduler")
      kubelets = try cluster.startPython("mocks/kubelets.py", nodes)
    }

    /// Runs a command that must succeed, and returns its output.
    @discardableResult
    func kubectl(
      _ command: String, input: String = "", location: SourceLocation = #_sourceLocation
    ) async throws -> String {
      let words = command.split(separator: " ").map(String.init)
      let found = try await cluster.kubectl(words, input: input, member: 1)
      if found.code == 0 { return found.output }

      // A wait that times out does not say what the controllers are waiting for.
      let state = try await cluster.kubectl(["get", "pods,pvc,pv,events"], member: 1).output
      try #require(
        found.code == 0, "\(command): \(found.errors)\(kubelets.errors)\(complaints)\n\(state)",
        sourceLocation: location)
      return found.output
    }

    /// The log lines of both programs that indicate a fault of the members. Other errors, such as update conflicts, are
    /// normal.
    var complaints: [Substring] {
      [manager, scheduler].flatMap { $0.errors.split(separator: "\n") }.filter { line in
        // Their only member is down during its restart.
        if line.contains("connection refused") { return false }
        return ["forbidden", "Failed to watch", "missing content", "unknown field"].contains {
          line.contains($0)
        }
      }
    }

    /// The names and nodes of the pods with a label.
    func pods(_ label: String) async throws -> [[Substring]] {
      let fields = "{.metadata.name}/{.spec.nodeName}"
      return try await kubectl("get pods -l \(label) -o jsonpath={range.items[*]}\(fields);{end}")
        .split(separator: ";").map { $0.split(separator: "/") }
    }
  }

  private static func template(_ name: String, _ more: String = "") -> String {
    """
    selector: {matchLabels: {app: \(name)}}
      template:
        metadata: {labels: {app: \(name)}}
        spec: {containers: [{name: main, image: "registry.example/\(name):1"}]\(more)}
    """
  }

  private static let objects = """
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: web}
    spec:
      replicas: 3
      \(template("web"))
    ---
    apiVersion: v1
    kind: Service
    metadata: {name: web}
    spec: {selector: {app: web}, ports: [{port: 80}]}
    ---
    apiVersion: policy/v1
    kind: PodDisruptionBudget
    metadata: {name: web}
    spec: {minAvailable: 5, selector: {matchLabels: {app: web}}}
    ---
    apiVersion: apps/v1
    kind: StatefulSet
    metadata: {name: db}
    spec:
      replicas: 2
      serviceName: db
      \(template("db"))
      volumeClaimTemplates:
      - metadata: {name: data}
        spec:
          accessModes: [ReadWriteOnce]
          storageClassName: ""
          resources: {requests: {storage: 1Gi}}
    ---
    apiVersion: apps/v1
    kind: DaemonSet
    metadata: {name: agent}
    spec:
      \(template("agent"))
    ---
    apiVersion: batch/v1
    kind: Job
    metadata: {name: sums}
    spec:
      completionMode: Indexed
      completions: 3
      parallelism: 3
      template:
        spec: {restartPolicy: Never, containers: [{name: main, image: "registry.example/sums:1"}]}

    """

  private static let volumes = (0..<2).map {
    """
    apiVersion: v1
    kind: PersistentVolume
    metadata: {name: v\($0)}
    spec: {capacity: {storage: 1Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /v\($0)}}

    """
  }.joined(separator: "---\n")

  @Test("workloads become pods on nodes, also after a member restart", .long)
  func work() async throws { try await work(with: .defaults) }

  @Test("workloads also become pods with every feature on")
  func workWithEveryFeature() async throws { try await work(with: .all) }

  private func work(with features: KubernetesCluster.Features) async throws {
    let site = try await Site(features)
    defer { for each in [site.manager, site.scheduler, site.kubelets] { each.kill() } }
    try await site.kubectl("create -f -", input: Self.volumes + "---\n" + Self.objects)
    for name in ["deployment/web", "statefulset/db", "daemonset/agent"] {
      try await site.kubectl("rollout status \(name) --timeout=50s")
    }
    try await site.kubectl("wait --for=condition=Complete job/sums --timeout=30s")
    #expect(try await site.kubectl("get job sums -o jsonpath={.status.completedIndexes}") == "0-2")
    #expect(Set(try await site.pods("app=agent").map { $0[1] }) == ["n1", "n2"])
    #expect(try await site.pods("app=db").map { $0[0] } == ["db-0", "db-1"])
    let claims = try await site.kubectl("get pvc -o jsonpath={.items[*].status.phase}")
    #expect(claims == "Bound Bound")

    // The members' controllers yield to the kube-controller-manager, even for work that it does not do.
    try await site.kubectl("create namespace left")
    try await site.cluster.restart(by: SIGTERM)
    let former = try await site.pods("app=web")
    try await site.kubectl("scale deployment web --replicas=5")
    try await site.kubectl("set image deployment web main=registry.example/web:2")
    try await site.kubectl("rollout status deployment web --timeout=50s")
    // A rollout does not wait for terminating pods.
    try await site.cluster.eventually("the old pods to go") {
      try await site.pods("app=web").count == 5
    }
    let pods = try await site.pods("app=web")
    #expect(pods.count == 5 && Set(pods.map { $0[0] }).isDisjoint(with: former.map { $0[0] }))
    // State that is derived from the pods follows a moment later.
    for pod in pods {
      let slice = "endpointslices -l kubernetes.io/service-name=web"
      let path = "{.endpoints[?(@.targetRef.name==\"\(pod[0])\")].conditions.ready}"
      try await site.kubectl("wait --for=jsonpath=\(path)=true \(slice) --timeout=30s")
    }
    try await site.kubectl("wait --for=jsonpath={.status.currentHealthy}=5 pdb/web --timeout=30s")
    let drain = try await site.cluster.kubectl(
      ["drain", "n1", "--ignore-daemonsets", "--force", "--timeout=1s", "--pod-selector=app=web"])
    #expect(drain.errors.contains("violate the pod's disruption budget"), "\(drain)")

    try await site.kubectl("delete deployment web --cascade=foreground --timeout=30s")
    #expect(try await site.pods("app=web").isEmpty)
    #expect(try await site.kubectl("get serviceaccounts -n left -o name") == "")
    #expect(site.complaints == [])
    #expect(!site.manager.hasEnded && !site.scheduler.hasEnded && !site.kubelets.hasEnded)

    site.manager.kill()
    try await site.kubectl(
      #"patch lease kube-controller-manager -n kube-system -p {"spec":{"leaseDurationSeconds":3}}"#)
    try await site.kubectl("wait --for=create serviceaccount/default -n left --timeout=50s")
  }
}
