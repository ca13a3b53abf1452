extension DocumentLimits {
  /// Returns whether a reader with these limits accepts the depth and the number of nodes of a value.
  public func allow(_ value: Value) -> Bool {
    var nodesLeft = nodes - 1
    return value.fits(levels: depth, &nodesLeft) && nodesLeft >= 0
  }
}

extension Value {
  /// Returns whether the value has at most so many levels, and subtracts its descendants from `nodesLeft`.
  fileprivate func fits(levels: Int, _ nodesLeft: inout Int) -> Bool {
    switch self {
    case .array(let array):
      if levels <= 0 { return false }
      nodesLeft -= array.count
      let elements = array.span
      for index in elements.indices where !elements[index].fits(levels: levels - 1, &nodesLeft) {
        return false
      }
    case .object(let object):
      if levels <= 0 { return false }
      nodesLeft -= object.count
      let members = object.members.span
      for index in members.indices where !members[index].value.fits(levels: levels - 1, &nodesLeft)
      {
        return false
      }
    default: break
    }
    return true
  }
}
