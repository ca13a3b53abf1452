internal import Primitives

/// kube-apiserver's writes: transactions that compare the revision of the key.
struct TransactionWorkload: Workload {
  let id = "txn"

  func run(_ bench: Bench) async throws {
    var section = Report.Section(
      title: "Transactions of a kube-apiserver",
      text: """
        These are the transactions with which a kube-apiserver writes. Create compares the key's \
        revision with 0. Update and delete compare it with the revision of the last write, and \
        read the key if it differs. The table calls such updates and deletions guarded. Each transaction must succeed. \
        Before each deletion, a request creates the object.
        """)
    let steps: [(String, String, ObjectTraffic.Steps)] = [
      ("create", "create", .create), ("update", "guarded update", .update),
      ("delete", "create and guarded delete in turn", .createAndDelete),
    ]
    try await bench.withServers { servers in
      for (name, title, kind) in steps {
        let rows = [(1, 1), (10, 10)].map { connections, depth in
          LoadRow(
            "txn-\(name)-\(connections)x\(depth)", title, connections, depth,
            keys: kind == .create ? 0 : bench.defaultKeys, valueBytes: 1_024)
        }
        await bench.measure(rows, servers, into: &section) { row, _ in
          ObjectTraffic(
            row.id, kind, clients: row.shape.connections * row.shape.depth, keys: bench.defaultKeys)
        }
      }
    }
    for index in section.rows.indices where section.rows[index][3] == "0" {
      section.rows[index][3] = "new ones"
    }
    bench.report.add(section)
  }
}

/// Writes of objects. Each client has its own keys, so transactions never conflict.
final class ObjectTraffic: Traffic {
  /// The sequence of operations on each key.
  enum Steps: Sendable, Hashable {
    /// Each key is created.
    case create
    /// Each key is created once, and updated from then on.
    case update
    /// Each key is created and then deleted.
    case createAndDelete
  }

  private struct Client {
    var key: Bytes = []
    var index = 0
    /// The mod revisions of the client's keys; 0 if a key does not exist.
    var revisions: [Int64]
    var isDeletion = false
  }

  private let steps: Steps
  private let prefix: Bytes
  private let value = KeySpace(count: 1, valueBytes: 1_024).value
  private var clients: [Client]
  private var created = 0
  private(set) var writes = 0

  init(_ name: String, _ steps: Steps, clients: Int, keys: Int) {
    self.steps = steps
    prefix = Bytes("/registry/\(name)/".utf8)
    let own = steps == .update ? max(1, keys / clients) : 1
    self.clients = [Client](
      repeating: Client(revisions: [Int64](repeating: 0, count: own)), count: clients)
  }

  func request(_ client: Int) -> (method: String, message: Bytes) {
    (Methods.transaction, step(client))
  }

  private func step(_ number: Int) -> Bytes {
    clients[number].index = (clients[number].index + 1) % clients[number].revisions.count
    let index = clients[number].index
    let revision = clients[number].revisions[index]
    switch steps {
    case .create:
      created += 1
      return Requests.create(prefix + Bytes("\(created)".utf8), value)
    case .update:
      let key = prefix + Bytes("\(number)/\(index)".utf8)
      return revision == 0
        ? Requests.create(key, value) : Requests.update(key, value, at: revision)
    case .createAndDelete:
      clients[number].isDeletion = revision != 0
      if revision != 0 { return Requests.delete(clients[number].key, at: revision) }
      created += 1
      clients[number].key = prefix + Bytes("\(created)".utf8)
      return Requests.create(clients[number].key, value)
    }
  }

  func isCorrect(_ response: Bytes, _ client: Int) -> Bool {
    guard Responses.number(2, response) == 1, let revision = Responses.revision(response) else {
      return false
    }
    clients[client].revisions[clients[client].index] = clients[client].isDeletion ? 0 : revision
    writes += 1
    return true
  }
}
