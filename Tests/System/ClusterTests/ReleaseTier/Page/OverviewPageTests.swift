import Foundation
import KeelsonHTTPTransport
import KeelsonProcessHarness
import KeelsonTestSupport
import Testing

/// The page that a browser shows at the client port.
@Suite(
  "the overview page", .release, .serialized,
  .enabled(if: Browser.isInstalled, "there is no chromedriver: run `make test-release` on Debian"))
struct OverviewPageTests {
  @Test("shows three members, which one is down, and that none responds, and updates itself")
  func members() async throws {
    let cluster = try TestCluster()
    try await cluster.bootstrap()
    let (requested, other, third) = (cluster.nodes[0], cluster.nodes[1], cluster.nodes[2])
    try await Browser.with { browser in
      try await browser.show(width: 1_280)
      try await browser.open("http://127.0.0.1:\(requested.clientPort)/")
      // The browser's start can delay the members enough for an election.
      let text = try await eventually("the page to name the leader", seconds: 60) { () -> String? in
        try await browser.waits(for: "All 3 members are connected", refreshing: true)
        let (leader, text) = try await (cluster.leader(), browser.text)
        return text.contains("are connected, and \(leader.name) leads.") ? text : nil
      }
      for node in cluster.nodes { #expect(text.contains("http://127.0.0.1:\(node.clientPort)")) }
      #expect(text.split(separator: "Leader").count == 2)
      try await look(at: browser, "three", for: cluster.nodes.map(\.name))

      // The first sample may precede the connections. An outage has a start only after a later one.
      try await waitUntil("a sample with both connections") {
        try await browser.text.matches(of: /Connected/).count == 2
      }
      third.process?.kill()
      try await browser.waits(for: "m3 cannot be reached", refreshing: true)
      // If it led, the others elect a leader first.
      try await browser.waits(for: "The other members go on serving.", refreshing: true)
      #expect(try await browser.text.contains(/Not reached since \d\d:\d\d/))
      try await look(
        at: browser, "three-one-down", for: ["m3 cannot be reached", "Not reached since"])

      other.process?.kill()
      try await browser.waits(for: "There is no leader", refreshing: true)
      requested.process?.kill()
      try await browser.waits(for: "This member does not respond", refreshing: true)
      #expect(try await browser.text.contains("m1"))
      try await browser.keepPicture("three-no-answer")

      try cluster.start()
      try await browser.waits(for: "All 3 members are connected")
    }
  }

  /// A script that finds text whose WCAG contrast ratio is below 4.5 to 1.
  private static let faintTexts = """
    const pen = document.createElement('canvas').getContext('2d');
    const mixed = colors => {
      for (const color of colors) { pen.fillStyle = color; pen.fillRect(0, 0, 1, 1); }
      return [...pen.getImageData(0, 0, 1, 1).data].slice(0, 3).map(value => value / 255);
    };
    const luminance = color => color.map(value => value <= .04045 ? value / 12.92 : ((value + .055) / 1.055) ** 2.4)
      .reduce((sum, value, place) => sum + value * [.2126, .7152, .0722][place], .05);
    const faint = [];
    for (const node of document.querySelectorAll('body *')) {
      const hasText = [...node.childNodes].some(child => child.nodeType === 3 && child.data.trim());
      if (!hasText || !node.checkVisibility()) continue;
      const grounds = [];
      for (let part = node; part; part = part.parentElement) grounds.unshift(getComputedStyle(part).backgroundColor);
      const [ground, text] = [mixed(grounds), mixed([...grounds, getComputedStyle(node).color])].map(luminance);
      if (Math.max(ground, text) / Math.min(ground, text) < 4.5) faint.push(node.textContent);
    }
    return faint;
    """

  /// Checks that the page fits and is legible at desktop and phone widths, in light and dark mode.
  /// - Parameter texts: the expected strings, besides the titles of the plots.
  private func look(at browser: Browser, _ name: String, for texts: [String]) async throws {
    for (width, isDark) in [(1_280, false), (1_280, true), (390, false), (390, true)] {
      let view = "\(name)-\(width)-\(isDark ? "dark" : "light")"
      try await browser.show(width: width, isDark: isDark)
      let surplus = "return document.documentElement.scrollWidth - innerWidth"
      #expect(try await browser.value(surplus, as: Int.self) <= 0, "\(view)")
      let faint = try await browser.value(Self.faintTexts, as: [String].self)
      #expect(faint.isEmpty, "\(view)")
      let ground = "return getComputedStyle(document.body).backgroundColor"
      #expect(try await browser.value(ground, as: String.self).hasPrefix("rgb(15, ") == isDark)
      let text = try await browser.text
      let titles = ["Keys written", "Reads", "Slow requests to the etcd API", "Watches", "Data"]
      for part in titles + texts { #expect(text.contains(part), "\(view)") }
      try await browser.keepPicture(view)
    }
  }

  @Test("shows the store size, watches and slow requests, and does not interpret HTML in a name")
  func looks() async throws {
    let name = "<b>m1</b><script>alert(1)</script>"
    // Every request is slow.
    let server = try ServerProcess(
      .keelson, flags: ["--warning-unary-request-duration=1ns"], name: name)
    defer { server.kill() }
    try await server.start()
    let control = try Programs.ours("keelsonctl")
    let watch = try ChildProcess(
      control, ["--endpoints", server.endpoint, "watch", "greeting"], in: server.folder.path)
    defer { watch.kill() }
    try await Browser.with { browser in
      try await browser.open("http://\(server.endpoint)/")
      try await browser.waits(for: "All is well")
      #expect(try await browser.value("return document.querySelector('h1').textContent") == name)
      #expect(try await browser.value("return document.querySelectorAll('main b').length") == 0)
      #expect(try await server.control(["put", "greeting", "hello"], program: control).code == 0)
      try await browser.waits(for: "1\u{a0}key", refreshing: true)
      try await browser.waits(for: "Longest part: ")
      let values = try await browser.value(
        """
        return Object.fromEntries([...document.querySelectorAll('.plot')].map(plot =>
          [plot.querySelector('h3').textContent, plot.querySelector('.value').textContent]))
        """, as: [String: String].self)
      #expect(values["Watches"] == "1", "\(values)")
      #expect(Int(values["Slow requests to the etcd API"] ?? "") ?? 0 > 0, "\(values)")
      #expect(values["Data"]?.contains(/^\d+(\.\d)?\s(bytes|KiB)$/) == true, "\(values)")
      let curves = """
        return [...document.querySelectorAll('.plot .curve')].filter(curve => curve.getAttribute('d')).length
        """
      #expect(try await browser.value(curves, as: Int.self) >= 5)
      try await look(at: browser, "one", for: ["Longest part: "])
      let strangers = """
        return performance.getEntriesByType('resource').map(entry => entry.name)
          .filter(name => !name.startsWith(location.origin + '/'))
        """
      #expect(try await browser.value(strangers, as: [String].self) == [])
    }
  }

  @Test("requires a login if the etcd API does, and keeps it while the tab is open")
  func login() async throws {
    try await withServer(.keelson) { server in
      let control = try Programs.ours("keelsonctl")
      for line in ["user add root:secret", "user grant-role root root", "auth enable"] {
        let words = line.split(separator: " ").map(String.init)
        #expect(try await server.control(words, program: control).code == 0)
      }
      try await Browser.with { browser in
        try await browser.show(width: 390, isDark: true)
        try await browser.open("http://\(server.endpoint)/")
        try await browser.waits(for: "Log in to see")
        // The data from /metrics is shown without a login.
        try await browser.waits(for: "All is well")
        #expect(try await !browser.text.contains("http://"))
        try await browser.keepPicture("login")

        try await browser.type("root", into: "#user")
        try await browser.type("wrong\n", into: "#password")
        try await browser.waits(for: "No user has this name and password.")
        try await browser.type("secret\n", into: "#password")
        try await browser.waits(for: "http://\(server.endpoint)")
        #expect(try await browser.text.contains("Log out"))
        #expect(try await browser.value("return location.href") == "http://\(server.endpoint)/")
        #expect(try await browser.value("return localStorage.length + document.cookie.length") == 0)

        try await browser.open("http://\(server.endpoint)/")
        try await browser.waits(for: "Log out")
        _ = try await browser.value(
          "document.getElementById('logout').click(); return true", as: Bool.self)
        try await browser.waits(for: "You have logged out.")
        #expect(try await !browser.text.contains("http://"))
      }
    }
  }

  @Test("reports failed backups, certificates that expire, and a full store")
  func problems() async throws {
    let control = try Programs.ours("keelsonctl")
    let folder = try TemporaryDirectory()
    for words in [["ca"], ["server", "127.0.0.1", "--days", "3"]] {
      #expect(try await run(control, ["pki"] + words + ["--dir", folder.path]).code == 0)
    }
    let flags = [
      "--backup-interval=1s", "--quota-backend-bytes=200000",
      "--backup-target", "file://\(folder.path)", "--cert-file",
      folder.path + "/server.crt", "--key-file", folder.path + "/server.key",
      "--listen-metrics-urls=https://127.0.0.1:\(LoopbackPorts.next())",
    ]
    try await withServer(.keelson, flags: flags) { server in
      for key in ["a", "b", "c", "d"] {
        _ = try await server.control(
          ["put", key], program: control, input: String(repeating: "x", count: 60_000))
      }
      try await Browser.with { browser in
        try await browser.open("http://\(server.endpoint)/")
        try await browser.waits(
          for: "The server certificate expires within 3 days", refreshing: true)
        try await browser.waits(for: "Raise --quota-backend-bytes")
        try await browser.waits(for: "Newest restorable moment")
        try await browser.waits(for: "passed", seconds: 300)
        #expect(try await !browser.text.contains("All is well"))
      }
    }
  }
}
