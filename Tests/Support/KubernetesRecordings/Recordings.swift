import Foundation
package import KeelsonDocuments
package import KeelsonPrimitives
import KeelsonTestSupport

/// Recordings of a kube-apiserver, in a folder that the environment names.
package enum Recordings {
  /// Nil if there are no recordings. Their tests are then skipped.
  package static let folder = TestSettings.dataFolder("apiserver")

  /// The resources that the recorded release did not serve, as `--runtime-config` names them.
  package static let newResources: [ByteString] = [
    "certificates.k8s.io/v1/clustertrustbundles", "certificates.k8s.io/v1/podcertificaterequests",
    "resource.k8s.io/v1/devicetaintrules", "storagemigration.k8s.io/v1",
  ]

  /// Returns the lines of a file, each as a document that preserves field order.
  package static func lines(_ name: ByteString, replacing masks: [ByteString: ByteString] = [:])
    throws
    -> [OrderedValue]
  {
    guard let folder else { return [] }
    return try lines(at: "\(folder)/\(name)", replacing: masks)
  }

  /// Like `lines(_:replacing:)`, for a file at any path.
  package static func lines(at path: ByteString, replacing masks: [ByteString: ByteString] = [:])
    throws
    -> [OrderedValue]
  {
    var text = try String(contentsOfFile: String(path), encoding: .utf8)
    for (mask, value) in masks {
      text = text.replacingOccurrences(of: String(mask), with: String(value))
    }
    return try text.split(separator: "\n").map { expanded(try ordered(Bytes($0.utf8))) }
  }

  /// Long runs of one letter are written as `<x * 1000>`.
  private static func expanded(_ document: OrderedValue) -> OrderedValue {
    switch document {
    case .scalar(.string(let text)):
      guard text.hasPrefix("<x * "), let count = Int(text.dropFirst(5).dropLast()) else {
        return document
      }
      return .scalar(.string(ByteString(repeating: "x", count: count)))
    case .scalar: return document
    case .array(let elements): return .array(elements.map(expanded))
    case .object(let members): return .object(members.map { .init($0.name, expanded($0.value)) })
    }
  }

  /// Reads a document, and decompresses it if necessary.
  package static func document(_ name: ByteString) throws -> OrderedValue {
    let path = "\(folder ?? "")/\(name)"
    guard name.hasSuffix(".gz") else {
      return try ordered(Bytes(Data(contentsOf: .init(filePath: String(path)))))
    }
    let process = Process()
    let output = Pipe()
    process.executableURL = URL(filePath: "/usr/bin/env")
    process.arguments = ["gzip", "-dc", String(path)]
    process.standardOutput = output
    try process.run()
    let data = output.fileHandleForReading.readDataToEndOfFile()
    process.waitUntilExit()
    return try ordered(Bytes(data))
  }

  /// Parses JSON, preserving field order.
  package static func ordered(_ json: Bytes) throws -> OrderedValue {
    try OrderedValue(json: json, limits: DocumentLimits())
  }

  // MARK: Comparison

  /// Returns the first difference between two strings, with context; nil if they are equal.
  package static func difference(_ ours: ByteString, _ theirs: ByteString) -> ByteString? {
    if ours == theirs { return nil }
    let shared = zip(ours.utf8, theirs.utf8).prefix { $0 == $1 }.count
    func part(_ text: ByteString) -> ByteString {
      ByteString(decoding: text.utf8.dropFirst(max(0, shared - 60)).prefix(160))
    }
    return "\n    ours:   \(part(ours))\n    theirs: \(part(theirs))"
  }

  private static let masks = ["<uid>", "<time>", "<version>", "<ip>", "<port>", "<random>"]

  /// Returns the first difference, or nil. A mask matches any string or number.
  package static func difference(_ wanted: Value, _ found: Value, _ path: ByteString = "")
    -> ByteString?
  {
    if let text = wanted.string, masks.contains(where: { text.contains(ByteString($0)) }) {
      return found.string != nil || found.integerValue != nil ? nil : "\(path): \(found)"
    }
    switch path.isEmpty ? (wanted.withoutNewFields, found.withoutNewFields) : (wanted, found) {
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

  /// Masks what varies between runs: UIDs, times, revisions, and other values that a server chooses.
  package static func masked(_ text: ByteString) -> ByteString {
    let masked = String(text).replacing(
      #/[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}/#, with: "<uid>"
    ).replacing(#/[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9:.]+Z/#, with: "<time>")
      .replacing(#/\([0-9]+\)/#, with: "(<version>)")
      .replacing(#/(resourceVersion\\*":\\*")[0-9]+/#) { "\($0.output.1)<version>" }
      .replacing(#/(kube-api-access-)[a-z0-9]{5}/#) { "\($0.output.1)<random>" }
      .replacing(#/("clusterIPs?":\[?")[0-9.]+/#) { "\($0.output.1)<ip>" }
      .replacing(#/("nodePort":)[0-9]+/#) { "\($0.output.1)<port>" }
      .replacing(#/("token":")[^"]+/#) { "\($0.output.1)<token>" }
    return ByteString(masked)
  }
}
