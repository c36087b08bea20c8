{{- define "flotilla.image" -}}
{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
{{- end }}

{{/* The fields that all pods share. */}}
{{- define "flotilla.pod" -}}
enableServiceLinks: false
{{- with .Values.priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- end }}

{{- define "flotilla.user" -}}
runAsNonRoot: true
runAsUser: 10001
runAsGroup: 10001
fsGroup: 10001
seccompProfile:
  type: RuntimeDefault
{{- end }}

{{- define "flotilla.confined" -}}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
{{- end }}

{{/* The variables of a command that calls the cluster. Takes the root and the name of its user. */}}
{{- define "flotilla.login" -}}
{{- $ := first . }}{{ $user := last . -}}
- {name: FLOTILLA_ENDPOINTS, value: "flotilla.{{ $.Release.Namespace }}.svc:7101"}
{{- if ne $.Values.tls.source "none" }}
- {name: FLOTILLA_CA, value: /secrets/ca.crt}
- {name: FLOTILLA_CERT, value: /secrets/{{ $user }}.crt}
- {name: FLOTILLA_KEY, value: /secrets/{{ $user }}.key}
{{- end }}
- {name: JDK_JAVA_OPTIONS, value: -Xmx640m}
{{- end }}

{{/* The limits of such a command. */}}
{{- define "flotilla.small" -}}
resources:
  requests: {cpu: 250m, memory: 1Gi}
  limits: {memory: 1Gi}
{{ include "flotilla.confined" . }}
{{- end }}

{{/* A Secret of cert-manager under the names of `flotilla certs`. Takes both names, and whether to add the CA. */}}
{{- define "flotilla.issued" -}}
- secret:
    name: {{ index . 0 }}
    items:
      - {key: tls.crt, path: {{ index . 1 }}.crt}
      - {key: tls.key, path: {{ index . 1 }}.key}
      {{- if index . 2 }}
      - {key: ca.crt, path: ca.crt}
      {{- end }}
{{- end }}

{{/* The ids of a pod's nodes, as node.count hands them out. Takes the root and the pod's number. */}}
{{- define "flotilla.ids" -}}
{{- $pod := last . }}
{{- range until (int (first .).Values.config.node.count) }}{{ add $pod (mul . 1000) }} {{ end }}
{{- end }}

{{/* The pod of the backups or of the archive. Takes the root, its name and its first arguments. */}}
{{- define "flotilla.copier" -}}
{{- $ := first . }}{{ $name := index . 1 -}}
metadata:
  labels:
    app.kubernetes.io/name: flotilla-{{ $name }}
    app.kubernetes.io/part-of: flotilla-backups
    {{- with $.Values.podLabels }}{{ toYaml . | nindent 4 }}{{ end }}
  {{- with $.Values.podAnnotations }}
  annotations: {{ toJson . }}
  {{- end }}
spec:
  {{- if eq $name "backup" }}
  restartPolicy: Never
  {{- end }}
  serviceAccountName: flotilla-backup
  {{- include "flotilla.pod" $ | nindent 2 }}
  securityContext:
    {{- include "flotilla.user" $ | nindent 4 }}
  containers:
    - name: {{ $name }}
      image: {{ include "flotilla.image" $ }}
      args: [{{ last . }}, --compress, --encryption-key, /secrets/encryption.key, --timeout, 120s]
      envFrom:
        - secretRef: {name: flotilla-bucket{{ if $.Values.backups.target }}, optional: true{{ end }}}
      env:
        {{- with $.Values.backups.target }}
        - {name: TARGET, value: {{ quote . }}}
        {{- end }}
        {{- include "flotilla.login" (list $ "backup") | nindent 8 }}
      {{- include "flotilla.small" $ | nindent 6 }}
      volumeMounts:
        - {name: secrets, mountPath: /secrets, readOnly: true}
        - {name: tmp, mountPath: /tmp}
  volumes:
    - name: secrets
      {{- if eq $.Values.tls.source "cert-manager" }}
      projected:
        sources:
          - secret: {name: flotilla-backup, items: [{key: encryption.key, path: encryption.key}]}
          {{- include "flotilla.issued" (list "flotilla-user-backup" "backup" true) | nindent 10 }}
      {{- else }}
      secret:
        secretName: flotilla-backup
      {{- end }}
        defaultMode: 288 # 0440
    - name: tmp
      emptyDir: {}
{{- end }}

{{/* What the Certificates of nodes and users share. Takes the reference to their issuer. */}}
{{- define "flotilla.leaf" -}}
privateKey: {algorithm: ECDSA, size: 256, encoding: PKCS8, rotationPolicy: Always}
issuerRef: {{ toJson . }}
{{- end }}
