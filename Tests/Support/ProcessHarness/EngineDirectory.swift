import Foundation

/// Returns the directory of a stopped member's storage engine.
///
/// Its name changes with every installed snapshot, and even an initial member gets a snapshot if
/// the others bootstrap the cluster before it does.
package func engineDirectory(in memberPath: String) -> String {
  let name = try? String(contentsOfFile: memberPath + "/engine.current", encoding: .utf8)
  return memberPath + "/" + (name?.trimmingCharacters(in: .newlines) ?? "engine")
}
