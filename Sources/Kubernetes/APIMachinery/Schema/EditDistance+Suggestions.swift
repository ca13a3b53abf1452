internal import Documents
public import Primitives

extension EditDistance {
  /// Returns up to three spelling suggestions, the closest first.
  public static func nearest(_ word: String, among words: [String]) -> [String] {
    let length = word.utf8.count
    let steps = words.reduce(0) { $0 + 50 + length + min(length, 64) * (20 + $1.utf8.count) }
    guard WorkBudget.spend(steps: steps) else { return [] }
    let bound = max(1, min(3, word.utf8.count / 3))
    var seen: Set<String> = []
    return words.filter { seen.insert($0).inserted }
      .map { (distance: between(word.lowercased(), $0.lowercased()), word: $0) }
      .filter { $0.distance <= bound }
      .sorted { ($0.distance, $0.word) < ($1.distance, $1.word) }
      .prefix(3).map(\.word)
  }
}
