internal import KeelsonCommandRuntime

/// Decides which volumes may bootstrap a release's cluster (ADR 23). It is kept outside of them.
///
/// Each pod with an empty volume enters a random ticket that it keeps in that volume. The last of
/// them closes the record. From then on only these tickets are valid, and each is used once.
struct BootstrapRecord: Equatable {
  enum Decision: Equatable {
    case bootstrap(size: Int)
    /// These pods have not reported an empty volume.
    case wait(for: [Int])
    case refuse
  }

  private static let format = "1"
  private static let ticketPrefix = "ticket-"

  private var generation = 0
  private var tickets: [Int: String] = [:]
  private var isClosed = false

  /// Parses the entries of the ConfigMap, which the chart creates without any.
  init(_ entries: [String: String]) throws(Failure) {
    if entries.isEmpty { return }
    guard entries["format"] == Self.format,
      let generation = entries["generation"].flatMap({ Int($0) }),
      let isClosed = entries["closed"].flatMap({ Bool($0) })
    else { throw Failure(.error, "the bootstrap record has an unknown format") }
    (self.generation, self.isClosed) = (generation, isClosed)
    for (name, ticket) in entries where name.hasPrefix(Self.ticketPrefix) {
      if let ordinal = Int(name.trimmingPrefix(Self.ticketPrefix)) { tickets[ordinal] = ticket }
    }
  }

  var entries: [String: String] {
    var entries = ["format": Self.format, "generation": "\(generation)", "closed": "\(isClosed)"]
    for (ordinal, ticket) in tickets { entries["\(Self.ticketPrefix)\(ordinal)"] = ticket }
    return entries
  }

  /// Enters an empty volume. The decision holds only once the changed record is stored.
  mutating func request(with ticket: String, _ pod: PodSettings) -> Decision {
    advance(to: pod.generation)
    // Outdated settings could name the wrong backup.
    guard pod.generation == generation else { return .refuse }

    if !isClosed {
      tickets[pod.ordinal] = ticket
      tickets = tickets.filter { $0.key < pod.replicas }
      let missing = (0..<pod.replicas).filter { tickets[$0] == nil }
      guard missing.isEmpty else { return .wait(for: missing) }
      isClosed = true
    }
    return tickets[pod.ordinal] == ticket ? .bootstrap(size: tickets.count) : .refuse
  }

  /// Records that a cluster exists, for volumes that are older than the record.
  mutating func close(_ pod: PodSettings) {
    advance(to: pod.generation)
    if !isClosed { (tickets, isClosed) = ([:], true) }
  }

  private mutating func advance(to newer: Int) {
    if newer > generation { (generation, tickets, isClosed) = (newer, [:], false) }
  }
}
