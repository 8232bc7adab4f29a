# The schema and printer columns of each CRD. The first five kinds are defined by SIG Multicluster. Their schemas here are
# minimal, and are used only if the published CRDs are not installed.
ClusterProfile:
  columns:
    - {name: Healthy, type: string, jsonPath: '.status.conditions[?(@.type=="ControlPlaneHealthy")].status'}
    - {name: Version, type: string, jsonPath: .status.version.kubernetes}
  spec:
    type: object
    required: [clusterManager]
    properties:
      displayName: {type: string}
      clusterManager: {type: object, required: [name], properties: {name: {type: string}}}
Work:
  columns:
    - {name: Applied, type: string, jsonPath: '.status.conditions[?(@.type=="Applied")].status'}
    - {name: State, type: string, jsonPath: '.status.conditions[?(@.type=="Healthy")].reason'}
  spec:
    type: object
    properties:
      workload:
        type: object
        properties:
          manifests:
            description: Plain Kubernetes objects.
            type: array
            items: &manifest {type: object, x-kubernetes-embedded-resource: true, x-kubernetes-preserve-unknown-fields: true}
AppliedWork:
  columns:
    - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
  spec:
    type: object
    required: [workName, workNamespace]
    properties: {workName: {type: string}, workNamespace: {type: string}}
ServiceExport:
  olderVersions: [v1alpha1]
  optionalSpec: true
  columns:
    - {name: Valid, type: string, jsonPath: '.status.conditions[?(@.type=="Valid")].reason'}
    - {name: State, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].reason'}
    - {name: Conflict, type: string, jsonPath: '.status.conditions[?(@.type=="Conflict")].reason'}
  spec:
    type: object
    properties:
      exportedLabels: {type: object, additionalProperties: {type: string}}
      exportedAnnotations: {type: object, additionalProperties: {type: string}}
ServiceImport:
  olderVersions: [v1alpha1]
  columns:
    - {name: Type, type: string, jsonPath: .spec.type}
    - {name: IP, type: string, jsonPath: '.spec.ips[0]'}
    - {name: Ready, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].status'}
    - {name: Endpoints, type: string, jsonPath: '.status.conditions[?(@.type=="EndpointsValid")].reason'}
  spec: {type: object, x-kubernetes-preserve-unknown-fields: true}
ServiceReport:
  columns:
    - {name: Pod CIDRs, type: string, jsonPath: .spec.podCIDRs}
    - {name: Overlaps With, type: string, jsonPath: .spec.overlapsWith}
    - {name: Stale, type: boolean, jsonPath: .spec.stale}
  spec:
    type: object
    properties:
      podCIDRs: {type: array, items: {type: string}, description: The CIDRs that the member's endpoints must be in.}
      overlapsWith: {type: array, items: {type: string}, description: The members that already use this member's pod CIDRs.}
      stale: {type: boolean, description: Whether the member has stopped sending heartbeats.}
ManifestSet:
  columns:
    - {name: Revision, type: integer, jsonPath: .status.observedGeneration}
    - {name: Phase, type: string, jsonPath: .status.phase}
    - {name: Message, type: string, jsonPath: .status.message}
  spec:
    type: object
    required: [clusterSelector, manifests]
    x-kubernetes-validations:
      - rule: (has(self.allowSecrets) && self.allowSecrets) || !self.manifests.exists(m, m.kind == 'Secret' && m.apiVersion == 'v1')
        reason: FieldValueForbidden
        message: a Secret would not be encrypted at rest on the hub; create it in each cluster, or set spec.allowSecrets
    properties:
      manifests: {description: Plain Kubernetes objects., type: array, maxItems: 300, items: *manifest}
      namespace: {type: string, description: The namespace of manifests that specify none.}
      allowSecrets: {type: boolean, description: 'Allows Secrets, although the hub stores them unencrypted.'}
      overwriteSequence:
        type: integer
        format: int64
        description: Raise it to update clusters that are ahead of the hub. 'kontiki federation apply --overwrite' does so.
      clusterSelector: &selector
        description: Selects ClusterProfiles by label. An empty selector matches all.
        type: object
        properties:
          matchLabels: {type: object, additionalProperties: {type: string}}
          matchExpressions:
            type: array
            items:
              type: object
              required: [key, operator]
              properties:
                key: {type: string}
                operator: {type: string, enum: [In, NotIn, Exists, DoesNotExist]}
                values: {type: array, items: {type: string}}
      waves:
        description: The rollout order. A cluster belongs to the first wave that matches, or else comes last.
        type: array
        maxItems: 50
        items:
          type: object
          required: [name, clusterSelector]
          properties:
            name: {type: string, minLength: 1, maxLength: 63}
            clusterSelector: *selector
            maxConcurrent: {type: integer, minimum: 1, description: How many clusters are updated at once. Defaults to 1.}
      patches:
        description: Changes to the manifests for some clusters, applied in order.
        type: array
        maxItems: 200
        items:
          type: object
          required: [clusterSelector, target, patch]
          properties:
            clusterSelector: *selector
            target:
              type: object
              required: [kind, name]
              properties: {kind: {type: string}, name: {type: string}, namespace: {type: string}}
            patch: {type: string, description: 'A strategic merge patch or a JSON patch, in YAML or JSON.'}
      failover:
        description: Adds a standby cluster for each selected cluster that stays unreachable.
        type: object
        required: [standbySelector]
        properties:
          standbySelector: *selector
          afterSeconds: {type: integer, minimum: 1, description: The time since the last heartbeat. Defaults to 300.}
