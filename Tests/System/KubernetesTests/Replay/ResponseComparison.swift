import KubernetesRecordings
import Primitives

@testable import Documents

/// Where an answer is another one than was recorded.
struct ResponseDifference: Hashable, CustomStringConvertible {
  /// Names of members and places in lists, such as `items.0.spec`.
  var path: String
  /// Nil: there is nothing.
  var recorded: String?
  var found: String?

  var description: String {
    "\(path): \(found?.prefix(300) ?? "nothing"), not \(recorded?.prefix(300) ?? "nothing")"
  }
}

/// Compares answers, and learns what stands here for what was drawn at random there.
struct ResponseComparison {
  /// What was recorded, by what is found in its place: uids, addresses of services, names with a random end.
  private var names: [String: String]
  private var recorded: Set<String> = []
  /// What was written up to this revision got the server's own ones.
  private let firstRevision: Int64

  init(names: [String: String] = [:], firstRevision: Int64 = 0) {
    self.names = names
    self.firstRevision = firstRevision
  }

  /// All differences between two documents, members out of order included.
  mutating func differences(
    _ wanted: OrderedValue, _ found: OrderedValue, at path: String = ""
  ) -> [ResponseDifference] {
    func below(_ name: String) -> String { path.isEmpty ? name : path + "." + name }
    switch (wanted, found) {
    case (.object(let left), .object(let right)):
      var all: [ResponseDifference] = []
      for member in left {
        if let other = right.first(where: { $0.name == member.name }) {
          all += differences(member.value, other.value, at: below(member.name))
        } else {
          all.append(.init(path: below(member.name), recorded: member.value.jsonText))
        }
      }
      let names = Set(left.map(\.name))
      for member in right where !names.contains(member.name) {
        all.append(.init(path: below(member.name), found: member.value.jsonText))
      }
      if all.isEmpty, left.map(\.name) != right.map(\.name) {
        let orders = [left, right].map { $0.map(\.name).joined(separator: " ") }
        all.append(.init(path: below("order"), recorded: orders[0], found: orders[1]))
      }
      return all
    case (.array(var left), .array(var right)):
      if let order = Self.order(at: path) {
        left.sort { order($0) < order($1) }
        right.sort { order($0) < order($1) }
      }
      var all: [ResponseDifference] = []
      for place in 0..<max(left.count, right.count) {
        if place >= right.count {
          all.append(.init(path: below("\(place)"), recorded: left[place].jsonText))
        } else if place >= left.count {
          all.append(.init(path: below("\(place)"), found: right[place].jsonText))
        } else {
          all += differences(left[place], right[place], at: below("\(place)"))
        }
      }
      return all
    default:
      if wanted.jsonText == found.jsonText { return [] }
      if let left = Self.text(wanted), let right = Self.text(found), isSame(left, right, at: path) {
        return []
      }
      return [.init(path: path, recorded: wanted.jsonText, found: found.jsonText)]
    }
  }

  /// By what lists are ordered whose own order is that of times, or of bindings; nil for all others.
  private static func order(at path: String) -> ((OrderedValue) -> String)? {
    if path.hasSuffix("managedFields") {
      return { entry in
        ["manager", "operation", "subresource"].map { entry[$0]?.text ?? "" }.joined(separator: " ")
      }
    }
    let isOfRules = ["status.resourceRules", "status.nonResourceRules"].contains(path)
    return isOfRules ? { $0.jsonText } : nil
  }

  private static func text(_ scalar: OrderedValue) -> String? {
    scalar.text ?? scalar.value.integerValue.map(String.init)
  }

  /// Whether two texts say the same, but for what is another one each time.
  private mutating func isSame(_ wanted: String, _ found: String, at path: String) -> Bool {
    if names[found] == wanted { return true }
    // Some texts hold the server's address.
    if names.contains(where: {
      $0.key.contains(":") && found.replacing($0.key, with: $0.value) == wanted
    }) {
      return true
    }
    if wanted.wholeMatch(of: Self.time) != nil, found.wholeMatch(of: Self.time) != nil {
      return true
    }
    // Of several bindings that allow something either names any one.
    let reason = "RBAC: allowed by "
    if wanted.hasPrefix(reason), found.hasPrefix(reason) { return true }
    let words = path.split(separator: ".")
    if words.last == "resourceVersion", let left = Int64(wanted), let right = Int64(found) {
      return left <= firstRevision && right <= firstRevision
    }
    if words.contains("cells") {
      return wanted.wholeMatch(of: Self.age) != nil && found.wholeMatch(of: Self.age) != nil
    }
    let isDrawn = words.suffix(2).contains { Self.drawn.contains(String($0)) }
    if isDrawn, names[found] == nil, !recorded.contains(wanted) {
      names[found] = wanted
      recorded.insert(wanted)
      return true
    }
    return Recordings.masked(wanted) == Recordings.masked(found)
  }

  /// What was recorded, text or protobuf, with the uids that objects have here.
  func replaced(_ recorded: Bytes) -> Bytes {
    Self.exchangingUIDs(of: recorded, by: Dictionary(uids.map { ($1, $0) }) { first, _ in first })
  }

  /// What was found, with the uids that objects had there.
  func restored(_ found: Bytes) -> Bytes { Self.exchangingUIDs(of: found, by: uids) }

  private var uids: [Bytes: Bytes] {
    Dictionary(
      uniqueKeysWithValues: names.filter { $0.key.utf8.count == 36 }.map {
        (Bytes($0.key.utf8), Bytes($0.value.utf8))
      })
  }

  private static func exchangingUIDs(of bytes: Bytes, by uids: [Bytes: Bytes]) -> Bytes {
    var result = bytes
    let hyphen = UInt8(ascii: "-")
    var place = 0
    while place + 36 <= bytes.count {
      if bytes[place + 8] == hyphen, bytes[place + 13] == hyphen, bytes[place + 18] == hyphen,
        bytes[place + 23] == hyphen, let other = uids[Bytes(bytes[place..<place + 36])]
      {
        result.replaceSubrange(place..<place + 36, with: other)
        place += 35
      }
      place += 1
    }
    return result
  }

  /// Members whose values a server draws at random.
  private static let drawn = ["uid", "clusterIP", "clusterIPs", "nodePort", "token"]

  nonisolated(unsafe) private static let time = /[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9:.]+Z/
  nonisolated(unsafe) private static let age = /([0-9]+[smhdy])+|<invalid>/
}
