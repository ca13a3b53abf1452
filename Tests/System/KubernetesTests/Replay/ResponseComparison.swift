import KeelsonKubernetesRecordings
import KeelsonPrimitives

import KeelsonDocuments

/// A difference between a response and the recorded one.
struct ResponseDifference: Hashable, CustomStringConvertible {
  /// Field names and list indexes, such as `items.0.spec`.
  var path: String
  /// Nil if the value is absent.
  var recorded: String?
  var found: String?

  var description: String {
    "\(path): \(found?.prefix(300) ?? "nothing"), not \(recorded?.prefix(300) ?? "nothing")"
  }
}

/// Compares responses, and learns which actual values correspond to the recording's random ones.
struct ResponseComparison {
  /// The recorded values, keyed by their actual counterparts: UIDs, ClusterIPs, and generated names.
  private var names: [String: String]
  private var recorded: Set<String> = []
  /// Resource versions up to this revision are each server's own, so any two of them count as equal.
  private let firstRevision: Int64

  init(names: [String: String] = [:], firstRevision: Int64 = 0) {
    self.names = names
    self.firstRevision = firstRevision
  }

  /// Returns all differences between two documents, including the order of fields.
  mutating func differences(
    _ wanted: OrderedValue, _ found: OrderedValue, at path: String = ""
  ) -> [ResponseDifference] {
    func below(_ name: String) -> String { path.isEmpty ? name : path + "." + name }
    switch (wanted, found) {
    case (.object(let left), .object(let right)):
      var all: [ResponseDifference] = []
      for member in left {
        if let other = right.first(where: { $0.name == member.name }) {
          all += differences(member.value, other.value, at: below(String(member.name)))
        } else {
          all.append(
            .init(path: below(String(member.name)), recorded: String(member.value.jsonText)))
        }
      }
      let names = Set(left.map(\.name))
      for member in right where !names.contains(member.name) {
        all.append(.init(path: below(String(member.name)), found: String(member.value.jsonText)))
      }
      if all.isEmpty, left.map(\.name) != right.map(\.name) {
        let orders = [left, right].map { $0.map(\.name).joined(separator: " ") }
        all.append(
          .init(path: below("order"), recorded: String(orders[0]), found: String(orders[1])))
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
          all.append(.init(path: below("\(place)"), recorded: String(left[place].jsonText)))
        } else if place >= left.count {
          all.append(.init(path: below("\(place)"), found: String(right[place].jsonText)))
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
      return [.init(path: path, recorded: String(wanted.jsonText), found: String(found.jsonText))]
    }
  }

  /// Returns a sort key for lists that are ordered by time or by binding; nil for all others.
  private static func order(at path: String) -> ((OrderedValue) -> String)? {
    if path.hasSuffix("managedFields") {
      return { entry in
        ["manager", "operation", "subresource"].map { String(entry[$0]?.text ?? "") }.joined(
          separator: " ")
      }
    }
    let isOfRules = ["status.resourceRules", "status.nonResourceRules"].contains(path)
    return isOfRules ? { String($0.jsonText) } : nil
  }

  private static func text(_ scalar: OrderedValue) -> String? {
    scalar.text.map(String.init) ?? scalar.value.integerValue.map(String.init)
  }

  /// Returns whether two strings are equal, ignoring the parts that vary between runs.
  private mutating func isSame(_ wanted: String, _ found: String, at path: String) -> Bool {
    if names[found] == wanted { return true }
    // Some strings contain the server's address.
    if names.contains(where: {
      $0.key.contains(":") && found.replacing($0.key, with: $0.value) == wanted
    }) {
      return true
    }
    if wanted.wholeMatch(of: Self.time) != nil, found.wholeMatch(of: Self.time) != nil {
      return true
    }
    // If several bindings allow a request, either server may name any of them.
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
    return Recordings.masked(ByteString(wanted)) == Recordings.masked(ByteString(found))
  }

  /// Replaces the UIDs in recorded text or protobuf with the actual ones.
  func replaced(_ recorded: Bytes) -> Bytes {
    Self.exchangingUIDs(of: recorded, by: Dictionary(uids.map { ($1, $0) }) { first, _ in first })
  }

  /// Replaces the UIDs in an actual response with the recorded ones.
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

  /// Fields whose values a server chooses at random.
  private static let drawn = ["uid", "clusterIP", "clusterIPs", "nodePort", "token"]

  nonisolated(unsafe) private static let time = /[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9:.]+Z/
  nonisolated(unsafe) private static let age = /([0-9]+[smhdy])+|<invalid>/
}
