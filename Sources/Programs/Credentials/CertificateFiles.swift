internal import Glibc
package import KeelsonCertificates
package import KeelsonCommandRuntime

/// The files `NAME.crt` and `NAME.key` in a directory.
package struct CertificateFiles {
  var directory: String
  var name: String

  package init(directory: String, name: String) {
    self.directory = directory
    self.name = name
  }

  private var certificatePath: String { "\(directory)/\(name).crt" }
  private var keyPath: String { "\(directory)/\(name).key" }

  /// Returns whether a name is a plain file name, which cannot escape the directory.
  package static func isName(_ name: String) -> Bool {
    !name.isEmpty && !name.contains("/") && !name.contains("\0") && name != "." && name != ".."
  }

  /// Writes both files and prints their paths. Neither may exist yet.
  package func write(_ made: CertifiedKey) throws(Failure) {
    let isTaken = Self.exists(certificatePath) || Self.exists(keyPath)
    do throws(CertificateError) {
      try CertificateDirectory(directory).write(made, "\(name).crt", "\(name).key")
    } catch {
      let advice: Advice =
        "For another certificate, give a new name in --out. For another CA, give a new --dir."
      throw Failure(.inputOutput, "\(error)", cause: error, advice: isTaken ? advice : nil)
    }
    Output.write("\(certificatePath)\n\(keyPath)\n")
  }

  package func read() throws(Failure) -> CertifiedKey {
    do throws(CertificateError) {
      return try CertificateDirectory(directory).read("\(name).crt", "\(name).key")
    } catch {
      let advice: Advice = "Give --dir the folder that 'pki ca' or 'cluster bootstrap' has written."
      let isMissing = !Self.exists(certificatePath)
      throw Failure(.inputOutput, "\(error)", cause: error, advice: isMissing ? advice : nil)
    }
  }

  private static func exists(_ path: String) -> Bool { unsafe access(path, F_OK) == 0 }
}
