/// The figures with which the document opens.
struct Summary {
  static let title = "Summary"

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

  /// - Parameter old: the rows of an earlier summary, which remain unless they were measured again.
  init(_ findings: [String: Report.Finding], keeping old: [[String]] = []) {
    rows = Self.figures.compactMap { id, title in
      guard let found = findings[id] else { return old.first { $0.first == title } }
      return [
        title, found.text(found.ours), found.text(found.theirs),
        (found.theirs / found.ours).rounded(to: 1),
      ]
    }
  }

  var section: Report.Section {
    let plot = Plot(
      name: "summary", title: "The peer's cost, divided by Keelson's", labels: rows.map { $0[0] },
      series: [
        Plot.Series(name: "ratio", values: rows.map { $0.last.flatMap { Double($0) } ?? .nan })
      ])
    return Report.Section(
      title: Self.title,
      text:
        "The peer is etcd for the etcd API, and kube-apiserver with its etcd for the Kubernetes API. Each row compares the two in one run, on one machine.",
      columns: ["", "keelson", "peer", "peer / keelson"], rows: rows,
      plots: rows.isEmpty ? [] : [plot])
  }
}
