internal import KeelsonCommandRuntime

/// A flag that either all voters must have or none, because any of them may become the leader.
struct UniformFlag {
  /// Whether no member has the flag.
  let isUnused: Bool
  /// The names of the members without the flag.
  let lacking: [String]
  private let flag: String

  init(_ flag: String, on members: [(name: String, hasFlag: Bool)]) {
    self.flag = flag
    lacking = members.filter { !$0.hasFlag }.map(\.name)
    isUnused = lacking.count == members.count
  }

  /// Names the first member without the flag.
  var complaint: String? { lacking.first.map { "\($0) lacks \(flag)" } }
}
