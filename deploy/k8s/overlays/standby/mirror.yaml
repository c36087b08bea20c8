# deploy/helm/render wrote this from the chart.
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
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: mirror
          image: flotilla:0.11.0-SNAPSHOT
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
          args: [mirror, --from, $(PRIMARY), --from-ca, /primary/ca.crt, --from-cert, /primary/mirror.crt, --from-key, /primary/mirror.key, --timeout, 120s]
          readinessProbe:
            exec:
              command: [bash, -c, "[[ ! -e /tmp/stopped ]]"]
            timeoutSeconds: 5
          env:
            - name: PRIMARY
              valueFrom:
                secretKeyRef: {name: flotilla-primary, key: endpoints}
            - {name: FLOTILLA_ENDPOINTS, value: "flotilla.flotilla.svc:7101"}
            - {name: FLOTILLA_CA, value: /secrets/ca.crt}
            - {name: FLOTILLA_CERT, value: /secrets/mirror.crt}
            - {name: FLOTILLA_KEY, value: /secrets/mirror.key}
            - {name: JDK_JAVA_OPTIONS, value: -Xmx640m}
          resources:
            requests: {cpu: 250m, memory: 1Gi}
            limits: {memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - {name: secrets, mountPath: /secrets, readOnly: true}
            - {name: primary, mountPath: /primary, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: secrets
          secret:
            secretName: flotilla-mirror
            defaultMode: 288 # 0440
        - name: primary
          secret:
            secretName: flotilla-primary
            defaultMode: 288 # 0440
        - name: tmp
          emptyDir: {}
