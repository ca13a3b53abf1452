/// The figures with which the document opens.
enum Summary {
  static let title = "Summary"

  /// What `--only summary` stands for.
  static let selection = [
    "get-linearizable-10x10", "put-1k-10x10", "cluster-put-10x10", "size-1m", "kubernetes",
    "cluster-nodes-peer",
  ]

  /// The ID of the finding that each row shows, and the row's title.
  private static let figures = [
    ("get-linearizable-10x10", "etcd API: CPU to get a key"),
    ("put-1k-10x10", "etcd API: CPU to put 1 KiB"),
    ("cluster-put-10x10", "etcd API: the same, on three members"),
    ("size-1m-memory", "etcd API: memory for 1,000,000 keys"),
    ("size-1m-restart", "etcd API: restart with them"),
    ("kube-get", "Kubernetes: CPU to get a pod"),
    ("kube-create-pod", "Kubernetes: CPU to create a pod"),
    ("kube-nodes-pod-status", "1,000 nodes: CPU to patch a pod's status"),
    ("kube-nodes-pods", "1,000 nodes: CPU to list a node's pods"),
    ("kube-nodes-memory", "1,000 nodes: memory"),
  ]

  /// - Parameter run: the description of the run, which becomes the last cell of its rows.
  /// - Parameter earlier: the rows of an earlier summary, which remain unless they were measured again.
  static func table(_ findings: [String: Finding], run: String, keeping earlier: [[String]])
    -> Table
  {
    let rows = figures.compactMap { id, title in
      guard let finding = findings[id], let ratio = finding.ratio else {
        return earlier.first { $0.first == title }
      }
      return [title] + finding.cells + [ratio, run]
    }
    return Table(
      title: title,
      text: """
        The peer is etcd, or kube-apiserver with its etcd. Each row compares the two in one \
        [run](#runs). Behind an etcd before 3.5.13, kube-apiserver's lists are slower than with a \
        current one.
        """,
      columns: ["", "keelson", "peer", "peer / keelson", "run"], rows: rows)
  }

  static let plotTitle = "The peer's cost, divided by Keelson's"

  /// Draws the ratios of a summary's rows as a bar chart in SVG.
  static func plot(_ rows: [[String]]) -> String {
    let ratios = rows.map { $0.dropLast().last.flatMap { Double($0) } ?? 0 }
    let scale = 520 / max(1, ratios.max() ?? 1)
    var lines = [
      #"<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 860 \#(50 + 27 * rows.count)" font-family="sans-serif" font-size="12">"#,
      #"<rect width="100%" height="100%" fill="white"/>"#,
      #"<text x="10" y="20" font-weight="bold">\#(plotTitle)</text>"#,
    ]
    for (index, ratio) in ratios.enumerated() {
      let (top, length) = (40 + 27 * index, Int(ratio * scale) + 1)
      lines += [
        #"<text x="240" y="\#(top + 12)" text-anchor="end">\#(rows[index][0])</text>"#,
        #"<rect x="250" y="\#(top)" width="\#(length)" height="14" fill="royalblue"/>"#,
        #"<text x="\#(256 + length)" y="\#(top + 12)">\#(ratio.rounded(to: 1))</text>"#,
      ]
    }
    return lines.joined(separator: "\n") + "\n</svg>\n"
  }
}
