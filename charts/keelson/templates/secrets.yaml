{{- include "keelson.resolve" . -}}
{{- /*
Each group of certificates has its own CA, so that a client cannot connect as a member. The CA's key is not kept, so a group is either
reused or replaced as a whole. Certificates name five pods, so that the release can be scaled.
*/ -}}
{{- $pods := list -}}
{{- range until 5 -}}
{{- $pods = append $pods (replace "@" (toString .) (include "keelson.ordinalHost" $)) -}}
{{- end -}}
{{- $name := include "keelson.fullname" . -}}
{{- $groups := dict -}}
{{- if .Generated.etcd -}}
{{- $hosts := concat (include "keelson.dnsNames" (list $ $name) | splitList ",") $pods (list "localhost") -}}
{{- $_ := set $groups "clients" (list
  (dict "secret" .Values.tls.serverSecretName "subject" $name "hosts" $hosts "addresses" (list "127.0.0.1" "::1"))
  (dict "secret" .Values.cluster.clientSecretName "subject" "root" "hosts" list "addresses" list)) -}}
{{- end -}}
{{- if .Generated.peer -}}
{{- $_ := set $groups "peers" (list (dict "secret" .Values.peer.tls.secretName "subject" $name "hosts" $pods "addresses" list)) -}}
{{- end -}}
{{- range $group, $certificates := $groups }}
{{- $isComplete := true }}
{{- range $certificates }}
{{- $_ := set . "data" (lookup "v1" "Secret" $.Release.Namespace .secret).data }}
{{- if not .data }}{{ $isComplete = false }}{{ end }}
{{- end }}
{{- if not $isComplete }}
{{- $ca := genCAWithKey (printf "keelson %s" $group) 3650 (genPrivateKey "ecdsa") }}
{{- range $certificates }}
{{- $new := genSignedCertWithKey .subject .addresses .hosts 3650 $ca (genPrivateKey "ecdsa") }}
{{- $_ := set . "data" (dict "ca.crt" (b64enc $ca.Cert) "tls.crt" (b64enc $new.Cert) "tls.key" (b64enc $new.Key)) }}
{{- end }}
{{- end }}
{{- range $certificates }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ .secret }}
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- include "keelson.labels" $ | nindent 4 }}
type: kubernetes.io/tls
data:
  {{- toYaml .data | nindent 2 }}
{{- end }}
{{- end }}
