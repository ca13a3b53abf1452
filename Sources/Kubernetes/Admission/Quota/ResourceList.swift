internal import Documents

/// How much there is of some resources, by their names.
public struct ResourceList: Sendable {
  private var quantities: [String: Quantity] = [:]

  /// Nothing.
  init() {}

  /// Reads a map of amounts.
  init(_ map: Value?) {
    for member in map?.object?.members ?? [] {
      quantities[member.name] = member.value.text.flatMap { Quantity($0) }
    }
  }

  /// One amount.
  init(_ name: String, _ amount: Quantity) { quantities[name] = amount }

  /// The names, in order.
  var names: [String] { quantities.keys.sorted() }

  /// Whether nothing is named.
  var isEmpty: Bool { quantities.isEmpty }

  subscript(name: String) -> Quantity? {
    get { quantities[name] }
    set { quantities[name] = newValue }
  }

  /// As a map, in the one way in which the API writes amounts.
  var value: Value {
    var map = Value.Object()
    for name in names { map[name] = (quantities[name]?.canonical).map(Value.string) }
    return .object(map)
  }

  /// As messages have it: `pods=1,services=2`.
  var text: String {
    names.map { "\($0)=\(quantities[$0]?.canonical ?? "")" }.joined(separator: ",")
  }

  /// Adds further amounts.
  mutating func add(_ others: ResourceList) {
    quantities.merge(others.quantities) { $0.adding($1) }
  }

  /// Several times as much of each.
  func times(_ count: Int) -> ResourceList {
    var (sum, power, rest) = (ResourceList(), self, count)
    while rest > 0 {
      if rest & 1 == 1 { sum.add(power) }
      rest >>= 1
      if rest > 0 { power.add(power) }
    }
    return sum
  }

  /// Puts the larger amount in the place of each smaller one.
  mutating func raise(to others: ResourceList) {
    quantities.merge(others.quantities) { $0.billionths < $1.billionths ? $1 : $0 }
  }

  /// What is left without other amounts; nothing is named of which nothing is.
  func remainder(without others: ResourceList) -> ResourceList {
    let none = Quantity(0)
    var rest = self
    for (name, amount) in quantities {
      rest[name] = amount.remainder(without: others[name] ?? none)
    }
    return rest
  }

  /// Those with some names.
  func filter(_ isWanted: (String) -> Bool) -> ResourceList {
    var rest = self
    rest.quantities = quantities.filter { isWanted($0.key) }
    return rest
  }
}

extension ResourceList: Equatable {
  /// Whether the same is named, and as much of it, however that is written.
  public static func == (left: ResourceList, right: ResourceList) -> Bool {
    left.quantities.count == right.quantities.count
      && left.quantities.allSatisfy { $0.value.billionths == right[$0.key]?.billionths }
  }
}
