# The values of Secrets. Each character is one byte. $MARKER is unique to a Secret, and $PAD(N) is N letters.
values:
  plain: $MARKER
  path: /opt/$MARKER
  parent: ../$MARKER
  words: "--password $MARKER --verbose"
  lines: "first-$MARKER\r\n\tsecond-$MARKER\n"
  quotes: "\"$MARKER\" \\ %s $(V) `$MARKER`"
  binary: "\xff\xfe$MARKER\x1b\x80"
  nul: "$MARKER\0$MARKER"
  name: $MARKER$PAD(300)
  long: /$MARKER$PAD(990)$MARKER$PAD(5000)$MARKER
  huge: /$MARKER$PAD(140000)$MARKER

# Each case runs once for each of its values, with a Secret and objects that are all called $NAME.
#   values            names of the values above (default: one that the seed picks)
#   secret            fields of the Secret, with data as plain text (default: the key v has $VALUE)
#   container, pod    fields of a pod's container and spec. The variable V has the key v.
#   volume            the source of a pod's volume at /data
#   persistentVolume  the same through a PVC
#   objects           more manifests
#   script            runs when the objects exist. k is kubectl. What it prints counts as a result.
#   expect            patterns for the results: the events and statuses of objects whose name starts with $NAME
#   shownIn           a pattern for the outputs that are documented to have the value. One of them must have it.
cases:
  # Variables
  command:
    values: [plain, path, words, lines, quotes, binary, long, huge]
    container: {command: [$(V)]}
    expect: [StartError]
    shownIn: &runtime-log "log: .*containerd"
  command-line:
    values: [plain]
    objects:
    - apiVersion: apps/v1
      kind: Deployment
      spec:
        selector: {matchLabels: {app: $NAME}}
        template:
          metadata: {labels: {app: $NAME}}
          spec:
            containers:
            - name: app
              image: kontiki/kubia
              imagePullPolicy: IfNotPresent
              command: [redis-server --requirepass $(V)]
              env: &env [{name: V, valueFrom: {secretKeyRef: {name: $NAME, key: v}}}]
    expect: [lastState.*StartError]
    shownIn: *runtime-log
  chain:
    values: [path]
    container: {envFrom: [{prefix: P_, secretRef: {name: $NAME}}], env: [{name: W, value: $(P_v)/bin}], command: [$(W)]}
    expect: [StartError]
    shownIn: *runtime-log
  args: {values: [words, quotes], container: {command: [sh, -c, exit 3], args: [$(V)]}, expect: ['"exitCode":3']}
  ephemeral:
    values: [path]
    container: {}
    script: >-
      k wait --for=condition=Ready --timeout=300s pod/$NAME; k patch pod $NAME --subresource ephemeralcontainers -p '{"spec":
      {"ephemeralContainers": [{"name": "debug", "image": "kontiki/kubia", "imagePullPolicy": "IfNotPresent", "command": ["$(v)"],
      "args": ["$(v)"], "envFrom": [{"secretRef": {"name": "$NAME"}}]}]}}'
    expect: [StartError]
    shownIn: *runtime-log
  env-nul: {values: [nul], container: {}, expect: [has a NUL byte]}
  env-size: {values: [huge], container: {}, expect: ['"phase":"Failed"']}
  env-key: {container: {env: [{name: V, valueFrom: {secretKeyRef: {name: $NAME, key: other}}}]}, expect: [couldn't find key]}
  env-file:
    values: [path]
    secret: {data: {v: "V='$VALUE'"}}
    pod: &env-file
      volumes: [{name: secret, secret: {secretName: $NAME}}, {name: env, emptyDir: {}}]
      initContainers:
      - name: copy
        image: kontiki/kubia
        imagePullPolicy: IfNotPresent
        command: [sh, -c, cat /secret/v >/env/file]
        volumeMounts: [{name: secret, mountPath: /secret}, {name: env, mountPath: /env}]
    container: &from-file {env: [{name: V, valueFrom: {fileKeyRef: {volumeName: env, path: file, key: V}}}], command: [$(V)]}
    expect: [StartError]
    shownIn: *runtime-log
  bad-env-file:
    secret: {data: {v: "$MARKER=$MARKER$VALUE"}}
    pod: *env-file
    container: *from-file
    expect: [invalid environment variable format]

  # Probes and hooks. The kubelet does not expand a Secret in their commands, but their shells do.
  probe-command: {values: [path], container: {readinessProbe: {exec: {command: [$(V)/check]}}}, expect: [probe errored]}
  probe-http:
    values: [plain]
    container: {readinessProbe: {httpGet: {port: 81, path: /$(V), httpHeaders: [{name: Authorization, value: $(V)}]}}}
    expect: [probe failed]
  probe-output:
    values: [plain, lines, binary, long]
    container: {readinessProbe: {timeoutSeconds: 60, exec: {command: [sh, -c, 'echo "denied: $V"; exit 1']}}}
    expect: ["probe failed: denied"]
  probe-file:
    values: [words]
    volume: {projected: {sources: [{secret: {name: $NAME}}, {serviceAccountToken: {path: token}}]}}
    container: {env: [], startupProbe: {timeoutSeconds: 60, exec: {command: [sh, -c, 'echo denied; cat /data/v /data/token; exit 1']}}}
    expect: ["probe failed: denied"]
  hook-command:
    values: [path]
    container: {lifecycle: {postStart: {exec: {command: [$(V)]}}, preStop: {exec: {command: [$(V)]}}}}
    expect: [FailedPostStartHook, FailedPreStopHook]
  hook-output:
    values: [words]
    pod: {restartPolicy: Always}
    container: {lifecycle: {postStart: &print {exec: {command: [sh, -c, 'echo "denied: $V"; exit 1']}}, preStop: *print}}
    expect: [FailedPostStartHook, FailedPreStopHook] # the status has the output only briefly

  # What an application prints is shown to users who may read its log or its pod, but is in no bundle or component log.
  printed:
    values: [plain]
    container: {command: [sh, -c, 'echo "error: $V"; echo "$V" >/dev/termination-log; exit 1']}
    expect: ['"exitCode":1']
    shownIn: "api: (Pod |log search)|commands: ctl |dashboard: "

  # Volumes
  volume: {volume: {secret: {secretName: $NAME, items: [{key: v, path: a/b}]}}, container: {env: []}, expect: [Started]}
  volume-key: {volume: {secret: {secretName: $NAME, items: [{key: other, path: v}]}}, expect: [FailedMount]}
  sub-path:
    values: [plain, lines, binary]
    volume: {emptyDir: {}}
    container: &sub-path {volumeMounts: [{name: data, mountPath: /data, subPathExpr: $(V)}]}
    expect: [Started]
  bad-sub-path: {values: [path, parent, name], volume: {emptyDir: {}}, container: *sub-path, expect: [subPath .*of volume]}
  file-sub-path:
    secret: {data: {v: v/$MARKER}}
    volume: {secret: {secretName: $NAME}}
    container: *sub-path
    expect: [subPath .*of volume]
  mount-point:
    values: [plain]
    volume: {secret: {secretName: $NAME}}
    container: {volumeMounts: [{name: data, mountPath: /data, subPathExpr: $(V)}, {name: data, mountPath: /data/$PAD(300)}]}
    expect: [cannot create the mount point]

  # The driver in servers.mjs quotes its request in the error for the call that the volume names.
  csi-inline:
    values: [plain, lines, long]
    volume: {csi: {driver: quoting.test, volumeAttributes: {fail: Publish}, nodePublishSecretRef: &local {name: $NAME}}}
    expect: [Publish refused]
  csi-stage:
    persistentVolume:
      csi:
        driver: quoting.test
        volumeHandle: failStage
        nodeStageSecretRef: &ref {namespace: default, name: $NAME}
        nodePublishSecretRef: *ref
        controllerPublishSecretRef: *ref
        controllerExpandSecretRef: *ref
    expect: [Stage refused]
  csi-expand:
    persistentVolume: {csi: {driver: quoting.test, volumeHandle: failExpand, nodeExpandSecretRef: *ref}}
    pod: {schedulingGates: [{name: resize}]}
    script: >-
      k wait --for=jsonpath={.status.phase}=Bound --timeout=300s pvc/$NAME; k patch pv $NAME -p '{"spec": {"capacity": {"storage": "2Gi"}}}';
      k patch pod $NAME --type merge -p '{"spec": {"schedulingGates": null}}'
    expect: [Expand refused]

  # Volume types that Kontiki does not mount
  azure: {volume: {azureFile: {secretName: $NAME, shareName: s}}, expect: [FailedMount]}
  azure-pv: {persistentVolume: {azureFile: {secretName: $NAME, secretNamespace: default, shareName: s}}, expect: [FailedMount]}
  cephfs: {volume: {cephfs: {secretRef: *local, secretFile: /key, monitors: [localhost]}}, expect: [FailedMount]}
  cephfs-pv: {persistentVolume: {cephfs: {secretRef: *ref, secretFile: /key, monitors: [localhost]}}, expect: [FailedMount]}
  cinder: {volume: {cinder: {secretRef: *local, volumeID: v}}, expect: [FailedMount]}
  cinder-pv: {persistentVolume: {cinder: {secretRef: *ref, volumeID: v}}, expect: [FailedMount]}
  flex: {volume: {flexVolume: {secretRef: *local, driver: d}}, expect: [FailedMount]}
  flex-pv: {persistentVolume: {flexVolume: {secretRef: *ref, driver: d}}, expect: [FailedMount]}
  iscsi: {volume: {iscsi: {secretRef: *local, targetPortal: localhost, iqn: "iqn.2001-04.test.a:b", lun: 0}}, expect: [FailedMount]}
  iscsi-pv: {persistentVolume: {iscsi: {secretRef: *ref, targetPortal: localhost, iqn: "iqn.2001-04.test.a:b", lun: 0}}, expect: [FailedMount]}
  rbd: {volume: {rbd: {secretRef: *local, monitors: [localhost], image: i}}, expect: [FailedMount]}
  rbd-pv: {persistentVolume: {rbd: {secretRef: *ref, monitors: [localhost], image: i}}, expect: [FailedMount]}
  scaleio: {volume: {scaleIO: {secretRef: *local, gateway: localhost, system: s, volumeName: v}}, expect: [FailedMount]}
  scaleio-pv: {persistentVolume: {scaleIO: {secretRef: *ref, gateway: localhost, system: s, volumeName: v}}, expect: [FailedMount]}
  storageos: {volume: {storageos: {secretRef: *local, volumeName: v}}, expect: [FailedMount]}
  storageos-pv: {persistentVolume: {storageos: {secretRef: *ref, volumeName: v}}, expect: [FailedMount]}

  # The registry in servers.mjs responds to credentials with 403, and otherwise with 401.
  pull:
    values: [plain]
    secret: {type: kubernetes.io/dockerconfigjson, data: {.dockerconfigjson: '{"auths": {"127.0.0.1:5000": {"username": "u", "password": "$VALUE"}}}'}}
    pod: &pull {imagePullSecrets: [*local]}
    container: &private {image: "127.0.0.1:5000/private", env: []}
    expect: [403 Forbidden]
  account-pull:
    values: [plain]
    secret: {type: kubernetes.io/dockercfg, data: {.dockercfg: '{"127.0.0.1:5000": {"username": "$VALUE", "password": "\n\u0000$VALUE"}}'}}
    objects: [{apiVersion: v1, kind: ServiceAccount, imagePullSecrets: [*local], secrets: [*local]}]
    pod: {serviceAccountName: $NAME}
    container: *private
    expect: [403 Forbidden]
  pull-json: {secret: {data: {.dockerconfigjson: '{"auths": $MARKER $VALUE'}}, pod: *pull, container: *private, expect: [InvalidImagePullSecret]}
  pull-base64:
    secret: {data: {.dockerconfigjson: '{"auths": {"127.0.0.1:5000": {"auth": "user:$MARKER"}}}'}}
    pod: *pull
    container: *private
    expect: [InvalidImagePullSecret]

  # The gateway
  tls-text:
    secret: {type: kubernetes.io/tls, data: {tls.crt: $MARKER, tls.key: $VALUE}}
    objects: &tls
    - apiVersion: networking.k8s.io/v1
      kind: Ingress
      spec:
        tls: [{hosts: [$NAME.test], secretName: $NAME}]
        rules: &rules [{host: $NAME.test, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: kubernetes, port: {number: 443}}}}]}}]
    - apiVersion: gateway.networking.k8s.io/v1
      kind: Gateway
      spec:
        gatewayClassName: kontiki
        listeners: [{name: https, protocol: HTTPS, port: 443, hostname: gateway.$NAME.test, tls: {certificateRefs: [*local]}}]
    expect: &invalid-tls ["InvalidCertificate:", InvalidCertificateRef]
  tls-cut:
    secret: {type: kubernetes.io/tls, data: {tls.crt: "", tls.key: "-----BEGIN PRIVATE KEY\n$MARKER\n-----END PRIVATE KEY-----"}}
    objects: *tls
    expect: *invalid-tls
  tls-der:
    secret: {type: kubernetes.io/tls, data: {tls.crt: "", tls.key: "-----BEGIN EC PRIVATE KEY-----\n$MARKER\n-----END EC PRIVATE KEY-----"}}
    objects: *tls
    expect: *invalid-tls
  tls-label:
    values: [plain]
    secret: {type: kubernetes.io/tls, data: {tls.crt: "", tls.key: "-----BEGIN $MARKER PRIVATE KEY-----\n-----END $MARKER PRIVATE KEY-----"}}
    objects: *tls
    expect: *invalid-tls
  basic-auth:
    secret: {data: {auth: "$MARKER:$9$$MARKER\nuser:{PLAIN}$MARKER\n$VALUE"}}
    objects:
    - apiVersion: networking.k8s.io/v1
      kind: Ingress
      metadata: {annotations: {nginx.ingress.kubernetes.io/auth-type: basic, nginx.ingress.kubernetes.io/auth-secret: $NAME}}
      spec: {rules: *rules}
    expect: [hash|take more than]

  # Credentials of the cluster
  account-token:
    secret: {type: kubernetes.io/service-account-token, metadata: {annotations: {kubernetes.io/service-account.name: default}}}
    script: >-
      k wait --for=jsonpath={.data.token} --timeout=300s secret/$NAME; token=$(k get secret $NAME -o jsonpath={.data.token} | base64 -d);
      api "$token" /api/v1/secrets; api "${token}$MARKER" /api
    expect: [system:serviceaccount:default:default, Unauthorized]
  bootstrap-token:
    secret:
      type: bootstrap.kubernetes.io/token
      metadata: {namespace: kube-system, name: bootstrap-token-abcdef}
      data: {token-id: abcdef, token-secret: $MARKER, usage-bootstrap-authentication: "true", usage-bootstrap-signing: "true"}
    script: api abcdef.$MARKER /api/v1/secrets; api fedcba.$MARKER /api
    expect: [system:bootstrap:abcdef, Unauthorized]
    shownIn: "commands: token list"
  log-export:
    secret: {metadata: {namespace: kube-system, name: kontiki-log-export}, data: {protocol: otlp, endpoint: "https://user:$MARKER@ $VALUE"}}
    script: until k get events | grep -a LogExportFailed; do sleep 1; done
    expect: [endpoint must be a URL]

  # Writes
  replaced:
    values: [plain]
    script: k create secret generic $NAME --from-literal v=new-$MARKER --dry-run=client -o json | k apply -f -
    expect: [configured]
  deleted: {values: [plain], script: k delete secret $NAME, expect: [deleted]}
  conflict:
    script: k create secret generic $NAME --from-literal v=new-$MARKER --dry-run=client -o json | k apply --server-side --field-manager other -f -
    expect: [conflict]
  immutable: {secret: {immutable: true}, script: "k patch secret $NAME -p '{\"stringData\": {\"v\": \"new-$MARKER\"}}'", expect: [field is immutable]}
  invalid:
    script: |
      post() { k create --raw /api/v1/namespaces/default/secrets -f - <<<"{\"metadata\": {\"name\": \"other\"}, $1}" 2>&1 | sed "s/^/$2: /"; }
      post '"data": {"v": "$MARKER!"}' base64
      post '"stringData": {"v": ["$MARKER"]}' type
      post '"stringData": "$MARKER"' map
      post '"stringData": {"v": $MARKER}' syntax
      post '"type": "kubernetes.io/dockercfg", "stringData": {".dockercfg": "$MARKER"}' content
      k patch secret $NAME -p '{"data": {"v": "$MARKER!"}}' 2>&1 | sed 's/^/merge: /'
      k patch secret $NAME -p '{"data": {"$patch": "other", "v": "$MARKER"}}' 2>&1 | sed 's/^/directive: /'
      k patch secret $NAME --type json -p '[{"op": "test", "path": "/data/v", "value": "$MARKER"}]' 2>&1 | sed 's/^/test: /'
      k apply --server-side -f - 2>&1 <<<'{"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "other"}, "stringData": {"v": ["$MARKER"]}}' | sed 's/^/apply: /'
    expect: ["base64: Error", "type: Error", "map: Error", "syntax: Error", "content: .*invalid", "merge: .*(Error|invalid)", "directive: .*(Error|invalid)",
      "test: .*(Error|invalid)", "apply: Error"]
  refused:
    objects:
    - apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingAdmissionPolicy
      spec:
        matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [secrets], resourceNames: [policed]}]}
        validations: [{expression: "int(object.data.v) > 0"}]
    - apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingAdmissionPolicyBinding
      spec: {policyName: $NAME, validationActions: [Deny, Audit]}
    script: until k create secret generic policed --from-literal v=$MARKER --dry-run=server 2>&1 | grep denied; do sleep 1; done
    expect: [resulted in error]

# Objects that the cases need. The CRDs have no schemas.
gatewayKinds: {GatewayClass: gatewayclasses, Gateway: gateways, HTTPRoute: httproutes, GRPCRoute: grpcroutes, ReferenceGrant: referencegrants}
shared:
- {apiVersion: gateway.networking.k8s.io/v1, kind: GatewayClass, metadata: {name: kontiki}, spec: {controllerName: kontiki.io/gateway}}
- apiVersion: storage.k8s.io/v1
  kind: CSIDriver
  metadata: {name: quoting.test}
  spec: {attachRequired: false, volumeLifecycleModes: [Persistent, Ephemeral], tokenRequests: [{audience: driver}], serviceAccountTokenInSecrets: true}
