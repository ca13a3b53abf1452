import Foundation
import Testing

/// The entry point of the test bundle. Without this file, SwiftPM would search an index of all code
/// for XCTest cases, of which there are none, and indexing takes a third of a build's time.
@main
struct TestProgram {
  static func main() async {
    if CommandLine.arguments.contains("swift-testing") {
      await Testing.__swiftPMEntryPoint() as Never
    }

    // `swift test` runs a custom entry point as XCTest. The runner of `make test` takes over, which
    // isolates the suites and starts no more servers than the machine can run.
    let runner = URL(filePath: #filePath).appending(path: "../../scripts/test/run").standardized
      .path
    let argument = CommandLine.arguments.dropFirst().first ?? ""
    let words = [runner, Bundle.main.bundlePath, "--xctest=" + argument]
    execv(runner, words.map { strdup($0) } + [nil])
    perror(runner)
    exit(1)
  }
}
