package import KeelsonCertificates
package import KeelsonCommandRuntime
package import KeelsonPrimitives

package enum CertificateDays {
  /// Validates `--days`, and converts it to seconds.
  package static func seconds(_ days: Int) throws(Failure) -> Int64 {
    guard (1...36_500).contains(days) else {
      throw .badArguments("--days is \(days); a number from 1 to 36500 is expected")
    }
    return Int64(days) * 86_400
  }

  /// Returns the default validity: a year, or the CA's remaining validity if that is shorter.
  /// - Parameter authority: the CA's certificate, PEM.
  package static func usualSeconds(by authority: Bytes) throws(CertificateError) -> Int64 {
    // The issuer reads the clock again, and refuses a certificate that would outlive the CA.
    let left = try CertificateIssuer.secondsLeft(of: authority) - 60
    return min(365 * 86_400, max(1, left))
  }
}
