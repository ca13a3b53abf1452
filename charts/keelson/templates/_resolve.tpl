{{/*
Completes .Values; every template that reads the values below includes this first.

- The three values whose default differs between a new release and one from chart 0.3 become booleans. The headless Service records them
  for the next upgrade. A Service without the record is from an older chart. Only that case opens a port, so a failed lookup never does.
- Generated certificates and keys are filled in as if the user had named their Secrets. .Generated says which ones these are.
- Sections that `helm upgrade --reuse-values` leaves out get their defaults.
*/}}
{{- define "keelson.resolve" -}}
{{- if not (hasKey . "Generated") -}}
{{- $values := deepCopy .Values -}}
{{- $name := include "keelson.fullname" . -}}
{{- $_ := set $values "restore" (merge ($values.restore | default dict) (dict "file" "" "existingClaim" "")) -}}
{{- $_ = set $values.kube "service" (merge ($values.kube.service | default dict) (dict "type" "ClusterIP")) -}}
{{- if not (hasKey $values "shutdownDelaySeconds") }}{{ $_ = set $values "shutdownDelaySeconds" 5 }}{{ end -}}
{{- $encryption := $values.kube.encryption | default dict -}}
{{- $generatesKey := and $encryption.enabled (not $encryption.existingSecret) -}}
{{- if $generatesKey }}{{ $_ = set $encryption "existingSecret" (printf "%s-encryption" $name) }}{{ end -}}
{{- $_ = set $values.kube "encryption" $encryption -}}

{{- $defaults := dict "tls.generate" true "peer.tls.generate" true "service.includeKube" false -}}
{{- $headless := lookup "v1" "Service" .Release.Namespace (printf "%s-headless" $name) -}}
{{- if $headless -}}
{{- $older := `{"tls.generate": false, "peer.tls.generate": false, "service.includeKube": true}` -}}
{{- $defaults = dig "metadata" "annotations" "keelson.dev/defaults" $older $headless | fromJson -}}
{{- end -}}
{{- /* A single member has a peer port too, so that scaling restarts no pod, unless new members would lack a client certificate. */ -}}
{{- $wantsPeers := or (not $values.tls.enabled) $values.cluster.clientSecretName (gt (int $values.replicaCount) 1) $values.peer.listen -}}
{{- $choices := dict -}}
{{- $missing := list -}}
{{- range list
  (list "tls.generate" $values.tls "generate" (not $values.tls.enabled))
  (list "peer.tls.generate" $values.peer.tls "generate" (and $wantsPeers (not $values.peer.tls.enabled)))
  (list "service.includeKube" $values.service "includeKube" $values.kube.enabled) -}}
{{- $path := index . 0 -}}{{- $section := index . 1 -}}{{- $key := index . 2 -}}{{- $matters := index . 3 -}}
{{- if not (kindIs "bool" (get $section $key)) -}}
{{- $_ = set $section $key (get $defaults $path) -}}
{{- if $matters }}{{ $missing = append $missing $path }}{{ end -}}
{{- end -}}
{{- $_ = set $choices $path (get $section $key) -}}
{{- end -}}
{{- if and $missing (not $headless) (eq $values.cluster.state "existing") -}}
{{- fail (printf "cluster.state is existing, but the chart cannot look up how the release was installed. Set %s. A release from chart 0.3 or older has tls.generate=false,peer.tls.generate=false,service.includeKube=true; a newer one has the opposite by default" (join ", " $missing)) -}}
{{- end -}}

{{- $etcd := and $values.tls.generate (not $values.tls.enabled) -}}
{{- $peer := and $values.peer.tls.generate $wantsPeers (not $values.peer.tls.enabled) -}}
{{- $files := dict "enabled" true "certKey" "tls.crt" "keyKey" "tls.key" -}}
{{- if $etcd -}}
{{- $_ = mergeOverwrite $values.tls $files (dict "serverSecretName" (printf "%s-etcd-server" $name) "clientCertAuth" true) -}}
{{- $_ = set $values.tls "clientCA" (dict "key" "ca.crt") -}}
{{- $_ = set $values.cluster "clientSecretName" (printf "%s-etcd-client" $name) -}}
{{- $_ = set $values.test "clientSecretName" $values.cluster.clientSecretName -}}
{{- end -}}
{{- if $peer -}}
{{- $_ = mergeOverwrite $values.peer.tls $files (dict "secretName" (printf "%s-etcd-peer" $name) "caKey" "ca.crt") -}}
{{- $_ = set $values.peer.tls "auto" false -}}
{{- end -}}
{{- $_ = set . "Values" $values -}}
{{- $_ = set . "Choices" $choices -}}
{{- $_ = set . "Generated" (dict "etcd" $etcd "peer" $peer "encryption" $generatesKey) -}}
{{- end -}}
{{- end -}}
