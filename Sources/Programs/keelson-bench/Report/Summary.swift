/// The figures with which the document opens.
struct Summary {
  static let title = "Summary"

  /// What `--only summary` stands for.
  static let selection = [
    "get-linearizable-10x10", "put-1k-10x10", "cluster-put-10x10", "size-1m", "kubernetes",
    "cluster-nodes-peer",
  ]

  /// The target whose finding each row shows, and the row's title.
  private static let figures = [
    ("cpu-get-10x10", "etcd API: CPU to get a key"),
    ("cpu-put-10x10", "etcd API: CPU to put 1 KiB"),
    ("cluster-cpu-put", "etcd API: the same, on three members"),
    ("memory-restart", "etcd API: memory for 1,000,000 keys"),
    ("restart-term", "etcd API: restart with them"),
    ("kube-get", "Kubernetes: CPU to get a pod"),
    ("kube-create-pod", "Kubernetes: CPU to create a pod"),
    ("kube-nodes-pod-status", "1,000 nodes: CPU to patch a pod's status"),
    ("kube-nodes-pods", "1,000 nodes: CPU to list a node's pods"),
    ("kube-nodes-memory", "1,000 nodes: memory"),
  ]

  private let rows: [[String]]

  /// - Parameter run: the description of the run, which becomes the last cell of its rows.
  /// - Parameter old: the rows of an earlier summary, which remain unless they were measured again.
  init(_ findings: [String: Report.Finding], run: String, keeping old: [[String]]) {
    rows = Self.figures.compactMap { id, title in
      guard let found = findings[id] else { return old.first { $0.first == title } }
      return [
        title, found.text(found.ours), found.text(found.theirs),
        (found.theirs / found.ours).rounded(to: 1), run,
      ]
    }
  }

  var section: Report.Section {
    let plot = Plot(
      name: "summary", title: "The peer's cost, divided by Keelson's", labels: rows.map { $0[0] },
      series: [
        Plot.Series(
          name: "ratio", values: rows.map { $0.dropLast().last.flatMap { Double($0) } ?? .nan })
      ])
    return Report.Section(
      title: Self.title,
      text: """
        The peer is etcd, or kube-apiserver with its etcd. Each row compares the two in one \
        [run](#runs). Behind an etcd before 3.5.13, kube-apiserver's lists are slower than with a \
        current one.
        """,
      columns: ["", "keelson", "peer", "peer / keelson", "run"], rows: rows,
      plots: rows.isEmpty ? [] : [plot])
  }
}
