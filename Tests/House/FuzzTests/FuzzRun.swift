import Glibc
import KeelsonPrimitives
import KeelsonTestSupport

/// A bounded run over mutated inputs, in a process that they may crash.
struct FuzzRun {
  private let mutator: Mutator
  private let inputs: Int

  /// An input that takes longer than this many seconds terminates the process: a parser must not hang.
  private static let hangSeconds: UInt32 = 30
  /// The address space limit of a parser's process, which exposes allocations that trust a length from the input.
  /// Sanitizers need more.
  private static let addressBytes: UInt = 8 << 30

  /// The seed of all mutations.
  static let seed = TestSettings.seed ?? 1

  /// - Parameter cost: how many times slower this parser is than most; it gets that many times fewer inputs.
  init(corpus: [Bytes], cost: Int = 1) {
    mutator = Mutator(seed: Self.seed, corpus: corpus)
    inputs = corpus.count + 1 + TestSettings.size(2_000, long: 20_000) / cost
  }

  /// Runs all inputs, and records each input's number before the parser gets it.
  func run(_ progress: Progress, _ body: (Bytes) -> Void) {
    var bound = rlimit(rlim_cur: Self.addressBytes, rlim_max: Self.addressBytes)
    setrlimit(__rlimit_resource_t(RLIMIT_AS.rawValue), &bound)
    for number in 0..<inputs {
      progress.note(number)
      alarm(Self.hangSeconds)
      body(mutator.input(number))
    }
    alarm(0)
  }
}
