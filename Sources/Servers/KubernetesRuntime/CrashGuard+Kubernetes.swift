package import KeelsonAPIMachinery
internal import KeelsonControllers
package import KeelsonMember
package import KeelsonPrimitives

extension CrashGuard: KeyGuard {
  /// Runs work without which a request cannot be decided, or throws if the key is skipped.
  package func require<Output>(_ key: Bytes, _ body: () -> Output) throws(APIError) -> Output {
    guard let output = run(for: key, body) else { throw .skippedKey }
    return output
  }
}
