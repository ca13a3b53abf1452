internal import Glibc
internal import KeelsonDocuments
internal import KeelsonPrimitives

/// The `auth-provider` entry of a kubeconfig's user. kubectl still has the one named `oidc`.
enum AuthProvider {
  /// Returns the ID token that kubectl has stored in the kubeconfig.
  ///
  /// Refreshing it would use up the refresh token, and only kubectl stores the new one.
  static func token(of provider: Value, in file: KubeconfigFiles) throws(ConnectionError) -> String
  {
    let name = provider.string("name")
    guard name == "oidc" else {
      throw file.failure("the auth-provider \"\(name)\" is not supported: use an exec plugin")
    }

    guard let token = provider["config"]?.setting("id-token"), !hasExpired(token) else {
      throw file.failure(
        "the auth-provider has no current id-token: run 'kubectl auth whoami' to refresh it")
    }
    return token
  }

  /// A token whose expiry cannot be read is left for the server to judge.
  private static func hasExpired(_ token: String) -> Bool {
    let parts = Bytes(token.utf8).split(separator: UInt8(ascii: "."))
    guard parts.count == 3, let payload = Base64.urlDecoded(parts[1]),
      let expiry = (try? Value(json: payload))?["exp"]?.integerValue
    else { return false }
    return expiry <= Int64(time(nil))
  }
}
