internal import KeelsonDocuments
internal import KeelsonPrimitives

public struct ResourceList: Equatable, Sendable {
  private var quantities: [ByteString: Quantity] = [:]

  init() {}

  init(_ map: Value?) {
    for member in map?.object?.members ?? [] {
      quantities[member.name] = member.value.string.flatMap { Quantity($0) }
    }
  }

  init(_ name: ByteString, _ amount: Quantity) { quantities[name] = amount }

  var names: [ByteString] { quantities.keys.sorted() }

  var isEmpty: Bool { quantities.isEmpty }

  subscript(name: ByteString) -> Quantity? {
    get { quantities[name] }
    set { quantities[name] = newValue }
  }

  /// The list as an object of canonical quantities.
  var value: Value {
    var map = Value.Object()
    for name in names { map[name] = (quantities[name]?.canonical).map(Value.string) }
    return .object(map)
  }

  /// The list as error messages show it: `pods=1,services=2`.
  var text: ByteString {
    names.map { "\($0)=\(quantities[$0]?.canonical ?? "")" }.joined(separator: ",")
  }

  mutating func add(_ others: ResourceList) {
    quantities.merge(others.quantities) { $0.adding($1) }
  }

  func times(_ count: Int) -> ResourceList {
    var (sum, power, rest) = (ResourceList(), self, count)
    while rest > 0 {
      if rest & 1 == 1 { sum.add(power) }
      rest >>= 1
      if rest > 0 { power.add(power) }
    }
    return sum
  }

  /// Raises each quantity to the one in `others`, if that is greater.
  mutating func raise(to others: ResourceList) {
    quantities.merge(others.quantities) { $0.billionths < $1.billionths ? $1 : $0 }
  }

  /// Subtracts `others`, and drops the resources that have nothing left.
  func remainder(without others: ResourceList) -> ResourceList {
    let none = Quantity(0)
    var rest = self
    for (name, amount) in quantities {
      rest[name] = amount.remainder(without: others[name] ?? none)
    }
    return rest
  }

  func filter(_ isWanted: (ByteString) -> Bool) -> ResourceList {
    var rest = self
    rest.quantities = quantities.filter { isWanted($0.key) }
    return rest
  }

  /// Compares quantities by value, regardless of their format.
  public static func == (left: ResourceList, right: ResourceList) -> Bool {
    left.quantities.count == right.quantities.count
      && left.quantities.allSatisfy { $0.value.billionths == right[$0.key]?.billionths }
  }
}
