extension ResourceType {
  /// Whether it is one of Kubernetes' kinds, whose group is empty for the core ones.
  public func isA(_ kind: String, group: String = "") -> Bool {
    self.kind == kind && self.group == group
  }

  public static let namespaces = known("namespaces")

  /// One of Kubernetes' own types, which are always there.
  public static func known(_ name: String) -> ResourceType {
    guard let type = ResourceTable.kubernetes.type(named: name) else {
      fatalError("the table has no \(name)")
    }
    return type
  }
}

extension ResourceType {
  public static let serviceAccounts = known("serviceaccounts")
}
