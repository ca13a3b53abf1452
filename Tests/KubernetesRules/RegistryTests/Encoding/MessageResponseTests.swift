import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments
@testable import KeelsonEncoding
@testable import KeelsonKinds
@testable import KeelsonSerialization

/// Protobuf messages are encoded as responses in one pass, with a fallback where that is not possible. Both must give
/// the same result.
@Suite("Responses encoded from protobuf messages")
struct MessageResponseTests {
  /// Encodes a message on the fast path; nil if that gives up.
  private func quickly(_ message: Bytes, _ type: Int) -> Bytes? {
    var json = MessageJSON(capacity: 64)
    do throws(TranscodingError) {
      try json.append(
        type, message.span, in: message.indices, revision: Revision(7), includesTypeMeta: true)
    } catch { return nil }
    return json.text.bytes
  }

  /// Encodes a message by decoding it into a value first.
  private func carefully(_ message: Bytes, _ type: SchemaType, _ place: Int) throws -> Bytes {
    var decoder = MessageDecoder(message)
    var object = try decoder.object(type, in: message.indices)
    var metadata = object["metadata"]?.object ?? Value.Object()
    metadata["resourceVersion"] = "7"
    object["metadata"] = .object(metadata)
    var text = TextBuffer()
    ValueJSON.appendObject(.object(object), place, includesTypeMeta: true, to: &text)
    return text.bytes
  }

  /// Returns the message with some fields reordered or repeated, also in nested messages.
  private func shuffled(_ message: Bytes, _ random: inout SplitMix64) -> Bytes {
    var fields: [Bytes] = []
    var place = 0
    while place < message.count {
      let start = place
      guard let field = try? message.span.field(&place, until: message.count) else {
        return message
      }
      guard field.tag & 7 == 2, random.next(below: 2) == 0 else {
        fields.append(Bytes(message[start..<place]))
        continue
      }
      let inner = shuffled(Bytes(message[field.content]), &random)
      var writer = ByteWriter()
      writer.appendLengthDelimited(field.tag >> 3, length: inner.count)
      fields.append(writer.bytes + inner)
    }
    if fields.count > 1 {
      fields.swapAt(random.next(below: fields.count), random.next(below: fields.count))
      if random.next(below: 4) == 0 { fields.append(fields[random.next(below: fields.count)]) }
    }
    return Bytes(fields.joined())
  }

  @Test("are the same on both paths, however fields are ordered and repeated", arguments: 0..<3)
  func order(seed: UInt64) throws {
    var (quick, all) = (0, 0)
    for resource in ResourceTable.kubernetes.types {
      guard let form = StoredForm(resource), let type = resource.storageSchema else { continue }
      var random = SplitMix64(seed: seed << 32 | UInt64(form.typeIndex))
      var maker = ObjectMaker(state: random.next())
      let object = ObjectDefaults.defaulted(maker.object(type), type)
      let stored = try ObjectCodec.encode(object, as: .protobuf).bytes
      let content = form.content(of: stored.span)
      var message = Bytes(stored[try #require(content)])
      for round in 0..<4 {
        if let received = quickly(message, form.typeIndex) {
          let other = try carefully(message, type, form.typeIndex)
          #expect(text(received) == text(other), "\(type.name), seed \(seed), round \(round)")
          quick += 1
        }
        all += 1
        message = shuffled(message, &random)
      }
    }
    // Only some of the shuffled messages still qualify for the fast path.
    #expect(quick > all / 4 && quick < all)
  }

  @Test("are the same for the values injected into all pods, whose JSON is precomputed")
  func fixedParts() throws {
    let type = try #require(Schema.kubernetes.type(apiVersion: "v1", kind: "Pod"))
    let pod = Value.object([
      "metadata": .object(["name": "p"]),
      "spec": .object([
        "tolerations": .array(InjectedValue.tolerations.map(\.value) + [.object(["key": "a"])]),
        "volumes": .array([.object(["name": "t", "projected": InjectedValue.token.value])]),
      ]),
    ])
    var encoder = MessageEncoder()
    let message = try encoder.message(pod, as: type)
    let place = try #require(type.builtInIndex)
    let received = try #require(quickly(message, place))
    #expect(text(received) == text(try carefully(message, type, place)))
    var reader = FastProtobufReader(message)
    let read = reader.object(type, in: message.indices)
    var decoder = MessageDecoder(message)
    let object = try decoder.object(type, in: message.indices)
    #expect(read.map(Value.object) == .object(object))
  }

  @Test("fail for corrupt messages on both paths", arguments: 0..<3)
  func damage(seed: UInt64) throws {
    var responses = 0
    for resource in ResourceTable.kubernetes.types {
      guard let form = StoredForm(resource), let type = resource.storageSchema else { continue }
      var random = SplitMix64(seed: seed << 32 | UInt64(form.typeIndex))
      var maker = ObjectMaker(state: random.next())
      let object = ObjectDefaults.defaulted(maker.object(type), type)
      let stored = try ObjectCodec.encode(object, as: .protobuf).bytes
      let content = form.content(of: stored.span)
      let message = Bytes(stored[try #require(content)])
      for _ in 0..<8 {
        var damaged = message
        for _ in 0...random.next(below: 2) {
          damaged[random.next(below: damaged.count)] = UInt8(truncatingIfNeeded: random.next())
        }
        if quickly(damaged, form.typeIndex) == nil { continue }
        responses += 1
        #expect(throws: Never.self, "\(type.name), seed \(seed)") {
          try carefully(damaged, type, form.typeIndex)
        }
      }
    }
    #expect(responses > 20)
  }

  @Test(
    "do not take the fast path for malformed messages",
    arguments: [
      [0x00, 0x00], [0x0a, 0x02, 0x00, 0x00], [0x12, 0x03, 0x98, 0x02], [0x0a, 0x7f],
      [0x0a, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x7f],
      [0x12, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x01], [0x0b], [0x0d, 0x00],
      // A number encoded as an empty string, and a name encoded as a number.
      [0x12, 0x02, 0x22, 0x00], [0x0a, 0x02, 0x08, 0x01],
    ] as [Bytes])
  func damagedPods(message: Bytes) throws {
    let type = try #require(Schema.kubernetes.type(apiVersion: "v1", kind: "Pod"))
    let place = try #require(type.builtInIndex)
    #expect(quickly(message, place) == nil)
    #expect(throws: CodecError.self) { try carefully(message, type, place) }
  }
}
