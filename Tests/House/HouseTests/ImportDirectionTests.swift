import Foundation
import Testing

/// Holds the sources to the direction of dependencies that ARCHITECTURE.md draws.
@Suite("The direction of imports")
struct ImportDirectionTests {
  /// The folders below Sources, from the lowest. A module may import those of lower floors, and in its own floor those
  /// that Package.swift names before it.
  static let floors = ["C", "Base", "Core", "Services", "Wire", "Runtime", "Edges", "Programs"]

  /// What a module must not import although its floor would allow it, from the design's last column.
  static let forbidden: [String: Set<String>] = [
    "Raft": ["Environment", "WriteAheadLog", "Engine", "MVCC"],
    "WriteAheadLog": ["Raft", "Engine", "MVCC"],
    "Engine": ["Environment", "Raft"],
    "Access": ["Environment"],
    "CEL": ["Environment", "Descriptors"],
    "MVCC": ["Raft", "WriteAheadLog", "Environment", "Telemetry", "Simulation"],
    "ReplicaCore": ["Telemetry", "HTTPTransport", "EtcdProtocol", "Registry", "LinuxEnvironment"],
    "Storage": ["Telemetry", "LinuxEnvironment", "Simulation", "SnapshotFile"],
    "Member": ["HTTPTransport", "EtcdProtocol", "Registry", "KeelsonClient"],
    "Jobs": ["HTTPTransport", "EtcdProtocol", "Registry", "KeelsonClient", "Engine", "Raft"],
    "PeerTransport": ["MVCC", "Engine", "WriteAheadLog", "EtcdProtocol", "Registry"],
    "EtcdAPI": ["PeerTransport", "Engine", "WriteAheadLog", "Raft", "Registry", "KeelsonClient"],
    "KubernetesAPI": ["EtcdAPI", "Engine", "WriteAheadLog", "Raft", "EtcdProtocol"],
    "KeelsonClient": ["MVCC", "Engine", "Raft", "WriteAheadLog", "Telemetry", "SnapshotFile"],
    "Objects": ["MVCC", "Engine", "Raft", "Environment", "LinuxEnvironment"],
    "ObjectClient": ["MVCC", "Engine", "Raft", "Environment", "LinuxEnvironment"],
    "Registry": ["HTTPTransport", "MVCC", "Engine", "Raft"],
    "HTTPTransport": ["MVCC", "Engine", "Raft", "EtcdProtocol", "Telemetry"],
    "Simulation": ["CRocksDB"],
  ]

  /// Each C library has one importer.
  static let cImporters: [String: Set<String>] = [
    "CRocksDB": ["Engine"], "CRocksFlush": ["Engine"], "CNGHTTP2": ["HTTPTransport"],
    "CZlib": ["HTTPTransport"],
    "COpenSSL": ["SnapshotFile", "Identity", "Certificates"], "CYAML": ["Registry"],
    "CChecksum": ["Primitives"],
    "CPrefetch": ["KubernetesAPI"],
    "CFutex": ["Member"], "CCrypt": ["Identity"], "CResolver": ["ServiceRecords"],
    "CWebPage": ["EtcdAPI"],
  ]

  /// Modules that must stay free of Foundation.
  static let core = [
    "Primitives", "Descriptors", "Environment", "LinuxEnvironment", "Raft", "WriteAheadLog",
    "Engine", "MVCC",
    "Access", "Certificates", "Identity", "ReplicaCore", "Storage", "Simulation", "ClientHistory",
    "Member",
    "Telemetry", "SnapshotFile", "Jobs", "HTTPTransport", "PeerTransport", "EtcdAPI",
    "Registry", "ServiceRecords", "CEL", "Objects", "ObjectClient", "KubernetesAPI",
  ]

  static let root = URL(fileURLWithPath: #filePath).deletingLastPathComponent()
    .appending(path: "../../..").standardized

  /// An import of a module below Sources.
  struct Import {
    var floor: String
    var module: String
    var file: String
    var imported: String
  }

  /// Every import, read from the files, so that transitive ones can't hide.
  static func imports() throws -> [Import] {
    let sources = root.appendingPathComponent("Sources")
    var found: [Import] = []
    let files = FileManager.default.enumerator(at: sources, includingPropertiesForKeys: nil)
    for case let file as URL in files! where file.pathExtension == "swift" {
      let path = file.path.dropFirst(sources.path.count + 1)
      let folders = path.split(separator: "/").map(String.init)
      for line in try String(contentsOf: file, encoding: .utf8).split(separator: "\n") {
        let words = line.split(separator: " ").map(String.init)
        guard let place = words.firstIndex(of: "import"), place <= 2, words.count > place + 1,
          words[..<place].allSatisfy({
            ["public", "internal", "package", "private", "fileprivate"].contains($0)
              || $0.hasPrefix("@")
          })
        else { continue }
        found.append(
          Import(
            floor: folders[0], module: folders[1], file: String(path), imported: words[place + 1]))
      }
    }
    return found
  }

  /// Every module with its floor and its place in Package.swift.
  static func modules() throws -> [String: (floor: Int, place: Int)] {
    let package = try String(
      contentsOf: root.appendingPathComponent("Package.swift"), encoding: .utf8)
    let targets = try #require(package.firstRange(of: "\n  targets: ["))
    let list = package[targets.upperBound...]
    var modules: [String: (floor: Int, place: Int)] = [:]
    for (floor, folder) in floors.enumerated() {
      let path = root.appendingPathComponent("Sources/" + folder).path
      for module in try FileManager.default.contentsOfDirectory(atPath: path) {
        let mention = try #require(
          list.firstRange(of: "\(folder)/\(module)\""), "Package.swift does not name \(module)")
        let place = list.distance(from: list.startIndex, to: mention.lowerBound)
        modules[module] = (floor, place)
      }
    }
    return modules
  }

  @Test("dependencies point downwards only")
  func direction() throws {
    let folders = try FileManager.default.contentsOfDirectory(atPath: Self.root.path + "/Sources")
    #expect(Set(folders) == Set(Self.floors))
    let imports = try Self.imports()
    #expect(imports.count > 100)
    let modules = try Self.modules()
    for each in imports {
      guard let below = modules[each.imported] else { continue }
      let own = try #require(modules[each.module])
      #expect(below < own, "\(each.file) imports \(each.imported), which does not lie below it")
      #expect(
        Self.forbidden[each.module]?.contains(each.imported) != true,
        "\(each.file) imports \(each.imported), which its module must not know")
    }
  }

  @Test("each C library has one importer")
  func cLibraries() throws {
    for each in try Self.imports() {
      if let importers = Self.cImporters[each.imported] {
        #expect(importers.contains(each.module), "\(each.file) imports \(each.imported)")
      }
    }
  }

  @Test("the core does without Foundation")
  func foundation() throws {
    for each in try Self.imports() where Self.core.contains(each.module) {
      #expect(
        each.imported != "Foundation" && each.imported != "FoundationEssentials",
        "\(each.file) imports \(each.imported)")
    }
  }
}
