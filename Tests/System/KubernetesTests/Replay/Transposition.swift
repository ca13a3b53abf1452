import Foundation

import KeelsonDocuments
import KeelsonPrimitives

/// Adapts recorded objects to another server and time. This is needed because events expire after an hour, the latest
/// field manager is listed last, and a server writes its own port into the service `kubernetes`.
struct Transposition {
  private var seconds: TimeInterval = 0
  private let ports: [Int64: Int64]

  /// Shifts times so that the latest one in the objects' metadata is a moment ago.
  /// - Parameter ports: maps the recorded server's ports to their replacements.
  init(_ objects: [Value], ports: [Int64: Int64]) {
    self.ports = ports
    var latest = Date.distantPast
    func look(_ value: Value) {
      switch value {
      case .string(let text):
        if let time = Self.time(String(text))?.time { latest = max(latest, time) }
      case .array(let elements): for element in elements { look(element) }
      case .object(let object): for member in object.members { look(member.value) }
      default: break
      }
    }
    for object in objects { if let metadata = object["metadata"] { look(metadata) } }
    seconds = (Date.now.timeIntervalSince(latest) - 1).rounded(.down)
  }

  /// Returns the value with shifted times and replaced ports.
  func callAsFunction(_ value: Value) -> Value {
    switch value {
    case .string(let text):
      guard let (time, fraction) = Self.time(String(text)) else { return value }
      return .string(ByteString((time + seconds).formatted(.iso8601).dropLast() + fraction + "Z"))
    case .integer(let number): return .integer(ports[number] ?? number)
    case .array(let elements): return .array(elements.map { self($0) })
    case .object(let object):
      return .object(
        Value.Object(keepingLast: object.members.map { .init($0.name, self($0.value)) }))
    default: return value
    }
  }

  /// Parses a timestamp and the suffix after its seconds; nil if the string is not a timestamp.
  private static func time(_ text: String) -> (time: Date, fraction: Substring)? {
    guard text.utf8.count >= 20, text.utf8.last == UInt8(ascii: "Z"),
      let time = try? Date(text.prefix(19) + "Z", strategy: .iso8601)
    else { return nil }
    return (time, text.dropFirst(19).dropLast())
  }
}
