import KeelsonKubernetesRecordings
import KeelsonPrimitives

import KeelsonDocuments
import KeelsonSerialization

/// Responses as documents, whatever their encoding.
extension RecordedExchange {
  /// The recorded response; nil if there is nothing to compare.
  var comparedResponse: OrderedValue? {
    if let events = line["events"]?.elements { return Self.withoutLaterBookmarks(events) }
    if let encoded = line["base64"]?.text { return Base64.decoded(encoded).flatMap(compared) }
    if let name = line["see"]?.text {
      // Of OpenAPI documents it is only checked that those in JSON can be parsed.
      if name.contains("openapi") { return name.contains(".pb") ? nil : .scalar(.null) }
      guard let document = try? Recordings.document(name) else {
        return .scalar(.string("the recording \(name) cannot be read"))
      }
      return Self.outline(of: document, String(name))
    }
    return body
  }

  /// Converts an actual response like `comparedResponse`; nil if it is not such a document.
  func compared(_ found: Bytes) -> OrderedValue? {
    if line["events"] != nil {
      let lines = found.split(separator: UInt8(ascii: "\n"))
      let events = lines.compactMap { try? Recordings.ordered(Bytes($0)) }
      return events.count == lines.count ? Self.withoutLaterBookmarks(events) : nil
    }
    if line["base64"] != nil {
      return isWatch
        ? Self.events(inProtobuf: found)
        : (try? ObjectCodec.decode(found)).map { OrderedValue($0.value) }
    }
    let document = try? Recordings.ordered(found)
    return line["see"]?.text.map { name in document.map { Self.outline(of: $0, String(name)) } }
      ?? document
  }

  /// Drops bookmarks, which depend on timing, except the one that ends the initial events.
  static func withoutLaterBookmarks(_ events: [OrderedValue]) -> OrderedValue {
    let kept = events.enumerated().filter { place, event in
      let metadata = event["object"]?["metadata"]
      return event["type"]?.text != "BOOKMARK" || metadata?["annotations"] != nil || place == 0
    }
    return .array(kept.map(\.element))
  }

  /// Decodes the events of a protobuf watch. Each has a length prefix, then its type, and the object in its storage
  /// encoding.
  private static func events(inProtobuf bytes: Bytes) -> OrderedValue? {
    var events: [OrderedValue] = []
    var rest = bytes[...]
    while rest.count > 4 {
      let length = rest.prefix(4).reduce(0) { $0 << 8 | Int($1) }
      let event = rest.dropFirst(4).prefix(length)
      guard let object = event.firstRange(of: Bytes("k8s\0".utf8)),
        let value = try? ObjectCodec.decode(Bytes(event[object.lowerBound...])).value
      else { return nil }
      let kind = event.dropFirst(2).prefix(Int(event[event.startIndex + 1]))
      events.append(
        .members([
          ("type", .scalar(.string(ByteString(decoding: kind)))),
          (ByteString("object"), OrderedValue(value)),
        ]))
      rest = rest.dropFirst(4 + length)
    }
    return .array(events)
  }

  /// Returns the compared part of a discovery or OpenAPI document. Only one version was recorded, so groups of CRDs may
  /// be missing from it. OpenAPI documents are large, and separate tests compare them.
  private static func outline(of document: OrderedValue, _ name: String) -> OrderedValue {
    if name.contains("openapi") { return .scalar(.null) }
    return .object(
      (document.members ?? []).map { member in
        guard ["groups", "items"].contains(member.name), let groups = member.value.elements else {
          return member
        }
        let own = groups.filter { group in
          let name = group["name"]?.text ?? group["metadata"]?["name"]?.text ?? ""
          return !name.hasSuffix(".example")
        }
        return .init(member.name, .array(own))
      })
  }
}
