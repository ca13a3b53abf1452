// A controller that writes a ConfigMap for each new or changed Greeting, and then its status.
import Foundation
import KeelsonKubernetes

struct Greeting: KubernetesObject {
  static let resource = ResourceDescription(
    apiVersion: "example.org/v1", kind: "Greeting", plural: "greetings")

  struct Spec: Codable { var name: String }
  struct Status: Codable { var observedGeneration: Int64 }

  var metadata: ObjectMeta
  var spec: Spec
  var status: Status?
}

func log(_ line: String) { FileHandle.standardError.write(Data((line + "\n").utf8)) }

func reconcile(_ greeting: Greeting, with client: KubernetesClient) async {
  if greeting.status?.observedGeneration == greeting.metadata.generation { return }
  let map = ConfigMap {
    $0.metadata.name = greeting.metadata.name
    $0.metadata.namespace = greeting.metadata.namespace
    $0.metadata.ownerReferences = [greeting.controllerReference]
    $0.data["text"] = "Hello, \(greeting.spec.name)!"
  }
  var greeting = greeting
  greeting.status = .init(observedGeneration: greeting.metadata.generation)
  do {
    try await client.objects(ConfigMap.self).apply(map, as: "greeter", force: true)
    try await client.objects(Greeting.self).update(greeting, subresource: "status")
  } catch {
    log("\(greeting.metadata.name): \(error)")
  }
}

let client = try KubernetesClient()
let greetings = client.allObjects(Greeting.self).informer()

// One loop does all writes, so that an old state never overwrites a newer one.
let (wakeUps, alarm) = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))
Task {
  for await event in greetings {
    switch event {
    case .added, .modified, .synced: alarm.yield()
    case .deleted(let greeting): log("deleted: \(greeting.metadata.name)")
    case .failed(let error): log("retrying: \(error)")
    }
  }
}
Task {
  // Retries the writes that have failed.
  while (try? await Task.sleep(for: .seconds(5))) != nil { alarm.yield() }
}
for await _ in wakeUps {
  for greeting in greetings.objects { await reconcile(greeting, with: client) }
}
