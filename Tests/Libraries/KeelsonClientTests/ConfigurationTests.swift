import KeelsonClient
import Testing

@Suite("a client's configuration")
struct ConfigurationTests {
  @Test("is printed without the password")
  func password() {
    var configuration = KeelsonClient.Configuration()
    configuration.credentials = .init(user: "ann", password: "secret")
    var dumped = ""
    dump(configuration, to: &dumped)
    for text in ["\(configuration)", String(reflecting: configuration), dumped] {
      #expect(text.contains("ann"))
      #expect(!text.contains("secret"))
    }
  }
}
