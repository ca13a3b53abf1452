internal import KeelsonAPIMachinery
internal import KeelsonClient
internal import KeelsonHTTPTransport
internal import KeelsonKubernetesConnection
internal import KeelsonPrimitives
internal import KeelsonSerialization

// The modules that throw these errors also serve programs with other flags, so they give no advice.

extension KeelsonError: AdvisingError {
  package var advice: Advice? {
    if connectionErrors[Settings.defaultEndpoint] == .refused {
      return """
        A member with the Kubernetes API listens on a socket by default. For the package's \
        service, start it and use sudo. Otherwise give --endpoints unix://DATA-DIR/etcd.sock.
        """
    }
    return connectionErrors.values.contains(.otherName) ? .certificateName : nil
  }
}

extension ConnectionError: AdvisingError {
  package var advice: Advice? {
    switch cause {
    case .unknownContext: "'kubectl config get-contexts' lists the contexts."
    case .certificateForOtherName: .certificateName
    case nil: nil
    }
  }
}

extension StoreFailure: AdvisingError {
  package var advice: Advice? { (cause as? any AdvisingError)?.advice }
}

extension Advice {
  fileprivate static let certificateName: Advice = """
    Use a name that the server's certificate has. To add a name for the Kubernetes API, put it \
    into --kube-cert-sans on each member, and restart the members.
    """

  static let memberIDs: Advice =
    "Give an ID from the first column of 'keelsonctl member list', not a member's name."

  static let labelSelector: Advice =
    "Write a selector as in -l app=web,tier!=db or -l 'app in (web,shop)'."

  static let missingSet: Advice =
    "Check the name, and the namespace in -n. '\(Invocation.kube) applyset list -A' shows all sets."

  /// It names no whole command, which would lose the source and the moment of the user's.
  /// - Parameter listing: the command that shows a list if it gets no name.
  static func missingObject(listing: String = "get") -> Advice {
    "Check the name, and its namespace if it has one. Without a name, '\(listing)' shows a list."
  }
}

extension Failure {
  static func unknownKind(_ word: String, in table: ResourceTable) -> Failure {
    Failure(
      .error, String(table.errorMessage(word: ByteString(word))),
      advice: "'\(Invocation.kube) api-resources' lists the kinds. Name an object as KIND/NAME.")
  }
}
