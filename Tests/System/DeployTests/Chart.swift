import Foundation
import KeelsonProcessHarness
import Testing

/// The Helm chart, rendered by helm.
enum Chart {
  static let path = Programs.packageRoot + "/charts/keelson"

  /// The result of rendering one set of values.
  struct Rendering: Decodable, Sendable {
    var name: String
    /// The error if Helm rejects the values.
    var error: String?
    /// Warnings and errors of the linter; nil unless requested.
    var lint: [String]?
    /// The objects, by the template that they come from.
    var objects: [String: [JSONValue]]
    /// Violations of the Kubernetes schemas; nil unless requested.
    var problems: [String]?
    var notes: String

    /// The one object of a template; `.null` if there is none.
    subscript(template: String) -> JSONValue { objects[template]?.first ?? .null }

    /// The pod of the StatefulSet.
    var pod: JSONValue { self["statefulset.yaml"]["spec"]["template"]["spec"] }
    /// The member's own container.
    var member: JSONValue { pod["containers"].named("keelson") }
    /// Flags that the first member is started with.
    var flags: [String] { flags(of: 0) }

    /// Returns a member's flags, with the kubelet's variable expanded.
    func flags(of ordinal: Int) -> [String] {
      member["args"].texts.map {
        $0.replacingOccurrences(of: "$(POD_NAME)", with: podName(ordinal))
      }
    }

    /// Returns a member's environment variables.
    func environment(of ordinal: Int) -> [String: String] {
      let pairs = member["env"].items.map { variable in
        let value = variable["value"].text ?? "$(POD_NAME)"
        return (variable["name"].text ?? "", value.replacing("$(POD_NAME)", with: podName(ordinal)))
      }
      return Dictionary(pairs) { $1 }
    }

    func podName(_ ordinal: Int) -> String {
      "\(self["statefulset.yaml"]["metadata"]["name"].text ?? "")-\(ordinal)"
    }

    /// Returns a file of the ConfigMap that the members' command reads: `start` or `settings`.
    func file(_ name: String) -> String { self["configmap.yaml"]["data"][name].text ?? "" }
  }

  /// The sets of values in the chart's folder `ci`, by name.
  static var valueSets: [String] {
    get throws {
      try FileManager.default.contentsOfDirectory(atPath: path + "/ci")
        .filter { $0.hasSuffix("-values.yaml") }.map { String($0.dropLast(12)) }.sorted()
    }
  }

  /// The defaults as `default`, and every set of the folder `ci`, rendered once for all tests.
  static let all = Task<[String: Rendering], any Error> {
    let files = try valueSets.map { ["name": $0, "file": "\(path)/ci/\($0)-values.yaml"] }
    let renderings = try await render(
      cases: [["name": "default"]] + files, checks: ["lint", "schemas"])
    return Dictionary(uniqueKeysWithValues: renderings.map { ($0.name, $0) })
  }

  /// Returns the rendering with this name from `all`.
  static func rendering(_ name: String) async throws -> Rendering {
    try #require(try await all.value[name])
  }

  /// Renders values given as JSON.
  /// - Parameter checks: `lint` and `schemas`, which take longer than the rendering.
  static func render(values: [String], isUpgrade: Bool = false, checks: [String] = []) async throws
    -> [Rendering]
  {
    try await render(
      cases: values.map {
        let values = try JSONSerialization.jsonObject(with: Data($0.utf8))
        return ["name": $0, "values": values, "upgrade": isUpgrade]
      }, checks: checks)
  }

  private static func render(cases: [[String: Any]], checks: [String]) async throws -> [Rendering] {
    let input = try JSONSerialization.data(withJSONObject: cases)
    let response = try await run(
      try Programs.peer("python/bin/python3"),
      [Programs.packageRoot + "/Tests/System/Python/charts/render_chart.py", path] + checks,
      input: String(decoding: input, as: UTF8.self),
      environment: ["PYTHONDONTWRITEBYTECODE": "1"], seconds: 300)
    guard response.code == 0 else { throw HarnessError(response.errors) }
    return try JSONDecoder().decode([Rendering].self, from: Data(response.output.utf8))
  }
}
