import KeelsonEngine
import KeelsonMVCC
import KeelsonPrimitives
import Testing

@Suite("Counted changes")
struct ChangeCounterTests {
  @Test("are those of the tracked keys, however they happen")
  func changes() throws {
    var configuration = StoreConfiguration()
    configuration.keysDeletedAtOnce = 2
    let step = try SteppedStore(configuration)
    let counter = step.store.countChanges(below: [bytes("/a/maps/"), bytes("/a/pods/")])
    let all = step.store.countChanges(below: [bytes("/a/")])

    /// Returns whether a change is counted.
    func isCounted(_ change: () throws -> Void) throws -> Bool {
      let before = counter.count
      try change()
      return counter.count != before
    }

    #expect(try !isCounted { try step.put("/a/map", "1") })
    #expect(try !isCounted { try step.put("/a/nodes/x", "1") })
    #expect(try !isCounted { try step.put("/b/pods/x", "1") })
    #expect(all.count == 2)
    #expect(try isCounted { try step.put("/a/pods/x", "1") })
    #expect(try isCounted { try step.put("/a/pods/x", "2") })
    #expect(try isCounted { try step.delete("/a/pods/x") })
    #expect(try !isCounted { try step.delete("/a/pods/x") })
    for key in ["x", "y", "z"] { try step.put("/a/pods/\(key)", "1") }
    #expect(try isCounted { try step.delete("/a/pods/", end: "/a/pods0") })
  }

  @Test("include the installation of a snapshot")
  func replacement() throws {
    let step = try SteppedStore()
    let counter = step.store.countChanges(below: [bytes("/a/")])
    let before = counter.count
    try step.store.replace(with: step.engine)
    #expect(counter.count != before)
    let later = counter.count
    try step.put("/a/x", "1")
    #expect(counter.count != later)
  }
}
