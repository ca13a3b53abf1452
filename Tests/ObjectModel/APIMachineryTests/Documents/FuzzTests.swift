import KeelsonPrimitives
import Testing

@testable import KeelsonDocuments

@Suite("Hostile documents")
struct FuzzTests {
  static let seeds = [
    "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: settings\n  labels: {app: shop}\n"
      + "data:\n  mode: fast\n",
    "apiVersion: example.com/v1\nkind: Coupon\nmetadata: {name: ten}\nspec: {percent: 10}\n",
    "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nspec:\n  versions:\n"
      + "  - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {\n"
      + "      type: object, x-kubernetes-preserve-unknown-fields: true}}}\n",
    "a: &a [1, 2]\nb: {<<: {x: y}, c: *a}\n---\n- |\n  text\n- >-\n  folded\n- \"\\x41\\u00e9\"\n",
    "{\"a\": [1, 2.5e3, true, null, \"\\ud83d\\ude00\"], \"b\": {\"c\": \"d\"}}",
    "? complex\n: !!binary aGVsbG8=\n? 0x1F\n: .5\n",
  ]

  static let tokens = [
    "&a ", "*a", "<<: ", "- ", ": ", "{", "}", "[", "]", "\"", "'", "|\n", ">\n", "\n", "\t",
    "---\n",
    "...\n", "!!str ", "%YAML 1.1\n", "\\u", "\u{0}", "\u{feff}", "0x", "1e999", "~", "? ",
  ]

  @Test("no mangled input breaks the reader", arguments: 1...4)
  func mutations(seed: Int) {
    var random = SplitMix64(seed: UInt64(seed))
    for _ in 0..<1500 {
      var bytes = Bytes(Self.seeds.randomElement(using: &random)!.utf8)
      for _ in 0..<Int.random(in: 1...6, using: &random) {
        let place = Int.random(in: 0...bytes.count, using: &random)
        switch Int.random(in: 0..<5, using: &random) {
        case 0 where place < bytes.count: bytes[place] = UInt8.random(in: 0...255, using: &random)
        case 1 where place < bytes.count:
          bytes.removeSubrange(
            place..<min(bytes.count, place + Int.random(in: 1...9, using: &random)))
        case 2:
          let from = Int.random(in: 0...bytes.count, using: &random)
          bytes.insert(contentsOf: bytes[from..<min(bytes.count, from + 20)], at: place)
        case 3: bytes.removeSubrange(place...)
        default:
          bytes.insert(contentsOf: Self.tokens.randomElement(using: &random)!.utf8, at: place)
        }
      }
      fuzzYAML(bytes)
    }
  }
}
