internal import CKeelsonBuildCommit
internal import KeelsonPrimitives

extension Version {
  /// The commit that `make build` has built, or `unknown`.
  static let commit = unsafe String(cString: keelson_build_commit())
}
