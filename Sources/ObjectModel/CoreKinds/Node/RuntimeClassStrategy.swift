internal import KeelsonAPIMachinery
internal import KeelsonAPITypes
internal import KeelsonDocuments
internal import KeelsonPrimitives

struct RuntimeClassStrategy: ResourceStrategy {
  typealias Object = RuntimeClass

  static let traits = KindTraits {
    $0.allowsCreateOnUpdate = true
    $0.allowsUnconditionalUpdate = false
    $0.finalizerDomains = .optional
  }

  static let immutableFields: [Object.Field] = [\.handler]

  static let typeRules: [TypeRule] = [
    .fields(RuntimeClass.self, rules: [\.handler: .label]),
    .fields(Scheduling.self, rules: [\.nodeSelector: .labels]),
    // The overhead follows the rules for a container's limits, and errors name it so.
    .check(Overhead.self) { $0.checkOverhead($1.podFixed) },
    .check(Scheduling.self) { checker, scheduling in
      var seen: Set<Toleration> = []
      checker.each(\.tolerations, of: scheduling) {
        if !seen.insert($2.withoutDuration).inserted { $0.duplicate("", $2.raw) }
      }
    },
  ]
}

extension RuntimeClassStrategy: TableStrategy {
  static let cells: [ByteString: CellOf<RuntimeClass>] = [
    "Handler": { object, _ in object.handler }
  ]
}
