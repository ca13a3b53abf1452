package import Documents
import Foundation
package import Primitives
import TestSupport

/// What a kube-apiserver did, recorded; the folder is named by the environment.
package enum Recordings {
  /// Nil if there are none, so that tests of them are skipped.
  package static let folder = TestSettings.dataFolder("apiserver")

  /// The lines of a file, each a document whose members are in the order of the file.
  package static func lines(_ name: String, replacing masks: [String: String] = [:]) throws
    -> [OrderedValue]
  {
    guard let folder else { return [] }
    return try lines(at: folder + "/" + name, replacing: masks)
  }

  /// The same of any file.
  package static func lines(at path: String, replacing masks: [String: String] = [:]) throws
    -> [OrderedValue]
  {
    var text = try String(contentsOfFile: path, encoding: .utf8)
    for (mask, value) in masks { text = text.replacingOccurrences(of: mask, with: value) }
    return try text.split(separator: "\n").map { expanded(try ordered(Bytes($0.utf8))) }
  }

  /// Long runs of one letter are written as `<x * 1000>`.
  private static func expanded(_ document: OrderedValue) -> OrderedValue {
    switch document {
    case .scalar(.string(let text)):
      guard text.hasPrefix("<x * "), let count = Int(text.dropFirst(5).dropLast()) else {
        return document
      }
      return .scalar(.string(String(repeating: "x", count: count)))
    case .scalar: return document
    case .array(let elements): return .array(elements.map(expanded))
    case .object(let members): return .object(members.map { .init($0.name, expanded($0.value)) })
    }
  }

  /// A document, unpacked if need be.
  package static func document(_ name: String) throws -> OrderedValue {
    let path = (folder ?? "") + "/" + name
    guard name.hasSuffix(".gz") else {
      return try ordered(Bytes(Data(contentsOf: .init(filePath: path))))
    }
    let process = Process()
    let output = Pipe()
    process.executableURL = URL(filePath: "/usr/bin/env")
    process.arguments = ["gzip", "-dc", path]
    process.standardOutput = output
    try process.run()
    let data = output.fileHandleForReading.readDataToEndOfFile()
    process.waitUntilExit()
    return try ordered(Bytes(data))
  }

  /// JSON with its members in their order.
  package static func ordered(_ json: Bytes) throws -> OrderedValue {
    try OrderedValue(json: json, limits: DocumentLimits())
  }

  // MARK: Comparison

  /// Where two texts begin to differ, with what stands around; nil if they are the same.
  package static func difference(_ ours: String, _ theirs: String) -> String? {
    if ours == theirs { return nil }
    let shared = zip(ours.utf8, theirs.utf8).prefix { $0 == $1 }.count
    func part(_ text: String) -> String {
      String(decoding: text.utf8.dropFirst(max(0, shared - 60)).prefix(160), as: UTF8.self)
    }
    return "\n    ours:   \(part(ours))\n    theirs: \(part(theirs))"
  }

  private static let masks = ["<uid>", "<time>", "<version>", "<ip>", "<port>", "<random>"]

  /// The first difference; nil if there is none. A mask stands for any text or number.
  package static func difference(_ wanted: Value, _ found: Value, _ path: String = "") -> String? {
    if let text = wanted.text, masks.contains(where: text.contains) {
      return found.text != nil || found.integerValue != nil ? nil : "\(path): \(found)"
    }
    switch (wanted, found) {
    case (.object(let left), .object(let right)):
      let names = Set((left.members + right.members).map(\.name)).sorted()
      return names.lazy.compactMap { name in
        guard let wanted = left[name] else { return "\(path).\(name) is too much" }
        guard let found = right[name] else { return "\(path).\(name) is missing" }
        return difference(wanted, found, "\(path).\(name)")
      }.first
    case (.array(let left), .array(let right)) where left.count == right.count:
      return zip(left, right).enumerated().lazy
        .compactMap { difference($1.0, $1.1, "\(path)[\($0)]") }.first
    default:
      return wanted == found ? nil : "\(path): \(wanted.jsonText) and \(found.jsonText)"
    }
  }

  /// A text without what is another one each time: identifiers, times, revisions, and whatever a server chooses.
  package static func masked(_ text: String) -> String {
    text.replacing(
      #/[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}/#, with: "<uid>"
    ).replacing(#/[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9:.]+Z/#, with: "<time>")
      .replacing(#/\([0-9]+\)/#, with: "(<version>)")
      .replacing(#/(resourceVersion\\*":\\*")[0-9]+/#) { "\($0.output.1)<version>" }
      .replacing(#/(kube-api-access-)[a-z0-9]{5}/#) { "\($0.output.1)<random>" }
      .replacing(#/("clusterIPs?":\[?")[0-9.]+/#) { "\($0.output.1)<ip>" }
      .replacing(#/("nodePort":)[0-9]+/#) { "\($0.output.1)<port>" }
      .replacing(#/("token":")[^"]+/#) { "\($0.output.1)<token>" }
  }
}
