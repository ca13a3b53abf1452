{{/* A pod of `helm test`, up to the arguments of keelsonctl. Takes the root and the end of the pod's name. */}}
{{- define "keelson.testPod" -}}
{{- with first . -}}
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "keelson.fullname" . }}-{{ last $ }}
  namespace: {{ .Release.Namespace }}
  labels:
    app.kubernetes.io/name: {{ include "keelson.name" . }}-test
    app.kubernetes.io/instance: {{ .Release.Name }}
    app.kubernetes.io/managed-by: {{ .Release.Service }}
    {{- with .Values.commonLabels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  annotations:
    helm.sh/hook: test
    # The test that waits for the Services runs first.
    helm.sh/hook-weight: {{ ternary "-1" "0" (eq (last $) "test-ready") | quote }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  enableServiceLinks: false
  {{- with .Values.imagePullSecrets }}
  imagePullSecrets:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  securityContext:
    {{- toYaml .Values.podSecurityContext | nindent 4 }}
  containers:
    - name: health
      image: {{ include "keelson.image" . }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      command: [keelsonctl]
      resources:
        requests:
          cpu: 50m
          memory: 64Mi
      securityContext:
        {{- toYaml .Values.securityContext | nindent 8 }}
{{- end -}}
{{- end -}}
