{{- if eq .Values.tls.source "cert-manager" }}
{{- $issuer := .Values.tls.issuerRef | default (dict "name" "flotilla-ca") }}
{{- if not .Values.tls.issuerRef }}
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: flotilla-self-signed
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: flotilla-ca
spec:
  isCA: true
  commonName: Flotilla CA
  secretName: flotilla-ca
  duration: 87600h
  # With a new key, renewed nodes would no longer trust the others.
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Never}
  issuerRef: {name: flotilla-self-signed}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: flotilla-ca
spec:
  ca: {secretName: flotilla-ca}
{{- end }}
{{- range $pod := untilStep 1 (int (add1 .Values.replicas)) 1 }}
{{- range $id := include "flotilla.ids" (list $ $pod) | trim | splitList " " }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: flotilla-node-{{ $id }}
spec:
  commonName: "node:{{ $id }}"
  secretName: flotilla-node-{{ $id }}
  dnsNames:
    - flotilla-{{ $pod }}.flotilla-nodes.{{ $.Release.Namespace }}.svc
    - flotilla-{{ $pod }}.flotilla-nodes
    - flotilla.{{ $.Release.Namespace }}.svc
  ipAddresses: [127.0.0.1]
  usages: [digital signature, server auth, client auth]
  {{- include "flotilla.leaf" $issuer | nindent 2 }}
{{- end }}
{{- end }}
{{- $users := .Values.tls.users }}
{{- if .Values.backups.enabled }}{{ $users = append $users "backup" }}{{ end }}
{{- if .Values.mirror.enabled }}{{ $users = append $users "mirror" }}{{ end }}
{{- if .Values.monitoring.podMonitor }}{{ $users = append $users "prometheus" }}{{ end }}
{{- range uniq $users }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: flotilla-user-{{ . }}
spec:
  commonName: "user:{{ . }}"
  secretName: flotilla-user-{{ . }}
  usages: [digital signature, client auth]
  {{- include "flotilla.leaf" $issuer | nindent 2 }}
{{- end }}
{{- end }}
