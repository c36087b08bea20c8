# The production overlay with backups and the archive in a bucket. It needs the Secrets flotilla-bucket and
# flotilla-backup; see docs/run/kubernetes.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: flotilla
resources:
  - ../production
  - access.yaml
  - archive.yaml
  - backup.yaml
images:
  - name: flotilla
    newName: registry.example.com/flotilla
