import Foundation
import KeelsonEtcdProtocol
import KeelsonHTTPTransport
import SwiftProtobuf

/// One row of the table: a call on a certain range, which every kind of caller makes.
struct AuthorizationRow: Sendable {
  /// How the response shows whether the call was permitted.
  enum Shape: Sendable {
    /// A single response.
    case unary
    /// The first message of a stream, or its status.
    case stream
    /// Like `stream`, but the client keeps its side open.
    case conversation
    /// A watch, which is denied in a response message.
    case watch
  }

  /// The state that must be restored for the next caller after a permitted call.
  enum Repair: Sendable {
    case nothing, keys, seats, alarms, authentication
  }

  /// The method without its package, and the range that it accesses.
  let name: String
  let method: String
  let shape: Shape
  let repair: Repair
  /// Why etcd 3.5.1 may decide otherwise; nil where it must decide the same.
  let difference: String?
  /// Whether etcd 3.5.1 implements the method.
  let isKnownToEtcd: Bool
  /// Builds this caller's request. The number is unique for each call.
  let request: @Sendable (_ user: String, _ number: Int) -> any Message

  init(
    _ method: String, _ about: String, shape: Shape = .unary, repair: Repair = .nothing,
    difference: String? = nil, isKnownToEtcd: Bool = true,
    request: @escaping @Sendable (_ user: String, _ number: Int) -> any Message
  ) {
    let call = method.split(separator: ".").last.map(String.init) ?? method
    name = about.isEmpty ? call : call + " " + about
    self.method = method.hasPrefix("/") ? method : "/etcdserverpb." + method
    self.shape = shape
    self.repair = repair
    self.difference = difference
    self.isKnownToEtcd = isKnownToEtcd
    self.request = request
  }
}

/// A key or an interval that a row is about, with the name that the table gives it.
struct NamedRange: Sendable {
  let name: String
  let key: Data
  let end: Data

  init(_ name: String, _ key: String, _ end: String = "") {
    self.name = name
    self.key = Data(key.utf8)
    self.end = Data(end.utf8)
  }

  /// Within, at the edge of and beyond what the users of the table are granted.
  static let all = [
    NamedRange("k", "k"), NamedRange("kk", "kk"), NamedRange("z", "z"),
    NamedRange("[k,l)", "k", "l"), NamedRange("[k,m)", "k", "m"), NamedRange("[k,n)", "k", "n"),
    NamedRange("[j,l)", "j", "l"), NamedRange("/p/*", "/p/", "/p0"), NamedRange("/p*", "/p", "/q"),
    NamedRange("[k,..", "k", "\0"), NamedRange("everything", "\0", "\0"),
  ]
}
