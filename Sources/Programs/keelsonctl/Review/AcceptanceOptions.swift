internal import ArgumentParser
internal import Glibc
internal import KeelsonAccessReview
internal import KeelsonDescriptors
internal import KeelsonDocuments
internal import KeelsonManifests
internal import KeelsonPrimitives

/// The flags with which `check-access` reads and writes the file of accepted findings.
struct AcceptanceOptions: ParsableArguments {
  private static let fileBytesMax = 16 << 20
  private static let header = """
    # The findings that `keelsonctl kube check-access --accepted` ignores.
    # --write-accepted updates this file. It keeps the reasons that you add, but no comments.

    """

  @Option(valueName: "file", help: "A list of accepted findings.", completion: .file())
  var accepted: String?

  @Option(
    valueName: "file",
    help: "Accept all present findings, and write them to this file for --accepted.",
    completion: .file())
  var writeAccepted: String?

  func checkFlags() throws(Failure) {
    if accepted != nil, writeAccepted != nil {
      throw .badArguments("--accepted and --write-accepted exclude each other")
    }
  }

  func apply(to findings: inout Findings) throws(Failure) {
    guard let path = accepted ?? writeAccepted else { return }
    do {
      if accepted != nil {
        try accept(&findings, listedIn: path)
      } else {
        try acceptAll(&findings, in: path)
      }
    } catch let error as SyntaxError {
      throw Failure(.badConnection, "\(path):\(error.position): \(error.message)")
    } catch { throw Failure(.badConnection, "\(path): \(Failure(error).message)") }
  }

  private func accept(_ findings: inout Findings, listedIn path: String) throws {
    let text = try contents(of: path)
    var document: SourceNode?
    LoadedFile(name: "", bytes: text).forEachObject { document = document ?? $0 }
    try findings.accept(parse(text), named: ByteString(path), document)
  }

  private func acceptAll(_ findings: inout Findings, in path: String) throws {
    // The entries of the findings that the check has missed would be lost.
    guard !findings.isIncomplete else {
      Output.writeError("\(path) is not written, because the check is incomplete\n")
      return
    }

    var status = stat()
    let hasContents = unsafe stat(path, &status) == 0 && status.st_size > 0
    let earlier = hasContents ? try parse(contents(of: path)) : nil
    let text = Bytes(Self.header.utf8) + (try findings.acceptAll(replacing: earlier)).yaml.utf8

    let descriptor = FileModes.open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o644)
    defer { close(descriptor) }
    guard descriptor >= 0, Descriptor.write(text, to: descriptor) else {
      throw Failure(.error, "it cannot be written: \(unsafe String(cString: strerror(errno)))")
    }
  }

  private func contents(of path: String) throws(Failure) -> Bytes {
    guard let text = Descriptor.contents(of: path, bytesMax: Self.fileBytesMax) else {
      throw Failure(.error, "it cannot be read; check the path, and its permissions")
    }
    return text
  }

  private func parse(_ text: Bytes) throws -> Value {
    try OrderedValue(yaml: text, limits: DocumentLimits()).value
  }
}
