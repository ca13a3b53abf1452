public import KeelsonAPIMachinery

/// The outcome of an authorization.
///
/// A *veto* comes from a webhook that ends the chain of authorizers, by a denial or by a failure
/// under the policy `Deny`. Without one, all authorizers were asked and none has allowed the request.
public enum AuthorizationDecision: Equatable, Sendable {
  case allowed
  case denied(isVeto: Bool)
  case failed(APIError, isVeto: Bool)

  package var isVeto: Bool {
    switch self {
    case .allowed: false
    case .denied(let isVeto), .failed(_, let isVeto): isVeto
    }
  }

  /// The failure that has kept the later authorizers from deciding.
  package var blockingFailure: APIError? {
    guard case .failed(let error, isVeto: true) = self else { return nil }
    return error
  }
}
