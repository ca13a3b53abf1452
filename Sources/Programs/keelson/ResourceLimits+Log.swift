internal import KeelsonLinuxEnvironment
internal import Logging

extension ResourceLimits {
  /// Returns the limits as log fields.
  /// - Parameter memoryBudget: bytes for keys and their latest values.
  func metadata(memoryBudget: Int) -> Logger.Metadata {
    [
      "threads": "\(threads)", "processors": "\(processors)",
      "processors-by": "\(processorsSource)", "memory-mib": "\(memoryBytes >> 20)",
      "memory-by": "\(memorySource)", "memory-budget-mib": "\(memoryBudget >> 20)",
    ]
  }
}
