import KeelsonTestSupport
import Testing

@Suite("All sequences of disasters in a cluster that has changed since its first day")
struct AgedExplorationTests {
  /// In the second and the third, the oldest machine's flags name no other current member.
  static let histories: [[JoinModel.Change]] = [
    [],
    [.replace(1), .replace(1)],
    [.move(1), .move(1)],
    [.replace(0), .move(0), .replace(0)],
  ]

  @Test("keep the invariants", arguments: [1, 3], histories)
  func invariants(founders: Int, history: [JoinModel.Change]) throws {
    for installation in [JoinModel.Installation.flags, .record] {
      var model = JoinModel(founders: founders, installation)
      try model.age(by: history, recordsVoters: installation == .record)
      try #require(model.isWhole)

      let depth = TestSettings.size(founders == 1 ? 2 : 1, long: 3)
      let result = JoinExploration(from: model, depth: depth)
      #expect(result.violation == nil, "\(installation): \(result.trace)")
    }
  }

  @Test("end with all voters after each recipe", arguments: [1, 3], histories)
  func recipes(founders: Int, history: [JoinModel.Change]) throws {
    var aged = JoinModel(founders: founders, .record)
    try aged.age(by: history, recordsVoters: true)

    var recipes: [[(JoinModel.Event.Kind, [Int])]] = [[(.wipe, aged.site), (.restore, aged.site)]]
    for index in aged.site {
      let others = aged.site.filter { $0 != index }
      recipes.append([(.wipe, [index]), (.start, [index])])
      recipes.append([(.wipe, others), (.force, [index]), (.add, [others[0]]), (.add, [others[1]])])
    }

    for recipe in recipes {
      var model = aged
      for (kind, machines) in recipe { try model.perform(.init(kind: kind, machines: machines)) }
      let isWhole = model.isWhole
      #expect(isWhole, "\(recipe)")
    }
  }

  @Test("reveal a record without the voters", arguments: [1, 3], histories[1...2])
  func withoutVoters(founders: Int, history: [JoinModel.Change]) throws {
    var model = JoinModel(founders: founders, .record)
    try model.age(by: history, recordsVoters: false)

    let result = JoinExploration(from: model, depth: 2)
    #expect(result.violation?.invariant == .memberJoins)
    #expect(result.trace.map(\.kind) == [.wipe, .start])
  }
}
