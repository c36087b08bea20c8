# A cluster with TLS and users. It needs the Secret flotilla-certs; see docs/run/kubernetes.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../dedicated
patches:
  - path: statefulset.yaml
  # Appended, because a variable can refer only to earlier ones.
  - target: {kind: StatefulSet}
    patch: |
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: {name: FLOTILLA_TLS_CERT, value: "/certs/node{id}.crt"}
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: {name: FLOTILLA_TLS_KEY, value: "/certs/node{id}.key"}
      # Commands in `kubectl exec` act as the first node.
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: {name: FLOTILLA_CERT, value: /certs/node$(FLOTILLA_NODE_ID).crt}
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: {name: FLOTILLA_KEY, value: /certs/node$(FLOTILLA_NODE_ID).key}
images:
  - name: flotilla
    newName: registry.example.com/flotilla
# Keep this equal to what you set with `kubectl scale`. Drain nodes before you lower it.
replicas:
  - name: flotilla
    count: 3
