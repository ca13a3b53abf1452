import Foundation
import KeelsonHTTPTransport
import KeelsonProcessHarness
import KeelsonTestSupport

/// A headless Chromium, driven through W3C WebDriver. It connects only to loopback.
final class Browser: Sendable {
  private static let program = "/usr/bin/chromedriver"
  static let isInstalled = FileManager.default.isExecutableFile(atPath: program)

  private let driver: ChildProcess
  private let port: Int
  private let session: String
  private let folder: TemporaryDirectory

  private init(_ driver: ChildProcess, port: Int, session: String, folder: TemporaryDirectory) {
    (self.driver, self.port, self.session, self.folder) = (driver, port, session, folder)
  }

  static func start() async throws -> Browser {
    let folder = try TemporaryDirectory()
    let port = LoopbackPorts.next()
    let driver = try ChildProcess(program, ["--port=\(port)"], in: folder.path)
    let isListening = try await driver.wait(seconds: 30) { $0.output.contains("successfully") }
    guard isListening else { throw HarnessError("chromedriver: \(driver.output)\(driver.errors)") }
    let arguments = [
      "--headless=new", "--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage",
      "--disable-background-networking", "--disable-component-update", "--no-first-run",
      // Names below .test stand for those that a web page has rebound to loopback.
      "--host-resolver-rules=MAP *.test 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
      "--user-data-dir=\(folder.path)/profile",
    ]
    let wanted: [String: Any] = [
      "capabilities": ["alwaysMatch": ["goog:chromeOptions": ["args": arguments]]]
    ]
    let response = try await sendRequest("POST", "/session", wanted, port)
    guard let session = (response as? [String: Any])?["sessionId"] as? String else {
      throw HarnessError("no session: \(String(describing: response))")
    }
    return Browser(driver, port: port, session: session, folder: folder)
  }

  /// Starts a browser, and closes it whatever happens in `body`.
  static func with(_ body: (Browser) async throws -> Void) async throws {
    let browser = try await start()
    do { try await body(browser) } catch {
      await browser.close()
      throw error
    }
    await browser.close()
  }

  /// Closes the browser, and then stops its driver.
  func close() async {
    _ = try? await sendRequest("DELETE", "", nil)
    driver.kill()
  }

  private func sendRequest(_ method: String, _ path: String, _ body: [String: Any]?) async throws
    -> Any?
  {
    try await Self.sendRequest(method, "/session/\(session)\(path)", body, port)
  }

  private static func sendRequest(
    _ method: String, _ path: String, _ body: [String: Any]?, _ port: Int
  ) async throws -> Any? {
    var request = HTTP1Request(method, path)
    if let body { request.body = try Array(JSONSerialization.data(withJSONObject: body)) }
    let result = await withCheckedContinuation { continuation in
      request.send(
        to: .tcp(host: "127.0.0.1", port: port), trusting: nil, seconds: 60, limit: 67_108_864
      ) { continuation.resume(returning: $0) }
    }
    let response = try result.get()
    let told = try JSONSerialization.jsonObject(with: Data(response.body)) as? [String: Any]
    guard response.status == 200 else {
      throw HarnessError("\(method) \(path): \(String(describing: told?["value"]))")
    }
    return told?["value"]
  }

  // MARK: User actions

  func open(_ url: String) async throws { _ = try await sendRequest("POST", "/url", ["url": url]) }

  /// Sets the window width and the preferred colour scheme.
  func show(width: Int, isDark: Bool = false) async throws {
    try await tell(
      "Emulation.setDeviceMetricsOverride",
      ["width": width, "height": 900, "deviceScaleFactor": 1, "mobile": width < 600])
    let scheme = ["name": "prefers-color-scheme", "value": isDark ? "dark" : "light"]
    try await tell("Emulation.setEmulatedMedia", ["features": [scheme]])
  }

  private func tell(_ command: String, _ parameters: [String: Any]) async throws {
    _ = try await sendRequest("POST", "/goog/cdp/execute", ["cmd": command, "params": parameters])
  }

  /// Runs a function body in the page, and returns its result.
  func value<Value>(_ script: String, as: Value.Type = Value.self) async throws -> Value {
    let result = try await sendRequest(
      "POST", "/execute/sync", ["script": script, "args": [Any]()])
    guard let value = result as? Value else {
      throw HarnessError("\(script) is \(String(describing: result))")
    }
    return value
  }

  /// The visible text of the page.
  var text: String {
    get async throws { try await value("return document.body.innerText") }
  }

  /// Waits until the page shows `text`.
  /// - Parameter refreshing: whether to force updates of the overview page, which updates itself only every five
  ///   seconds.
  func waits(for text: String, refreshing: Bool = false, seconds: Double = 60) async throws {
    var shown = ""
    try await waitUntil("the page to say \(text):\n\(shown)", seconds: seconds) {
      // Drawing is expensive, so there are at most four updates a second.
      let update = "return refresh().then(() => new Promise(done => setTimeout(done, 250, true)))"
      if refreshing { _ = try await value(update, as: Bool.self) }
      shown = try await self.text
      return shown.contains(text)
    }
  }

  /// Types into a field with the keyboard.
  func type(_ text: String, into field: String) async throws {
    let found = try await sendRequest(
      "POST", "/element", ["using": "css selector", "value": field])
    guard let element = (found as? [String: String])?.values.first else {
      throw HarnessError("there is no \(field)")
    }
    _ = try await sendRequest("POST", "/element/\(element)/clear", [:])
    _ = try await sendRequest("POST", "/element/\(element)/value", ["text": text])
  }

  /// Saves a screenshot to the folder that `KEELSON_PICTURES` names, if it is set.
  func keepPicture(_ name: String) async throws {
    guard let folder = ProcessInfo.processInfo.environment["KEELSON_PICTURES"] else { return }
    let size = try await value("return document.documentElement.scrollHeight", as: Int.self)
    let width = try await value("return innerWidth", as: Int.self)
    let picture = try await sendRequest(
      "POST", "/goog/cdp/execute",
      [
        "cmd": "Page.captureScreenshot",
        "params": [
          "captureBeyondViewport": true,
          "clip": ["x": 0, "y": 0, "width": width, "height": size, "scale": 1],
        ],
      ])
    let text = (picture as? [String: String])?["data"] ?? ""
    try Data(base64Encoded: text)?.write(to: URL(filePath: "\(folder)/\(name).png"))
  }
}
