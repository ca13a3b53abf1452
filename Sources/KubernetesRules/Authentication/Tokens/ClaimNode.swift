internal import KeelsonAPIMachinery
internal import KeelsonCEL
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// A token's claims or the mapped user, as the expressions of kube-apiserver see them.
///
/// Every number is a double. Names are unescaped at each lookup, so `claims.is__dash__blocked` and
/// `claims["is-blocked"]` are the same claim.
struct ClaimNode: DataNode {
  private let value: Value
  private var isRoot = false

  init(root: Value) { (value, isRoot) = (root, true) }

  private init(_ value: Value) { self.value = value }

  var form: DataForm {
    if case .integer(let number) = value { return .number(Double(number)) }
    return ExpressionNode(value).form
  }

  func element(at index: Int) -> any DataNode { ClaimNode(value.elements?[index] ?? .null) }

  func member(at index: Int) -> (name: ByteString, value: any DataNode) {
    guard let member = value.object?.members[index] else { return ("", ClaimNode(.null)) }
    return (member.name, ClaimNode(member.value))
  }

  func member(named name: ByteString) -> (any DataNode)? {
    // An invalid escape sequence names no claim. In nested objects it stands for itself.
    guard let key = FieldEscaping.unescaped(name) ?? (isRoot ? nil : name) else { return nil }
    return value[key].map { ClaimNode($0) }
  }
}
