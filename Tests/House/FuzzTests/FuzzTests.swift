import KeelsonFuzzEntries
import KeelsonPrimitives
import Testing

@testable import keelsonctl

/// Drives every parser with a fixed number of mutated inputs, each parser in its own process. An input that crashes the
/// process fails the test, which then prints how to replay the run.
@Suite("Parsers take any bytes", .serialized)
struct FuzzTests {
  @Test("and return", arguments: FuzzEntry.allCases)
  func entry(_ entry: FuzzEntry) async throws {
    let path = try Progress.makeFile(entry.rawValue)
    let name = entry.rawValue
    let result = await #expect(processExitsWith: .success) {
      [name = name as String, path = path as String] in
      guard let entry = FuzzEntry(rawValue: name) else { fatalError("no entry \(name)") }
      let progress = Progress(path)
      let cost = entry == .gateway || entry == .expression ? 4 : 1
      FuzzRun(corpus: entry.seeds, cost: cost).run(progress) { entry.run($0) }
    }
    Progress.report(path, test: "FuzzTests/entry", hasFailed: result == nil)
  }

  @Test("and return: transactions as text")
  func transactionText() async throws {
    let path = try Progress.makeFile("transaction-text")
    let result = await #expect(processExitsWith: .success) { [path = path as String] in
      let texts = [
        "value(\"a\") = \"x y\"\nmod(\"b\")>\"17\"\nlease(\"e\") = \"ff\"\n\nput k \"a\\nb\" --lease=1f\n\n\n",
        "c(\"\\x64\") < \"9\"\nver(`k`) != \"0\"\n\nget k --prefix --limit 5\n\ndel a b --prev-kv\n\n",
        "create(\"\\u00e9\") = \"-1\"\n\nput 'single \"quoted\"' v --prev-kv\nget -- --x\n\nget \"\"\n\n",
      ]
      FuzzRun(corpus: texts.map { Bytes($0.utf8) }, cost: 20).run(Progress(path)) {
        fuzzTransactionText($0)
      }
    }
    Progress.report(path, test: "FuzzTests/transactionText", hasFailed: result == nil)
  }

  @Test("an input can be regenerated from its number")
  func repeats() {
    let corpus = FuzzEntry.requests.seeds
    let numbers = 0..<200
    let first = numbers.map { Mutator(seed: 5, corpus: corpus).input($0) }
    #expect(
      numbers.reversed().map { Mutator(seed: 5, corpus: corpus).input($0) }.reversed() == first)
    #expect(numbers.map { Mutator(seed: 6, corpus: corpus).input($0) } != first)
  }

  @Test(
    "the seed inputs are many and distinct", arguments: FuzzEntry.allCases)
  func seeds(_ entry: FuzzEntry) {
    #expect(entry.seeds.count >= 2)
    #expect(Set(entry.seeds).count == entry.seeds.count)
  }
}
