import Foundation
import KeelsonPrimitives
import Testing

@testable import KeelsonObjectPrinting

@Suite("Line diffs")
struct LineDiffTests {
  @Test("a diff has hunks with three lines of context around each change")
  func hunks() {
    let old = (1...20).map(ByteString.init).joined(separator: "\n") + "\n"
    let new = old.replacing("\n5\n", with: "\nfive\n5b\n")
      .replacing("\n18\n", with: "\n")
    #expect(
      LineDiff.unified(old, new, oldName: "a", newName: "b") == """
        --- a
        +++ b
        @@ -2,7 +2,8 @@
         2
         3
         4
        -5
        +five
        +5b
         6
         7
         8
        @@ -15,6 +16,5 @@
         15
         16
         17
        -18
         19
         20

        """)
    #expect(LineDiff.unified(old, old, oldName: "a", newName: "b") == "")
    #expect(LineDiff.hunks("", "a\n") == "@@ -0,0 +1 @@\n+a\n")
    #expect(LineDiff.hunks("a\n", "") == "@@ -1 +0,0 @@\n-a\n")
  }

  @Test(
    "patch turns one text into the other",
    .enabled(if: access("/usr/bin/patch" as String, X_OK) == 0, "patch is not installed"))
  func patch() throws {
    var random = SplitMix64(seed: 3)
    let folder = FileManager.default.temporaryDirectory
      .appendingPathComponent("keelson-diff-\(getpid())")
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(at: folder) }
    func text(_ lines: [Int]) -> ByteString { lines.map { "\($0)\n" }.joined() }
    for _ in 0..<20 {
      let old = (0..<Int.random(in: 1..<80, using: &random)).map { _ in
        Int.random(in: 0..<9, using: &random)
      }
      var new = old
      for _ in 0..<Int.random(in: 1..<12, using: &random) {
        if Bool.random(using: &random), !new.isEmpty {
          new.remove(at: Int.random(in: 0..<new.count, using: &random))
        } else {
          new.insert(99, at: Int.random(in: 0...new.count, using: &random))
        }
      }
      let (before, after) = (text(old), text(new))
      if before == after || after.isEmpty { continue }
      let file = folder.appendingPathComponent("file")
      try String(before).write(to: file, atomically: true, encoding: .utf8)
      let change = folder.appendingPathComponent("change")
      try LineDiff.unified(before, after, oldName: "file", newName: "file")
        .description.write(to: change, atomically: true, encoding: .utf8)
      let process = Process()
      process.executableURL = URL(fileURLWithPath: "/usr/bin/patch")
      process.arguments = ["-s", "-F0", file.path, change.path]
      try process.run()
      process.waitUntilExit()
      #expect(process.terminationStatus == 0)
      #expect(try String(contentsOf: file, encoding: .utf8) == String(after))
    }
  }

  @Test("the common lines are as many as the textbook table finds")
  func minimal() {
    var random = SplitMix64(seed: 4)
    func lines(below limit: Int) -> [Int] {
      (0..<Int.random(in: 0..<200, using: &random)).map { _ in
        Int.random(in: 0..<limit, using: &random)
      }
    }
    for limit in 1...30 {
      let left = lines(below: limit)
      let right = lines(below: limit + 1)
      var row = [Int](repeating: 0, count: right.count + 1)
      for line in left {
        let above = row
        for column in right.indices {
          row[column + 1] =
            line == right[column] ? above[column] + 1 : max(row[column], above[column + 1])
        }
      }

      let matches = CommonSubsequence.matches(left, right)
      #expect(matches.count == row.last)
      #expect(matches.allSatisfy { left[$0.left] == right[$0.right] })
      #expect(
        zip(matches, matches.dropFirst()).allSatisfy { $0.left < $1.left && $0.right < $1.right })
    }
  }

  @Test("a block that moves over very many lines leaves them unchanged")
  func large() {
    let kept = Array(0..<50_000)
    let first = Array(-1_200 ..< -600)
    let second = Array(-600..<0)
    let matches = CommonSubsequence.matches(first + kept + second, second + kept + first)
    #expect(matches.count == kept.count)
  }

  @Test("texts with no common line are replaced as a whole, quickly")
  func nothingInCommon() {
    let old = (0..<5000).map { "a\($0)\n" }.joined()
    let new = (0..<5000).map { "b\($0)\n" }.joined()
    let hunks = LineDiff.hunks(old, new)
    #expect(hunks.hasPrefix("@@ -1,5000 +1,5000 @@\n-a0\n"))
    #expect(hunks.split(separator: "\n").count == 10_001)
  }
}
