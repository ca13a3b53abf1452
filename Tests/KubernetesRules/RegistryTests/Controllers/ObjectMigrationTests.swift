import KeelsonCertificates
import KeelsonPrimitives
import Testing

@testable import KeelsonAPIMachinery
@testable import KeelsonControllers
@testable import KeelsonDocuments

@Suite("Controllers: the objects of earlier releases")
struct ObjectMigrationTests {
  private static let group: ByteString = "rbac.authorization.k8s.io/v1"
  private static let name: ByteString = "system:controller:service-ca-cert-publisher"
  private static let account: ByteString =
    "{kind: ServiceAccount, namespace: kube-system, name: service-ca-cert-publisher}"
  private static let bob: ByteString = "{kind: User, name: bob}"

  private static func binding(_ kind: ByteString, _ title: ByteString, _ subjects: ByteString)
    -> ByteString
  {
    "{apiVersion: \(group), kind: \(kind), metadata: {name: '\(title)'}, subjects: [\(subjects)],"
      + " roleRef: {kind: ClusterRole, name: '\(name)'}}"
  }

  @Test(
    "the retired role is taken from its account, and stays only for a user's own grant",
    arguments: [false, true], [false, true])
  func role(hasOtherSubject: Bool, hasOtherBinding: Bool) throws {
    var cluster = try ControlledCluster()
    try cluster.create(
      "{apiVersion: \(Self.group), kind: ClusterRole, metadata: {name: '\(Self.name)', labels: {a: b}}}"
    )
    let subjects: ByteString = hasOtherSubject ? "\(Self.account), \(Self.bob)" : Self.account
    try cluster.create(Self.binding("ClusterRoleBinding", Self.name, subjects))
    if hasOtherBinding { try cluster.create(Self.binding("RoleBinding", "own", Self.bob)) }

    cluster.changeLeader()
    try cluster.settle()
    let binding = try cluster.get(Self.group, "ClusterRoleBinding", Self.name)
    #expect(
      binding?.list("subjects").map { $0.string("name") } == (hasOtherSubject ? ["bob"] : nil))
    let role = try cluster.get(Self.group, "ClusterRole", Self.name)
    #expect((role != nil) == (hasOtherSubject || hasOtherBinding))
  }

  @Test("the placeholder for a front proxy's CA is removed, and other CAs stay")
  func authority() throws {
    func makeCA(_ name: String) throws -> ByteString {
      ByteString(
        decoding: try CertificateIssuer.makeCA(commonName: name, validSeconds: 60).certificate)
    }
    let retired = try makeCA("keelson-no-proxy-1")
    let other = try makeCA("front-proxy-ca")
    var description = ControlledCluster.description
    description.proxyCertificates = try makeCA("keelson-front-proxy")

    var cluster = try ControlledCluster()
    let map = try Value(
      json: Bytes(
        #"{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"namespace": "kube-system", "name": "extension-apiserver-authentication"}}"#
          .utf8))
    let field: ByteString = "requestheader-client-ca-file"
    let change = Value.object(["data": .object([field: .string(retired + other)])])
    try cluster.patch(map, change.jsonText)

    cluster.controllers = ObjectControllers(description)
    try cluster.settle()
    #expect(try cluster.get(map)?.string("data", field) == description.proxyCertificates + other)
  }
}
