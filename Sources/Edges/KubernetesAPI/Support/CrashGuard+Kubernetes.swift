internal import APIMachinery
internal import Controllers
package import Member
internal import Primitives

extension CrashGuard: KeyGuard {
  /// Runs work without which a request cannot be decided, or throws if the key is skipped.
  func require<Output>(_ key: Bytes, _ body: () -> Output) throws(APIError) -> Output {
    guard let output = run(for: key, body) else { throw .skippedKey }
    return output
  }
}
