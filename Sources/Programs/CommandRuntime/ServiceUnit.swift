/// The directories of the unit in deploy/systemd.
package enum ServiceUnit {
  package static let settingsDirectory = "/etc/keelson"
  package static let dataDirectory = "/var/lib/keelson"
}
