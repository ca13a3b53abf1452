public import KeelsonAPIMachinery
package import KeelsonDocuments
public import KeelsonPrimitives

public enum TokenResult: Sendable {
  /// The token is valid. `audiences` lists the requested audiences that it is valid for.
  case user(UserInfo, audiences: [ByteString])
  case unauthenticated(ByteString?)

  /// Creates the result for a token without audiences of its own, which is valid for the API audiences only.
  public init(
    _ user: UserInfo?, for audiences: [ByteString], _ rules: TokenRules
  ) {
    let shared = rules.audiences.filter { audiences.contains($0) }
    if let user, !shared.isEmpty {
      self = .user(user, audiences: shared)
    } else {
      self = .unauthenticated(nil)
    }
  }
}

extension UserInfo {
  /// The key in `extra` that identifies the certificate or token of a request.
  package static let credentialID = "authentication.kubernetes.io/credential-id"

  /// Sets `extra` from a JSON map of string lists.
  package mutating func setExtra(_ map: Value?) {
    extra = (map?.object?.members ?? []).map {
      ($0.name, $0.value.elements?.compactMap(\.string) ?? [])
    }
  }
}
