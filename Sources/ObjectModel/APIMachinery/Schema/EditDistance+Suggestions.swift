internal import KeelsonDocuments
public import KeelsonPrimitives

extension EditDistance {
  /// Returns up to three spelling suggestions, the closest first.
  public static func nearest(_ word: ByteString, among words: [ByteString]) -> [ByteString] {
    let length = word.utf8.count
    let steps = words.reduce(0) { $0 + 50 + length + min(length, 64) * (20 + $1.utf8.count) }
    guard WorkBudget.spend(steps: steps) else { return [] }
    let bound = max(1, min(3, word.utf8.count / 3))
    let lowercase = String(word.lowercased())
    var seen: Set<ByteString> = []
    return words.filter { seen.insert($0).inserted }
      .map { (distance: between(lowercase, String($0.lowercased())), word: $0) }
      .filter { $0.distance <= bound }
      .sorted { ($0.distance, $0.word) < ($1.distance, $1.word) }
      .prefix(3).map(\.word)
  }
}
