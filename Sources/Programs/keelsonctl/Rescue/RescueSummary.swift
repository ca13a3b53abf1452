internal import KeelsonDocuments
internal import KeelsonEtcdRescue
internal import KeelsonObjectPrinting
internal import KeelsonPrimitives
internal import KeelsonSnapshotFile

/// The report of a rescue, as text and as JSON.
struct RescueSummary {
  private let report: RescueReport
  private let file: String

  /// The text names this many keys for each reason. The JSON has all.
  private static let listedMax = 20

  init(_ report: RescueReport, in file: String) {
    self.report = report
    self.file = file
  }

  var value: Value {
    let lost = report.lost.map { range in
      Value.object([
        "afterRevision": .integer(range.after), "reason": .string(ByteString(range.cause.text)),
      ]).with("throughRevision", range.through.map(Value.integer))
    }
    let doubtful = report.doubtful.map { item in
      let object = RescuedObject(key: item.key)
      return Value.object([
        "included": .bool(item.isIncluded), "key": .string(ByteString(decoding: item.key)),
        "reason": .string(ByteString(item.doubt.rawValue)),
      ])
      .with("resource", object.map { .string(ByteString($0.resource)) })
      .with("namespace", object?.namespace.map { .string(ByteString($0)) })
      .with("name", object.map { .string(ByteString($0.name)) })
    }
    return .object([
      "complete": .bool(report.isComplete),
      "damage": .array(report.damage.map { .string(ByteString($0)) }), "doubtful": .array(doubtful),
      "file": .string(ByteString(file)), "keys": .integer(Int64(report.keyCount)),
      "lacksUsers": .bool(report.lacksAccess), "lost": .array(lost),
      "revision": .integer(report.revision.rawValue),
      "unverifiedKeys": .integer(Int64(report.unverifiedCount)),
    ])
  }

  var text: String {
    var sections = [section("Damage:", report.damage), section("Lost:", losses)]
    for doubt in RescueDoubt.allCases {
      for isIncluded in [false, true] {
        let keys = report.doubtful.filter { $0.doubt == doubt && $0.isIncluded == isIncluded }
        let title = "\(isIncluded ? "Kept" : "Left out"), because \(doubt.text):"
        sections.append(section(title, Self.names(of: keys.map(\.key))))
      }
    }
    let lines = (sections + [result, nextSteps]).filter { !$0.isEmpty }.joined(separator: [""])
    return lines.map { TerminalText.printable($0) + "\n" }.joined()
  }

  private func section(_ title: String, _ items: [String]) -> [String] {
    items.isEmpty ? [] : [title] + items.map { "  " + $0 }
  }

  private var losses: [String] {
    let ranges = report.lost.prefix(Self.listedMax).map { range in
      let revisions =
        switch range.through {
        case nil: range.after == 0 ? "any revision" : "any revision after \(range.after)"
        case range.after + 1: "revision \(range.after + 1)"
        case let last?: "revisions \(range.after + 1) to \(last)"
        }
      return "\(revisions): \(range.cause.text)"
    }
    let rest = report.lost.count - ranges.count
    return ranges + (rest > 0 ? ["and \(rest) more; -o json lists all"] : [])
      + (report.lacksAccess
        ? ["some of etcd's own users and roles: check 'etcdctl user list'"] : [])
  }

  private static func names(of keys: [Bytes]) -> [String] {
    let names = keys.prefix(listedMax).map { key in
      guard let object = RescuedObject(key: key) else {
        return String(decoding: key, as: UTF8.self)
      }
      return "\(object.resource)/\(object.name)" + (object.namespace.map { " in \($0)" } ?? "")
    }
    let rest = keys.count - names.count
    return names + (rest > 0 ? ["and \(rest) more; -o json lists all"] : [])
  }

  private var result: [String] {
    var lines = [
      "Wrote \(counted(report.keyCount, "key")) to \(file), at revision \(report.revision)."
    ]
    if report.isComplete {
      lines.append("It has every write that etcd acknowledged.")
    }
    if !report.lost.isEmpty {
      lines.append(
        "An object that was written in a lost revision is missing, is older, or exists again. So"
          + " repeat recent revocations, and apply your manifests again.")
    }
    if report.doubtful.contains(where: { $0.doubt == .mayBeDeleted && !$0.isIncluded }) {
      lines.append(
        "--keep-doubtful keeps what may have been deleted. Bindings, accounts and Secrets need"
          + " --keep KEY, with the keys from -o json.")
    }
    if report.unverifiedCount > 0, !report.damage.isEmpty {
      lines.append(
        "etcd's database has no checksums, so a flipped bit could go unnoticed in"
          + " \(counted(report.unverifiedCount, "value")).")
    }
    if report.mayHaveOrigin {
      lines.append(
        "This etcd was once restored, and nothing shows from which snapshot. If it was the given one, add --keep /."
      )
    } else if !report.isComplete {
      lines.append(
        "The directories of other members, or --snapshot with an older one, can add to it.")
    }
    return lines
  }

  private var nextSteps: [String] {
    let members = report.members.filter { !$0.isLearner && !$0.name.isEmpty }
    let own = members.count == 1 ? members.first : nil
    let cluster = members.flatMap { member in member.peerURLs.map { "\(member.name)=\($0)" } }
    let restore = [
      "--name", own?.name ?? "NAME",
      "--initial-advertise-peer-urls", own?.peerURLs.joined(separator: ",") ?? "URL",
      "--initial-cluster", cluster.isEmpty ? "NAME=URL" : cluster.joined(separator: ","),
    ]
    let place =
      own == nil ? "each control plane node, all with this file" : "the control plane node"
    let lacksMembers = report.lost.contains { $0.cause != .pages && $0.through == nil }
    let warning =
      "If a majority of the members still runs, it has newer data: replace the dead member instead."
    // Nothing may start after a failed step: on an empty directory, etcd begins an empty cluster.
    let steps = [
      "mv /etc/kubernetes/manifests /etc/kubernetes/manifests-stopped",
      "# Wait until 'crictl ps' shows neither etcd nor kube-apiserver\(own == nil ? " on any node" : "").",
      ShellWord.line(
        ["etcdutl", "snapshot", "restore", file, "--data-dir", "/var/lib/etcd/rescued"] + restore)
        + " &&",
      "  mkdir -p /var/lib/etcd/damaged &&",
      "  mv --backup=numbered /var/lib/etcd/member /var/lib/etcd/damaged/ &&",
      "  mv /var/lib/etcd/rescued/member /var/lib/etcd/ &&",
      "  mv -T /etc/kubernetes/manifests-stopped /etc/kubernetes/manifests",
    ]
    let names = [
      "NAME and URL are the node's --name and --initial-advertise-peer-urls in etcd.yaml.",
      "--initial-cluster must list just the nodes on which you restore.",
    ]
    return (lacksMembers ? [warning] : []) + section("Next, with kubeadm, on \(place):", steps)
      + (own == nil ? names : []) + ["etcdutl is in etcd's release archive and in its image."]
  }
}

extension LostWrites.Cause {
  fileprivate var text: String {
    switch self {
    case .beforeLog: "there is no database, and the log does not reach back to the start"
    case .pages: "their pages are damaged, and the log cannot replace them"
    case .hole(let entries):
      "the log lacks the entries \(entries.lowerBound) to \(entries.upperBound)"
    case .fork: "etcd has dropped entries from its log, in a repair or with --force-new-cluster"
    case .endOfLog: "the end of the log is damaged or missing"
    case .otherMembers(let given, let voters):
      "of \(voters) members, \(given) \(given == 1 ? "has" : "have") shown a whole log, and another"
        + " may have newer writes"
    }
  }
}

extension RescueDoubt {
  fileprivate var text: String {
    switch self {
    case .mayBeDeleted: "they may have been deleted"
    case .outdated: "they were changed or deleted later, and a newer version may be lost"
    case .damaged: "their values are damaged"
    case .uncertainWrite: "it is unknown whether their last request succeeded"
    case .disputed: "their values may be damaged"
    }
  }
}
