extension KubernetesWorkload {
  /// Reference results of kube-apiserver 1.36.2 with etcd 3.7.1 on another 2-core machine, for runs without a
  /// kube-apiserver.
  private enum Elsewhere {
    static let memory = [315.0, 505, 724]
    static let readySeconds = 3.9
    /// etcd's CPU time on that machine for a linearizable get of 1 KiB at 10 × 10, in microseconds.
    static let etcdGet = 63.0
  }

  /// The request rows: the target's ID, the title, and the reference result in microseconds.
  private static let requests: [(id: String, title: String, elsewhere: Double)] = [
    ("kube-get", "get a pod, 16 connections", 750),
    ("kube-create-pod", "create a pod, 8 connections", 2_480),
    ("kube-create-map", "create a ConfigMap of 1 KiB, 16 connections", 1_890),
    ("kube-page", "a page of 500 pods, JSON, 4 connections", 34_000),
    ("kube-list-json", "5,000 pods, JSON, 2 connections", 295_000),
    ("kube-list-protobuf", "5,000 pods, protobuf, 2 connections", 148_000),
    ("kube-event", "an event to each of 300 watchers", 47),
  ]

  private static let title = "The Kubernetes API"

  private static let times = [
    ("kube-memory-idle", "when idle"), ("kube-memory-pods", "with 5,000 pods"),
    ("kube-memory-lists", "after the lists"),
  ]

  /// Reports the results of both servers.
  /// - Parameter version: the output of `kube-apiserver --version`.
  func report(_ bench: Bench, _ ours: Findings, against theirs: Findings, version: String) {
    var section = Report.Section(
      title: Self.title,
      text: """
        One member of Keelson and a kube-apiserver (\(version)) each serve small pods over TLS. The kube-apiserver stores \
        them in etcd, and its figures for CPU time and memory include etcd's. Both servers run at the same time, and \
        take turns in each row. Both authenticate clients by certificate, authorize with RBAC, and write no audit log. \
        kube-apiserver and etcd have the flags that kubeadm gives them, except those about kubelets and aggregated APIs.
        """,
      columns: ["", "keelson", "kube-apiserver and etcd", "ratio"])
    func add(_ bar: String, _ title: String, _ ours: Double, _ theirs: Double, _ unit: String) {
      let ratio = "1/\((theirs / ours).rounded(to: 1))"
      section.rows.append([title, "\(ours.brief) \(unit)", "\(theirs.brief) \(unit)", ratio])
      bench.report.note(bar, ours: ours, theirs: theirs, unit: unit)
    }
    for (id, title, _) in Self.requests {
      add(id, title, ours.microseconds[id] ?? .nan, theirs.microseconds[id] ?? .nan, "µs")
    }
    for (index, time) in Self.times.enumerated() {
      let memory = (ours.memory[index], theirs.memory[index])
      add(time.0, "resident memory \(time.1)", memory.0, memory.1, "MiB")
    }
    add(
      "kube-ready", "from the start until ready, with 5,000 pods", ours.readySeconds,
      theirs.readySeconds, "s")
    bench.report.add(section)
  }

  /// Reports a member's results next to the scaled reference results.
  /// - Parameter etcdGet: this machine's counterpart of `Elsewhere.etcdGet`.
  func report(_ bench: Bench, _ found: Findings, etcdGet: Double) {
    let scale = etcdGet / Elsewhere.etcdGet
    var section = Report.Section(
      title: Self.title,
      text: """
        One member of Keelson serves small pods over TLS. No kube-apiserver was run for this part. \
        The figures of kube-apiserver are from another machine with 2 cores: the CPU time of \
        kube-apiserver 1.36.2 and etcd 3.7.1 together. There, a linearizable get of 1 KiB at 10 × \
        10 took etcd \(Elsewhere.etcdGet.brief) µs, and here it takes \(etcdGet.brief) µs. So these \
        CPU times are multiplied by \(scale.rounded(to: 2)).
        """,
      columns: ["", "keelson", "kube-apiserver and etcd, there", "scaled"])
    for (id, title, elsewhere) in Self.requests {
      let ours = found.microseconds[id] ?? .nan
      let figures = [ours, elsewhere, elsewhere * scale]
      section.rows.append([title] + figures.map { "\($0.brief) µs" })
      bench.report.note(id, ours: ours, theirs: elsewhere * scale, unit: "µs")
    }
    for (index, time) in Self.times.enumerated() {
      let (ours, theirs) = (found.memory[index], Elsewhere.memory[index])
      section.rows.append(
        ["resident memory \(time.1)", "\(ours.brief) MiB", "\(theirs.brief) MiB", "–"])
      bench.report.note(time.0, ours: ours, theirs: theirs, unit: "MiB")
    }
    section.rows.append([
      "from the start until ready, with 5,000 pods", "\(found.readySeconds.rounded(to: 2)) s",
      "\(Elsewhere.readySeconds.brief) s, without objects", "–",
    ])
    bench.report.note(
      "kube-ready", ours: found.readySeconds, theirs: Elsewhere.readySeconds, unit: "s")
    bench.report.add(section)
  }

  func report(_ bench: Bench, _ roles: RoleCost) {
    bench.report.add(
      Report.Section(
        title: "Roles of the Kubernetes API",
        text: """
          One member of Keelson has \(Self.roleCount) roles and \(Self.bindingCount) bindings. An \
          administrator bypasses RBAC, so the member evaluates no role.
          """,
        columns: ["", "keelson"],
        rows: [
          ["get a pod as an administrator, 16 connections", "\(roles.administrator.brief) µs"],
          ["the same, as a user with roles", "\(roles.user.brief) µs"],
        ]))
    bench.report.note(
      "kube-roles", ours: roles.user / roles.administrator, theirs: .nan, unit: "×")
  }
}
