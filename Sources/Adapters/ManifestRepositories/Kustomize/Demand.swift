internal import KeelsonDocuments
internal import KeelsonPrimitives

/// Decides which folders are built. The others add no object to their clusters.
///
/// A run of kustomize takes tenths of a second, and a commit hook names a few files. So a folder is
/// built only if the input has a part in it, if it may hold rules or lead to other folders, or if it
/// may hold an object that an earlier pass has missed.
struct Demand {
  let input: Input

  private var kinds: Set<ByteString>
  private var names: Set<ObjectName> = []
  private var wantsAll = false

  private static let ruleKinds: Set<ByteString> = [
    "AppProject", "ArtifactGenerator", "CustomResourceDefinition", "GitRepository", "LimitRange",
    "Namespace", "PriorityClass", "RuntimeClass", "MutatingAdmissionPolicy",
    "MutatingAdmissionPolicyBinding", "ValidatingAdmissionPolicy",
    "ValidatingAdmissionPolicyBinding",
  ]

  /// - Parameter parameterKinds: those that admission policies take their parameters from.
  init(of input: Input, parameterKinds: Set<ByteString>) {
    self.input = input
    kinds = Self.ruleKinds.union(Sync.leadingKinds).union(parameterKinds)
  }

  func wants(_ build: Build, in index: FileIndex) -> Bool {
    let files = build.parts.all
    if wantsAll || files.contains(where: input.contains) { return true }
    if build.causes.contains(where: input.contains), !files.allSatisfy(input.excludes) {
      return true
    }
    if build.plan?.hasHiddenObjects == true { return true }

    let kustomizations = build.parts.settings.filter { index.kustomization(at: $0) != nil }
    return (build.parts.resources + kustomizations).contains { file in
      let summary = index.summary(of: file)
      return summary.syntaxError != nil || !summary.kinds.isDisjoint(with: kinds)
        || summary.names.contains { written in names.contains { written.mayBecome($0) } }
    }
  }

  /// Returns the demand for another pass; nil if that would build nothing more.
  /// - Parameter isError: whether a missing object would fail the run. A patch can give any object
  ///   its name, so only all builds together can prove that.
  func widened(by missing: Set<ObjectName>, isError: Bool) -> Demand? {
    var wider = self
    if !missing.isSubset(of: names) {
      wider.names.formUnion(missing)
    } else if isError, !wantsAll {
      wider.wantsAll = true
    } else {
      return nil
    }
    return wider
  }
}

extension ObjectName {
  /// Whether a prefix, a suffix and the values of variables can turn this name into another.
  fileprivate func mayBecome(_ other: ObjectName) -> Bool {
    guard kind == other.kind else { return false }
    let parts = name.split(separator: "${", omittingEmptySubsequences: false).enumerated()
    return parts.allSatisfy { index, part in
      let fixed = index == 0 ? part : part.drop { $0 != "}" }.dropFirst()
      return fixed.isEmpty || other.name.contains(ByteString(fixed))
    }
  }
}
