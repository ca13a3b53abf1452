import KeelsonCEL
import KeelsonPrimitives

/// A small data tree that stands in for the registry's values.
enum TestData: DataNode, ExpressibleByDictionaryLiteral, ExpressibleByArrayLiteral,
  ExpressibleByStringLiteral, ExpressibleByIntegerLiteral, ExpressibleByBooleanLiteral,
  ExpressibleByFloatLiteral, ExpressibleByNilLiteral
{
  case none
  case bool(Bool)
  case integer(Int64)
  case number(Double)
  case string(ByteString)
  case list([TestData])
  case map([(name: ByteString, value: TestData)])

  init(nilLiteral: ()) { self = .none }
  init(booleanLiteral boolValue: Bool) { self = .bool(boolValue) }
  init(integerLiteral number: Int64) { self = .integer(number) }
  init(floatLiteral number: Double) { self = .number(number) }
  init(stringLiteral text: String) { self = .string(ByteString(text)) }
  init(arrayLiteral elements: TestData...) { self = .list(elements) }
  init(dictionaryLiteral members: (ByteString, TestData)...) {
    self = .map(members.map { (name: $0.0, value: $0.1) })
  }

  var form: DataForm {
    switch self {
    case .none: .null
    case .bool(let boolValue): .bool(boolValue)
    case .integer(let number): .integer(number)
    case .number(let number): .number(number)
    case .string(let text): .string(text)
    case .list(let elements): .list(count: elements.count)
    case .map(let members): .map(count: members.count)
    }
  }

  func element(at index: Int) -> any DataNode {
    if case .list(let elements) = self { elements[index] } else { TestData.none }
  }

  func member(at index: Int) -> (name: ByteString, value: any DataNode) {
    if case .map(let members) = self { members[index] } else { ("", TestData.none) }
  }

  func member(named name: ByteString) -> (any DataNode)? {
    if case .map(let members) = self { members.first { $0.name == name }?.value } else { nil }
  }
}
