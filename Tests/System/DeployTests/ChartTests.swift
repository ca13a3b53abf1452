import Foundation
import KeelsonProcessHarness
import Testing

@Suite(
  "the Helm chart",
  .enabled(if: Programs.hasKubernetes, Comment(rawValue: Programs.kubernetesReason)))
struct ChartTests {
  @Test("every set of values passes Helm's strict linter and Kubernetes' schemas")
  func valid() async throws {
    let all = try await Chart.all.value
    #expect(all.count >= 10)
    for (name, rendering) in all {
      #expect(rendering.error == nil, "\(name)")
      #expect(rendering.lint == [], "\(name)")
      // The Prometheus operator's kinds are not Kubernetes' own.
      let problems = rendering.problems?.filter { !$0.contains("no schema: monitoring.coreos.com") }
      #expect(problems == [], "\(name)")
      #expect(rendering.notes.contains("kubectl -n store rollout status"), "\(name)")
    }
  }

  @Test(
    "the defaults render one member with a volume, its services and certificates, and little else")
  func defaults() async throws {
    let chart = try await Chart.rendering("default")
    #expect(
      chart.objects.keys.sorted() == [
        "bootstrap.yaml", "configmap.yaml", "secrets.yaml", "service-headless.yaml",
        "service-kube.yaml",
        "service.yaml", "serviceaccount.yaml", "statefulset.yaml", "tests/health.yaml",
        "tests/ready.yaml",
      ])
    let set = chart["statefulset.yaml"]
    #expect(set["metadata"]["name"] == "keelson")
    #expect(set["metadata"]["namespace"] == "store")
    #expect(set["spec"]["replicas"] == 1)
    #expect(set["spec"]["serviceName"] == chart["service-headless.yaml"]["metadata"]["name"])
    #expect(set["spec"]["persistentVolumeClaimRetentionPolicy"]["whenDeleted"] == "Retain")
    let claim = set["spec"]["volumeClaimTemplates"][0]
    #expect(claim["metadata"]["name"] == "data")
    #expect(claim["spec"]["accessModes"].texts == ["ReadWriteOnce"])
    #expect(claim["spec"]["resources"]["requests"]["storage"] == "10Gi")
    #expect(claim["spec"]["storageClassName"].isAbsent)
    #expect(!chart.flags.contains { $0.hasPrefix("--auto-compaction") })
    #expect(!chart.notes.contains("WARNING"))
    let plain = try await Chart.rendering("plain")
    #expect(plain.pod["volumes"].items.map { $0["name"] } == ["start", "bootstrap-token"])
    #expect(plain.notes.contains("WARNING: this traffic is not encrypted"))
  }

  @Test("the notes turn a kube-apiserver's compaction off only if the members compact")
  func compactionNotes() async throws {
    let charts = try await Chart.render(values: [
      "{}", #"{"kube": {"enabled": false}, "config": {"autoCompactionMode": "adaptive"}}"#,
      #"{"kube": {"enabled": false}}"#, #"{"config": {"autoCompactionRetention": "0"}}"#,
    ])
    #expect(charts.map { $0.notes.contains("The members compact") } == [true, true, false, false])
  }

  @Test("the services and the StatefulSet select the pod by labels that it has")
  func selectors() async throws {
    for (name, chart) in try await Chart.all.value {
      let set = chart["statefulset.yaml"]["spec"]
      let labels = set["template"]["metadata"]["labels"]
      var selectors = [
        set["selector"]["matchLabels"], chart["service.yaml"]["spec"]["selector"],
        chart["service-headless.yaml"]["spec"]["selector"],
      ]
      if name != "etcd" { selectors.append(chart["service-kube.yaml"]["spec"]["selector"]) }
      for file in ["networkpolicy.yaml", "poddisruptionbudget.yaml"] {
        let spec = chart[file]["spec"]
        selectors += [spec["podSelector"], spec["selector"]].filter { !$0.isAbsent }.map {
          $0["matchLabels"]
        }
      }
      for selector in selectors {
        #expect(!selector.keys.isEmpty, "\(name)")
        for key in selector.keys { #expect(labels[key] == selector[key], "\(name): \(key)") }
      }
      // The test's pod must not serve the store's clients.
      let test = chart["tests/health.yaml"]["metadata"]["labels"]
      #expect(test["app.kubernetes.io/name"] != labels["app.kubernetes.io/name"], "\(name)")
      #expect(chart["service-headless.yaml"]["spec"]["clusterIP"] == "None", "\(name)")
      let ports = chart["service.yaml"]["spec"]["ports"]
      let served: [JSONValue] = name == "plain" ? ["client", "kube"] : ["client"]
      #expect(ports.items.map { $0["targetPort"] } == served, "\(name)")
      let kube = chart["service-kube.yaml"]["spec"]["ports"].items.map { $0["targetPort"] }
      #expect(kube == (name == "etcd" ? [] : ["kube"]), "\(name)")
    }
  }

  @Test("pods meet the Pod Security Standard \"restricted\", and more")
  func hardened() async throws {
    for (name, chart) in try await Chart.all.value {
      for pod in [chart.pod, chart["tests/health.yaml"]["spec"]] where !pod.isAbsent {
        let context = pod["securityContext"]
        #expect(context["runAsNonRoot"].isTrue, "\(name)")
        #expect((context["runAsUser"].number ?? 0) > 0, "\(name)")
        #expect(context["seccompProfile"]["type"] == "RuntimeDefault", "\(name)")
        #expect(pod["automountServiceAccountToken"].isFalse, "\(name)")
        #expect(pod["enableServiceLinks"].isFalse, "\(name)")
        for key in ["hostNetwork", "hostPID", "hostIPC"] { #expect(pod[key].isAbsent, "\(name)") }
        let own = try #require(pod["containers"].items.first)["securityContext"]
        #expect(own["allowPrivilegeEscalation"].isFalse, "\(name)")
        #expect(own["readOnlyRootFilesystem"].isTrue, "\(name)")
        #expect(own["capabilities"]["drop"].texts == ["ALL"], "\(name)")
        #expect(own["capabilities"]["add"].isAbsent, "\(name)")
        for volume in pod["volumes"].items { #expect(volume["hostPath"].isAbsent, "\(name)") }
      }
      if !chart["serviceaccount.yaml"].isAbsent {
        #expect(chart["serviceaccount.yaml"]["automountServiceAccountToken"].isFalse, "\(name)")
      }
    }
  }

  @Test("probes use the plaintext metrics port, and paths that the member serves")
  func probes() async throws {
    for (name, chart) in try await Chart.all.value {
      let port = try #require(chart.member["ports"].named("metrics")["containerPort"].number)
      let address = try #require(
        chart.flags.first { $0.hasPrefix("--listen-metrics-urls=http://") })
      #expect(address.hasSuffix(":\(Int(port))"), "\(name)")
      for (probe, page) in [
        ("startup", "/livez"), ("liveness", "/livez"),
        ("readiness", "/readyz?include=kubernetes&include=disk"),
      ] {
        let request = chart.member[probe + "Probe"]["httpGet"]
        #expect(request["path"].text == page, "\(name): \(probe)")
        #expect(request["port"] == "metrics", "\(name): \(probe)")
        #expect(request["scheme"].isAbsent, "\(name): \(probe)")
      }

      let hook = chart.member["lifecycle"]["preStop"]["exec"]["command"].texts
      #expect(hook.starts(with: ["keelsonctl", "pod", "pre-stop"]), "\(name)")
      #expect(hook.last?.hasSuffix(":\(Int(port))") == true, "\(name)")
    }
  }

  @Test("the Kubernetes API has a port of its own, and a certificate for the names of the service")
  func kubernetes() async throws {
    for (name, chart) in try await Chart.all.value where name != "etcd" {
      #expect(chart.member["ports"].named("kube")["containerPort"] == 6443, "\(name)")
      let address = chart.flags.first { $0.hasPrefix("--listen-kube-urls=https://") }
      #expect(address?.hasSuffix(":6443") == true, "\(name)")
    }
    let cluster = try await Chart.rendering("cluster")
    let names = try #require(cluster.flags(of: 2).first { $0.hasPrefix("--kube-cert-sans=") })
    for host in ["keelson-kube.store.svc", "keelson-2.keelson-headless.store.svc.cluster.local"] {
      #expect(names.dropFirst(17).split(separator: ",").contains(Substring(host)), "\(names)")
      #expect(cluster.notes.contains("/var/lib/keelson/data/kube/admin.kubeconfig"))
    }
    let everything = try await Chart.rendering("everything")
    #expect(everything.flags.contains { $0.hasSuffix(",api.example.com,192.0.2.7") })
    #expect(everything.flags.contains("--kube-controllers=*,-garbagecollector"))
    let port = everything["service-kube.yaml"]["spec"]["ports"].named("kube")
    #expect(port["port"] == 16443 && port["nodePort"] == 32443)

    // The image's defaults must not apply where the values disable a feature.
    let none = try await Chart.rendering("etcd")
    #expect(none.flags.filter { $0.contains("kube") } == ["--listen-kube-urls="])
    #expect(none.member["ports"].named("kube").isAbsent)
    #expect(none["service-headless.yaml"]["spec"]["ports"].named("kube").isAbsent)
    let admitted = none["networkpolicy.yaml"]["spec"]["ingress"].items.flatMap { $0["ports"].items }
    #expect(Set(admitted.map { $0["port"] }) == ["client", "metrics", "peer"])
    // Its client is a kube-apiserver.
    #expect(none.flags.contains("--watch-progress-notify-interval=5s"))
  }

  @Test("TLS takes certificates from secrets, on every address and for the health test")
  func certificates() async throws {
    let chart = try await Chart.rendering("tls")
    for flag in [
      "--listen-client-urls=https://0.0.0.0:2379", "--cert-file=/etc/keelson/tls/tls.crt",
      "--advertise-client-urls=https://keelson-0.keelson-headless.store.svc.cluster.local:2379",
      "--key-file=/etc/keelson/tls/tls.key", "--tls-min-version=TLS1.3", "--client-cert-auth",
      "--trusted-ca-file=/etc/keelson/client-ca/ca.crt",
    ] { #expect(chart.flags.contains(flag), "\(flag)") }
    let volumes = chart.pod["volumes"]
    #expect(volumes.named("server-tls")["secret"]["secretName"] == "keelson-server")
    #expect(volumes.named("client-ca")["secret"]["secretName"] == "keelson-clients")
    for mount in ["server-tls", "client-ca"] {
      #expect(chart.member["volumeMounts"].named(mount)["readOnly"].isTrue)
      #expect(volumes.named(mount)["secret"]["defaultMode"].number == 0o440)
    }
    #expect(chart.member["image"].text?.hasPrefix("registry.example.com/keelson@sha256:") == true)
    #expect(!chart.notes.contains("not encrypted"))
    let test = chart["tests/health.yaml"]["spec"]
    #expect(test["volumes"].named("client-tls")["secret"]["secretName"] == "keelson-test-client")

    let oneSided = try await Chart.rendering("server-tls")
    #expect(!oneSided.flags.contains { $0.contains("client-cert-auth") || $0.contains("ca-file") })
    #expect(oneSided.pod["volumes"].named("client-ca").isAbsent)
    #expect(oneSided["tests/health.yaml"]["spec"]["containers"][0]["args"].texts.contains("health"))
  }

  @Test("volumes: an emptyDir, an existing claim, and an empty storage class")
  func volumes() async throws {
    let ephemeral = try await Chart.rendering("ephemeral")
    #expect(ephemeral["statefulset.yaml"]["spec"]["volumeClaimTemplates"].isAbsent)
    let directory = ephemeral.pod["volumes"].named("data")["emptyDir"]
    #expect(directory["sizeLimit"] == "4Gi")
    #expect(directory["medium"] == "Memory")
    #expect(ephemeral.notes.contains("WARNING: persistence is off"))
    #expect(ephemeral["serviceaccount.yaml"].isAbsent)
    #expect(ephemeral.pod["serviceAccountName"] == "default")
    #expect(ephemeral["tests/health.yaml"].isAbsent)
    let existing = try await Chart.rendering("existing-claim")
    #expect(existing["statefulset.yaml"]["spec"]["volumeClaimTemplates"].isAbsent)
    let claim = existing.pod["volumes"].named("data")["persistentVolumeClaim"]
    #expect(claim["claimName"] == "from-the-old-cluster")
    let everything = try await Chart.rendering("everything")["statefulset.yaml"]["spec"]
    #expect(everything["volumeClaimTemplates"][0]["spec"]["storageClassName"] == "")
    // The kubelet cannot mount one claim as two volumes.
    let restore = try await Chart.rendering("restore")
    let claims = restore.pod["volumes"].items.filter { !$0["persistentVolumeClaim"].isAbsent }
    #expect(claims.map { $0["name"] } == ["backups"])
    #expect(restore.member["volumeMounts"].items.count { $0["name"] == "backups" } == 2)
  }

  @Test("metrics: a monitor of the headless service, and the alerts and dashboard from the files")
  func metrics() async throws {
    let chart = try await Chart.rendering("metrics")
    let monitor = chart["servicemonitor.yaml"]
    #expect(monitor["metadata"]["namespace"] == "monitoring")
    #expect(monitor["metadata"]["labels"]["release"] == "prometheus")
    #expect(monitor["spec"]["namespaceSelector"]["matchNames"].texts == ["store"])
    #expect(monitor["spec"]["endpoints"][0]["port"] == "metrics")
    #expect(monitor["spec"]["endpoints"][0]["scrapeTimeout"] == "10s")
    let wanted = monitor["spec"]["selector"]["matchLabels"]
    let service = chart["service-headless.yaml"]
    #expect(!wanted.keys.isEmpty)
    for key in wanted.keys { #expect(service["metadata"]["labels"][key] == wanted[key]) }
    #expect(chart["service.yaml"]["metadata"]["labels"]["keelson.dev/service"].isAbsent)
    #expect(service["spec"]["ports"].named("metrics")["port"] == 9379)
    #expect(chart["prometheusrule.yaml"]["spec"]["groups"].items.count > 0)
    let renamed = try await Chart.rendering("everything")
    let alert = renamed["prometheusrule.yaml"]["spec"]["groups"][0]["rules"][0]["expr"]
    #expect(
      alert.text?.contains(".*keelson.*|store") == true, "the job has the name of nameOverride")
    let dashboard = chart["dashboard.yaml"]["data"]["keelson.json"].text ?? ""
    let file = try String(
      contentsOfFile: Chart.path + "/files/keelson.dashboard.json", encoding: .utf8)
    #expect(dashboard == file.trimmingCharacters(in: .newlines))
    #expect(
      chart["statefulset.yaml"]["spec"]["template"]["metadata"]["annotations"].keys.count == 1)
    let annotated = try await Chart.rendering("default")["statefulset.yaml"]["spec"]["template"]
    #expect(annotated["metadata"]["annotations"]["prometheus.io/port"] == "2381")
  }

  @Test("large numbers stay integers, and every optional value is passed through")
  func everything() async throws {
    let chart = try await Chart.rendering("everything")
    for flag in [
      "--name=cluster-store-0", "--quota-backend-bytes=8589934592", "--max-request-bytes=4194304",
      "--auto-compaction-mode=revision", "--auto-compaction-retention=1000",
      "--snapshot-count=100000", "--log-level=debug", "--log-format=console",
      "--listen-client-urls=https://[::]:2379", "--warning-unary-request-duration=1s",
    ] { #expect(chart.flags.contains(flag), "\(flag)") }
    let pod = chart.pod
    #expect(pod["terminationGracePeriodSeconds"] == 120)
    #expect(pod["priorityClassName"] == "system-cluster-critical")
    #expect(pod["imagePullSecrets"][0]["name"] == "registry")
    for key in ["nodeSelector", "tolerations", "affinity", "topologySpreadConstraints"] {
      #expect(!pod[key].isAbsent, "\(key)")
    }
    #expect(pod["initContainers"].named("list")["command"].texts.count == 2)
    #expect(!pod["containers"].named("watcher").isAbsent)
    #expect(chart.member["resources"]["limits"]["memory"] == "8Gi")
    #expect(chart.member["env"].named("KEELSON_MAX_TXN_OPS")["value"] == "256")
    #expect(chart["networkpolicy.yaml"]["spec"]["ingress"].items.count == 4)
    let outgoing = chart["networkpolicy.yaml"]["spec"]["egress"]
    #expect(outgoing[0]["ports"].items.map { $0["port"] } == [53, 53])
    #expect(outgoing[1]["to"][0]["ipBlock"]["cidr"] == "192.0.2.10/32")
    #expect(outgoing[2]["ports"].items.map { $0["port"] } == [443, 6443])
    #expect(outgoing.items.count == 3)
    // If a flag is repeated, the last one wins.
    let interval = chart.flags.last { $0.hasPrefix("--watch-progress-notify-interval=") }
    #expect(interval?.hasSuffix("=10s") == true)
    #expect(chart["poddisruptionbudget.yaml"]["spec"]["maxUnavailable"] == 0)
    #expect(chart["service.yaml"]["spec"]["ports"][0]["nodePort"] == 32379)
    for objects in chart.objects where !objects.key.hasPrefix("tests/") {
      for object in objects.value {
        #expect(object["metadata"]["labels"]["team"] == "platform", "\(objects.key)")
      }
    }
  }
}
