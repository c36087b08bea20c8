# The production overlay as the standby of another cluster. It needs the Secrets flotilla-mirror and
# flotilla-primary; see docs/run/kubernetes.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: flotilla
resources:
  - ../production
  - access.yaml
  - mirror.yaml
images:
  - name: flotilla
    newName: registry.example.com/flotilla
