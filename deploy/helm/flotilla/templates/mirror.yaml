{{- if .Values.mirror.enabled }}
{{- $tls := ne .Values.tls.source "none" }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: flotilla-mirror
spec:
  # Of two mirrors to one standby, the older one stops.
  replicas: 1
  strategy:
    type: Recreate
  selector:
    matchLabels:
      app.kubernetes.io/name: flotilla-mirror
  template:
    metadata:
      labels:
        app.kubernetes.io/name: flotilla-mirror
        {{- with .Values.podLabels }}{{ toYaml . | nindent 8 }}{{ end }}
      {{- with .Values.podAnnotations }}
      annotations: {{ toJson . }}
      {{- end }}
    spec:
      automountServiceAccountToken: false
      {{- include "flotilla.pod" . | nindent 6 }}
      securityContext:
        {{- include "flotilla.user" . | nindent 8 }}
      containers:
        - name: mirror
          image: {{ include "flotilla.image" . }}
          # After exit code 1, an operator must decide about the standby, or another mirror has taken
          # it over and must keep it. A Deployment restarts whatever ends, so the pod then stays,
          # unready and with its log.
          command:
            - bash
            - -c
            - |
              trap 'kill $!; wait $!; exit' TERM
              if [[ ! -e /tmp/stopped ]]; then
                flotilla "$@" &
                wait $!
                status=$?
                ((status == 1)) || exit $status
                : >/tmp/stopped
              fi
              echo "The mirror stays stopped. Delete this pod to start it again." >&2
              tail -f /dev/null &
              wait $!
            - flotilla
          args: [mirror, --from, $(PRIMARY), {{ if $tls }}--from-ca, /primary/ca.crt, --from-cert, /primary/mirror.crt, --from-key, /primary/mirror.key, {{ end }}--timeout, 120s]
          readinessProbe:
            exec:
              command: [bash, -c, "[[ ! -e /tmp/stopped ]]"]
            timeoutSeconds: 5
          env:
            - name: PRIMARY
              valueFrom:
                secretKeyRef: {name: flotilla-primary, key: endpoints}
            {{- include "flotilla.login" (list . "mirror") | nindent 12 }}
          {{- include "flotilla.small" . | nindent 10 }}
          volumeMounts:
            {{- if $tls }}
            - {name: secrets, mountPath: /secrets, readOnly: true}
            - {name: primary, mountPath: /primary, readOnly: true}
            {{- end }}
            - {name: tmp, mountPath: /tmp}
      volumes:
        {{- if $tls }}
        - name: secrets
          {{- if eq .Values.tls.source "cert-manager" }}
          projected:
            sources:
              {{- include "flotilla.issued" (list "flotilla-user-mirror" "mirror" true) | nindent 14 }}
          {{- else }}
          secret:
            secretName: flotilla-mirror
          {{- end }}
            defaultMode: 288 # 0440
        - name: primary
          secret:
            secretName: flotilla-primary
            defaultMode: 288 # 0440
        {{- end }}
        - name: tmp
          emptyDir: {}
{{- end }}
