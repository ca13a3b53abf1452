/// Returns a number with its noun, as in "1 object" and "2 objects".
package func counted(_ number: Int, _ noun: String) -> String {
  "\(number) \(noun)\(number == 1 ? "" : "s")"
}
