extension DocumentLimits {
  /// Returns whether a reader with these limits accepts the depth and the number of nodes of a value.
  public func allow(_ value: Value) -> Bool {
    var nodesLeft = nodes
    func fits(_ value: Value, _ levels: Int) -> Bool {
      nodesLeft -= 1
      switch value {
      case .array(let elements): return levels > 0 && elements.allSatisfy { fits($0, levels - 1) }
      case .object(let object):
        return levels > 0 && object.members.allSatisfy { fits($0.value, levels - 1) }
      default: return true
      }
    }
    return fits(value, depth) && nodesLeft >= 0
  }
}
