internal import KeelsonPrimitives

/// The CEL functions for semantic versions.
///
/// Source: "Kubernetes semver library" in https://kubernetes.io/docs/reference/using-api/cel.
enum VersionFunctions {
  static let all: [Function] = reading + numbers + comparisons

  private static let reading: [Function] =
    [
      Function("semver(string) -> kubernetes.Semver", version),
      Function("semver(string, bool) -> kubernetes.Semver", version),
      Function("isSemver(string) -> bool") { .bool(try parse($0, &$1) != nil) },
      Function("isSemver(string, bool) -> bool") { .bool(try parse($0, &$1) != nil) },
    ]

  private static let numbers: [Function] = [
    number("major", 0), number("minor", 1), number("patch", 2),
  ]

  private static let comparisons: [Function] = Function.comparisons("kubernetes.Semver") {
    values, frame in
    let (left, right) = (try own(values, 0), try own(values, 1))
    try frame.traverse(min(left.partCount, right.partCount))
    return left.compare(to: right)
  }

  private static func number(_ name: ByteString, _ position: Int) -> Function {
    Function("(kubernetes.Semver).\(name)() -> int") { values, _ in
      .int(Int64(clamping: try own(values, 0).numbers[position]))
    }
  }

  private static func parse(
    _ values: [ExpressionValue], _ frame: inout Frame
  ) throws -> SemanticVersion? {
    let text = try values.string(0, &frame)
    return SemanticVersion(text, isNormalizing: values.count > 1 ? try values[1].truth : false)
  }

  private static func version(
    _ values: [ExpressionValue], _ frame: inout Frame
  ) throws -> ExpressionValue {
    guard let version = try parse(values, &frame) else {
      throw EvaluationError("\(quoted(try values.string(0))) is no semantic version")
    }
    return .extended(.version(version))
  }

  private static func own(_ values: [ExpressionValue], _ index: Int) throws -> SemanticVersion {
    if case .version(let version) = try values.extended(index) { return version }
    throw EvaluationError.noOverload
  }
}
