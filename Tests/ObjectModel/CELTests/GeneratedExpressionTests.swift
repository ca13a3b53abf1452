import KeelsonCEL
import KeelsonPrimitives
import KeelsonTestSupport
import Testing

/// Random expressions, compared with `ModelTerm`.
@Suite("Generated expressions")
struct GeneratedExpressionTests {
  @Test("have the value, or the error, that the language's rules give them")
  func values() throws {
    var errors = 0
    let seeds = TestSettings.seeds(2_000, long: 20_000, first: 0)
    for seed in seeds {
      var replay: ByteString {
        ByteString(TestSettings.replay(seed: seed, filter: "GeneratedExpressionTests"))
      }
      var maker = TermMaker(seed: seed)
      let term = maker.term(maker.anyType(), depth: 4)
      let found = outcome(term.source, checking: .kubernetes)
      if let value = term.value() {
        #expect(found == value.described, "\(term.source); \(replay)")
      } else {
        errors += 1
        #expect(found.hasPrefix("error: "), "\(term.source); \(replay)")
      }
    }
    // The test is meaningful only if both values and errors occur.
    #expect((seeds.count / 20..<seeds.count * 9 / 10).contains(errors))
  }
}

/// Generates terms of a given type.
private struct TermMaker {
  enum Kind: CaseIterable { case int, bool, text, ints }

  private var numbers: SplitMix64
  private var scope: [(name: ByteString, kind: Kind)] = []

  init(seed: UInt64) { numbers = SplitMix64(seed: seed &* 0x9E37_79B9_7F4A_7C15) }

  private mutating func roll(_ count: Int) -> Int { numbers.next(below: count) }

  mutating func anyType() -> Kind { Kind.allCases[roll(4)] }

  mutating func term(_ kind: Kind, depth: Int) -> ModelTerm {
    let known = scope.filter { $0.kind == kind }
    if !known.isEmpty, roll(3) == 0 { return .variable(known[roll(known.count)].name) }
    if depth == 0 || roll(8) == 0 { return leaf(kind) }
    if roll(8) == 0 {
      return .choice(
        term(.bool, depth: depth - 1), term(kind, depth: depth - 1), term(kind, depth: depth - 1))
    }
    switch kind {
    case .int: return int(depth - 1)
    case .bool: return bool(depth - 1)
    case .text: return .join(term(.text, depth: depth - 1), term(.text, depth: depth - 1))
    case .ints:
      switch roll(4) {
      case 0: return .join(term(.ints, depth: depth - 1), term(.ints, depth: depth - 1))
      case 1: return .list((0..<roll(4)).map { _ in term(.int, depth: depth - 1) })
      case 2: return macro("map", body: .int, depth - 1)
      default: return macro("filter", body: .bool, depth - 1)
      }
    }
  }

  private mutating func leaf(_ kind: Kind) -> ModelTerm {
    switch kind {
    case .int: .int([0, 1, 2, -1, 3, 7, .max, .min, 1 << 32, -5][roll(10)])
    case .bool: .bool(roll(2) == 0)
    case .text: .text(["", "a", "b", "ab", "ä", "😀"][roll(6)])
    case .ints: .list([0, 1, 2].prefix(roll(4)).map { .int($0) })
    }
  }

  private mutating func int(_ depth: Int) -> ModelTerm {
    switch roll(5) {
    case 0: return .size(term(roll(2) == 0 ? .text : .ints, depth: depth))
    case 1: return .element(term(.ints, depth: depth), term(.int, depth: 0))
    default:
      return .arithmetic(
        ["+", "-", "*", "/", "%"][roll(5)], term(.int, depth: depth), term(.int, depth: depth))
    }
  }

  private mutating func bool(_ depth: Int) -> ModelTerm {
    switch roll(7) {
    case 0: return .and(term(.bool, depth: depth), term(.bool, depth: depth))
    case 1: return .or(term(.bool, depth: depth), term(.bool, depth: depth))
    case 2: return .not(term(.bool, depth: depth))
    case 3: return .contains(term(.int, depth: depth), term(.ints, depth: depth))
    case 4: return macro(["all", "exists", "exists_one"][roll(3)], body: .bool, depth)
    case 5:
      let kind = anyType()
      return .comparison(
        ["==", "!="][roll(2)], term(kind, depth: depth), term(kind, depth: depth))
    default:
      let kind = roll(2) == 0 ? Kind.int : .text
      return .comparison(
        ["<", "<=", ">", ">="][roll(4)], term(kind, depth: depth), term(kind, depth: depth))
    }
  }

  private mutating func macro(_ name: ByteString, body: Kind, _ depth: Int) -> ModelTerm {
    let list = term(.ints, depth: depth)
    // One name for all depths in half of the cases, so that inner variables hide outer ones.
    let variable = roll(2) == 0 ? "x" : "x\(scope.count)"
    let outer = scope
    scope.removeAll { $0.name == variable }
    scope.append((variable, .int))
    defer { scope = outer }
    return .macro(name, list, name: variable, term(body, depth: depth))
  }
}
