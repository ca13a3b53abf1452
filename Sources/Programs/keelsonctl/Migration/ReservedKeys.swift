internal import KeelsonClient
internal import Primitives
internal import Registry

/// The keys under `/keelson/` that a copy between two stores neither writes, deletes nor compares.
///
/// They hold the destination's CA, token signing keys and revocations. Replacing them would invalidate all of its credentials.
struct ReservedKeys: Sendable {
  static let prefix = Bytes("/keelson/".utf8)
  private static let credentials = [
    StoredAuthority.key, StoredTokenKeys.key, StoredRevocations.key,
  ]

  /// Whether the source's credentials are copied nevertheless.
  private(set) var copiesCredentials = false
  /// Whether both stores have a CA, and not the same one.
  private(set) var haveDifferentAuthorities = false

  /// Reserves every key under the prefix.
  init() {}

  /// Exempts the credentials if the source has a CA, and the destination has none or the same one. Then the destination loses
  /// nothing, and without the source's revocations it would accept revoked certificates.
  init(source: StoreClient, destination: StoreClient) async throws(KeelsonError) {
    do throws(KeelsonError) {
      guard let theirs = try await source.get(StoredAuthority.key) else { return }
      let ours = try await destination.get(StoredAuthority.key)
      haveDifferentAuthorities =
        ours.map {
          StoredAuthority($0.value)?.certificate != StoredAuthority(theirs.value)?.certificate
        } ?? false
      copiesCredentials = !haveDifferentAuthorities
    } catch {
      // A user who cannot read the CA can still copy other keys.
      if error.code != .permissionDenied { throw error }
    }
  }

  func contains(_ key: Bytes) -> Bool {
    key.starts(with: Self.prefix) && !(copiesCredentials && Self.credentials.contains(key))
  }

  /// Whether an operation on a single key changes a reserved one.
  func areChanged(by operation: Operation) -> Bool {
    switch operation {
    case .put(let put): contains(put.key)
    case .delete(let deletion): contains(deletion.keys.key)
    case .range, .transaction: false
    }
  }
}
