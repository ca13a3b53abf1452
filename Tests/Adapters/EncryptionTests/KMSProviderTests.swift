import KeelsonKMSPluginMock
import KeelsonPrimitives
import KeelsonProcessHarness
import Synchronization
import Testing

@testable import KeelsonEncryption

@Suite("The provider kms", .serialized)
final class KMSProviderTests: Sendable {
  private let folder: TemporaryDirectory
  private let plugin: KMSPluginMock
  private let time = Mutex(ContinuousClock.now)

  init() async throws {
    folder = try TemporaryDirectory()
    plugin = try await KMSPluginMock(path: folder.path + "/kms")
  }

  private func provider(timeoutSeconds: Int64 = 60) -> KMSProvider {
    let provider = KMSProvider(
      .init(
        name: "mock", path: ByteString(plugin.path),
        timeoutNanoseconds: timeoutSeconds * 1_000_000_000)
    ) { [self] in
      time.withLock { $0 }
    }
    provider.refresh()
    return provider
  }

  private func advance(_ seconds: Int) { time.withLock { $0 += .seconds(seconds) } }

  private func read(_ value: Bytes, with provider: KMSProvider, mayBlock: Bool = true) throws -> (
    plaintext: Bytes, isStale: Bool
  ) {
    try #require(try provider.opened(value, from: 0, at: secretKey, mayBlock: mayBlock))
  }

  @Test("one seed serves all values, until the plugin's key ID changes")
  func seeds() throws {
    let (writer, reader) = (provider(), provider())
    let values = try (0..<50).map { _ in try writer.sealed(object, at: secretKey) }
    #expect(failure { try read(values[0], with: reader, mayBlock: false) }?.kind == .wouldBlock)
    for value in values { #expect(try read(value, with: reader) == (object, false)) }
    #expect(plugin.state.calls == ["Status": 2, "Encrypt": 2, "Decrypt": 1])
    #expect(try reader.opened(values[0], from: 0, at: secretKey + [1], mayBlock: true) == nil)
    for count in values[0].indices.dropLast(2) {
      #expect(
        (try? reader.opened(Bytes(values[0][..<count]), from: 0, at: secretKey, mayBlock: false))
          == nil)
    }
    plugin.state.keyID = "kek-2"
    advance(60)
    writer.refresh()
    #expect(try read(values[0], with: writer, mayBlock: false) == (object, true))
    #expect(try read(writer.sealed(object, at: secretKey), with: writer) == (object, false))
  }

  @Test("in an outage, writes go on for three minutes, and known seeds go on reading")
  func outage() throws {
    let provider = provider()
    let value = try provider.sealed(object, at: secretKey)
    plugin.state.health = .down
    advance(179)
    provider.refresh()
    #expect(failure { try provider.sealed(object, at: secretKey) } == nil)
    advance(1)
    #expect(
      failure { try provider.sealed(object, at: secretKey) }?.description.contains(
        "the vault is sealed") == true)
    #expect(try read(value, with: provider).plaintext == object)
    plugin.state.health = .healthy
    advance(2)
    provider.refresh()
    #expect(failure { try provider.sealed(object, at: secretKey) } == nil)
  }

  @Test("a frozen plugin blocks one read, and the seeds are retried in the background")
  func frozen() throws {
    let values = try (0..<3).map { _ in try provider().sealed(object, at: secretKey) }
    let reader = provider(timeoutSeconds: 3)
    plugin.state.health = .frozen
    for value in values + values {
      #expect(failure { try read(value, with: reader) }?.kind == .kmsUnavailable)
    }
    #expect(plugin.state.calls["Decrypt"] == 1)
    plugin.state.health = .healthy
    advance(2)
    #expect(reader.refresh())
    for value in values {
      #expect(try read(value, with: reader, mayBlock: false).plaintext == object)
    }
  }
}
