{{/*
Completes .Values; every template that reads the values below includes this first.

- Three values decide how running members are reached. Where they are unset, an upgrade takes them from the record in the headless Service.
- Generated certificates and keys are filled in as if the user had named their Secrets. .Generated says which ones these are.
*/}}
{{- define "keelson.resolve" -}}
{{- if not (hasKey . "Generated") -}}
{{- $values := deepCopy .Values -}}
{{- $name := include "keelson.fullname" . -}}
{{- $encryption := $values.kube.encryption | default dict -}}
{{- $generatesKey := and $encryption.enabled (not $encryption.existingSecret) -}}
{{- if $generatesKey }}{{ $_ := set $encryption "existingSecret" (printf "%s-encryption" $name) }}{{ end -}}
{{- $_ := set $values.kube "encryption" $encryption -}}

{{- $defaults := dict "tls.generate" true "peer.tls.generate" true "service.includeKube" false -}}
{{- with lookup "v1" "Service" .Release.Namespace (printf "%s-headless" $name) -}}
{{- $defaults = dig "metadata" "annotations" "keelson.dev/defaults" "" . | fromJson -}}
{{- if not (hasKey $defaults "tls.generate") -}}
{{- fail "the release does not record whether its members use TLS, so an upgrade could cut them off from each other. Upgrade it to chart 0.7.0 first" -}}
{{- end -}}
{{- end -}}
{{- $choices := dict -}}
{{- range list (list "tls.generate" $values.tls) (list "peer.tls.generate" $values.peer.tls) (list "service.includeKube" $values.service) -}}
{{- $path := first . -}}{{- $section := last . -}}{{- $key := splitList "." $path | last -}}
{{- if not (kindIs "bool" (get $section $key)) }}{{ $_ = set $section $key (get $defaults $path) }}{{ end -}}
{{- $_ = set $choices $path (get $section $key) -}}
{{- end -}}

{{- /* A single member has a peer port too, so that scaling restarts no pod, unless new members would lack a client certificate. */ -}}
{{- $wantsPeers := or (not $values.tls.enabled) $values.cluster.clientSecretName (gt (int $values.replicaCount) 1) $values.peer.listen -}}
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
