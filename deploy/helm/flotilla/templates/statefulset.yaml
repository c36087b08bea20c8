{{- $tls := ne .Values.tls.source "none" }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: flotilla
spec:
  serviceName: flotilla-nodes
  replicas: {{ int .Values.replicas }}
  # Pod flotilla-N is node N.
  ordinals:
    start: 1
  # A pod cannot become ready alone, so all start together.
  podManagementPolicy: Parallel
  # With Parallel, a RollingUpdate stops a pod even while another is down, and asks no disruption
  # budget. So a change stops none, and deploy/k8s/rollout replaces them.
  updateStrategy:
    rollingUpdate: null # Removes the default that an existing StatefulSet has.
    type: OnDelete
  minReadySeconds: 5
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  selector:
    matchLabels:
      app.kubernetes.io/name: flotilla
  template:
    metadata:
      labels:
        app.kubernetes.io/name: flotilla
        {{- with .Values.podLabels }}{{ toYaml . | nindent 8 }}{{ end }}
      annotations:
        checksum/config: {{ toYaml .Values.config | sha256sum | quote }}
        prometheus.io/scrape: "{{ not (or $tls .Values.monitoring.podMonitor) }}"
        prometheus.io/port: "7201"
        {{- with .Values.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      automountServiceAccountToken: false
      {{- include "flotilla.pod" . | nindent 6 }}
      terminationGracePeriodSeconds: 30
      securityContext:
        {{- include "flotilla.user" . | nindent 8 }}
        fsGroupChangePolicy: OnRootMismatch
      {{- with .Values.nodeSelector }}
      nodeSelector: {{ toJson . }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations: {{ toJson . }}
      {{- end }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: {{ eq .Values.spread.zones "required" | ternary "DoNotSchedule" "ScheduleAnyway" }}
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: flotilla
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: flotilla
          {{- if eq .Values.spread.machines "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: flotilla
          {{- end }}
      containers:
        - name: flotilla
          image: {{ include "flotilla.image" . }}
          {{- with .Values.javaOptions }}
          # As a variable of the container, the options would also apply to each command in `kubectl exec`.
          command: [env, {{ print "JDK_JAVA_OPTIONS=" . | quote }}, flotilla]
          {{- end }}
          args: [server, --config, /etc/flotilla/flotilla.yaml, --log-to-stderr]
          env:
            {{- if $tls }}
            - {name: FLOTILLA_TLS_MODE, value: {{ dig "tls" "mode" "required" .Values.config | quote }}}
            - {name: FLOTILLA_INSECURE, value: "{{ eq (dig "tls" "mode" "required" .Values.config) "both" }}"}
            - {name: FLOTILLA_TLS_CA, value: /certs/ca.crt}
            - {name: FLOTILLA_CA, value: /certs/ca.crt}
            {{- end }}
            - name: POD
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: DOMAIN
              value: flotilla-nodes.$(NAMESPACE).svc
            - name: FLOTILLA_NODE_ID
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}
            - name: FLOTILLA_NODE_HOST
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
            # Kubernetes 1.35 copies this label from the machine. Without it the zone is empty.
            - name: FLOTILLA_NODE_ZONE
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
            - name: FLOTILLA_ADVERTISE_CLIENT
              value: $(POD).$(DOMAIN):7101
            - name: FLOTILLA_ADVERTISE_PEER
              value: $(POD).$(DOMAIN):7301
            - name: FLOTILLA_CONTROLLERS
              value: 1=flotilla-1.$(DOMAIN):7101,2=flotilla-2.$(DOMAIN):7101,3=flotilla-3.$(DOMAIN):7101
            {{- if $tls }}
            - {name: FLOTILLA_TLS_CERT, value: "/certs/node{id}.crt"}
            - {name: FLOTILLA_TLS_KEY, value: "/certs/node{id}.key"}
            # Commands in `kubectl exec` act as the pod's first node.
            - {name: FLOTILLA_CERT, value: /certs/node$(FLOTILLA_NODE_ID).crt}
            - {name: FLOTILLA_KEY, value: /certs/node$(FLOTILLA_NODE_ID).key}
            {{- end }}
            {{- with .Values.env }}{{ toYaml . | nindent 12 }}{{ end }}
          ports:
            - {name: client, containerPort: 7101}
            - {name: admin, containerPort: 7201}
            - {name: peer, containerPort: 7301}
            - {name: redis, containerPort: 7401}
            - {name: redis-cluster, containerPort: 7501}
          # The ports open after log recovery. /livez needs neither `init` nor other pods.
          startupProbe:
            httpGet: {path: /livez, port: admin{{ if $tls }}, scheme: HTTPS{{ end }}}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet: {path: /livez, port: admin{{ if $tls }}, scheme: HTTPS{{ end }}}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: admin{{ if $tls }}, scheme: HTTPS{{ end }}}
            periodSeconds: 2
            timeoutSeconds: 2
          # The pause lets the Service drop the pod. On the TERM that follows, the node transfers its
          # leaderships. Do not drain here: every restart would move all of the pod's data.
          lifecycle:
            preStop:
              sleep: {seconds: 3}
          # Half of the memory limit is heap. A CPU limit would delay heartbeats.
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          {{- include "flotilla.confined" . | nindent 10 }}
          volumeMounts:
            {{- if $tls }}
            - {name: certs, mountPath: /certs, readOnly: true}
            {{- end }}
            - {name: data, mountPath: /var/lib/flotilla}
            - {name: config, mountPath: /etc/flotilla, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        {{- if $tls }}
        - name: certs
          {{- if eq .Values.tls.source "cert-manager" }}
          projected:
            sources:
              {{- range $pod := untilStep 1 (int (add1 .Values.replicas)) 1 }}
              {{- range $id := include "flotilla.ids" (list $ $pod) | trim | splitList " " }}
              {{- include "flotilla.issued" (list (print "flotilla-node-" $id) (print "node" $id) (eq $id "1")) | nindent 14 }}
              {{- end }}
              {{- end }}
          {{- else }}
          secret:
            secretName: flotilla-certs
          {{- end }}
            defaultMode: 288 # 0440. The server reads its key through fsGroup.
        {{- end }}
        - name: config
          configMap:
            name: flotilla
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
