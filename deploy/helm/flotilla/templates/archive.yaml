{{- if and .Values.backups.enabled .Values.backups.archive }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: flotilla-archive
spec:
  # Of two archivers on one target, one stops.
  replicas: 1
  strategy:
    type: Recreate
  selector:
    matchLabels:
      app.kubernetes.io/name: flotilla-archive
  template:
    {{- include "flotilla.copier" (list . "archive" "archive, $(TARGET)") | nindent 4 }}
{{- end }}
