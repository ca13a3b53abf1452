internal import APIMachinery
internal import Documents

struct ServiceAccountStrategy: ResourceStrategy {
  var kinds: [String] { ["/ServiceAccount"] }
  var returnsDeletedObject: Bool { true }

}
