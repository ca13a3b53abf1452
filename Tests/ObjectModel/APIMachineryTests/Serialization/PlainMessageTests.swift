import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonDocuments
@testable import KeelsonSerialization

@Suite("Messages decoded on the fast path")
struct PlainMessageTests {
  /// Decodes an object with the validating decoder; nil if that reports a problem.
  private func carefully(_ bytes: Bytes, _ type: SchemaType, _ content: Range<Int>) -> Value? {
    var decoder = MessageDecoder(bytes)
    guard let object = try? decoder.object(type, in: content), decoder.issues.isEmpty else {
      return nil
    }
    return .object(object)
  }

  @Test("equal those from the validating decoder, also for corrupt messages", arguments: 1...4)
  func kinds(seed: UInt64) throws {
    var count = 0
    for (place, type) in Schema.types.enumerated() where type.hasMessage && type.kind != nil {
      var generator = ObjectGenerator(seed: seed * 10_000 + UInt64(place))
      var bytes = try ObjectCodec.encode(generator.object(type), as: .protobuf).bytes
      let content = try StorageEnvelope(bytes).content
      for round in 0..<20 {
        var reader = FastProtobufReader(bytes)
        if let object = reader.object(type, in: content) {
          if round == 0 { count += 1 }
          #expect(
            carefully(bytes, type, content) == .object(object),
            "\(type.name), seed \(seed), round \(round)")
        }
        guard let damaged = content.randomElement(using: &generator.random) else { break }
        bytes[damaged] = UInt8.random(in: 0...255, using: &generator.random)
      }
    }
    #expect(count > 50)
  }
}
