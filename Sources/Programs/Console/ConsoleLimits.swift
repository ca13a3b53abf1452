internal import KeelsonCommandRuntime

/// The bounds of the console's pages.
enum ConsoleLimits {
  /// The number of keys and folders at which a page of the tree ends.
  static let treeEntries = 100
  /// The number of versions at which a page of a key's history ends.
  static let keyVersions = 25
  /// The time after which either page ends with fewer.
  static let pageDuration = Duration.seconds(1)
  /// The length of a name in the tree. A longer one is cut, and opens like a folder.
  static let nameBytes = 512
  /// The part of a value that is shown as text. The page says that the rest is left out.
  static let textBytes = 64 * 1024
  /// The part of a binary value that is shown in hexadecimal.
  static let binaryBytes = 4 * 1024
  /// The number of pages of a member's history that one page of operations is read from. An operation that reaches
  /// further is shown in parts.
  static let historyPages = 20
}
