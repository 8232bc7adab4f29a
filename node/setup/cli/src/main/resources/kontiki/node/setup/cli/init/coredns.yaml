# The objects of 'init phase coredns', each below the API path at which it is created.
/api/v1/namespaces/kube-system/serviceaccounts:
  metadata: {name: coredns}

/apis/rbac.authorization.k8s.io/v1/clusterroles:
  metadata: {name: 'system:coredns'}
  rules:
  - {verbs: [list, watch], apiGroups: [''], resources: [namespaces, services]}
  - {verbs: [list, watch], apiGroups: [discovery.k8s.io], resources: [endpointslices]}

/apis/rbac.authorization.k8s.io/v1/clusterrolebindings:
  metadata: {name: 'system:coredns'}
  subjects: [{kind: ServiceAccount, namespace: kube-system, name: coredns}]
  roleRef: {kind: ClusterRole, name: 'system:coredns'}

/api/v1/namespaces/kube-system/configmaps:
  metadata: {name: coredns}
  data:
    Corefile: |
      . {
        kubernetes CLUSTER_DOMAIN in-addr.arpa ip6.arpa {
          pods insecure
          fallthrough in-addr.arpa ip6.arpa
        }
        forward . /etc/resolv.conf {
          max_concurrent 1024
        }
        cache 30
        loadbalance
        loop
        reload
        errors
        prometheus :9153
        ready :8181
        health :8080 {
          lameduck 5s
        }
      }

/apis/apps/v1/namespaces/kube-system/deployments:
  metadata: {name: coredns, labels: {k8s-app: kube-dns}}
  spec:
    replicas: 2
    selector: {matchLabels: {k8s-app: kube-dns}}
    template:
      metadata: {labels: {k8s-app: kube-dns}}
      spec:
        serviceAccountName: coredns
        priorityClassName: system-cluster-critical
        dnsPolicy: Default
        tolerations: [{key: node-role.kubernetes.io/control-plane, operator: Exists}]
        topologySpreadConstraints:
        - {topologyKey: kubernetes.io/hostname, maxSkew: 1, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {k8s-app: kube-dns}}}
        volumes: [{name: config, configMap: {name: coredns}}]
        containers:
        - name: coredns
          image: coredns/coredns:1.14.2
          args: [-conf, /etc/coredns/Corefile]
          volumeMounts: [{name: config, mountPath: /etc/coredns}]
          ports:
          - {name: dns, containerPort: 53, protocol: UDP}
          - {name: dns-tcp, containerPort: 53}
          - {name: metrics, containerPort: 9153}
          resources: {requests: {cpu: 50m, memory: 64Mi}, limits: {memory: 512Mi}}
          readinessProbe: {httpGet: {port: 8181, path: /ready}, periodSeconds: 5}
          livenessProbe: {httpGet: {port: 8080, path: /health}, timeoutSeconds: 5, failureThreshold: 10}
          securityContext:
            capabilities: {drop: [ALL], add: [NET_BIND_SERVICE]}
            seccompProfile: {type: RuntimeDefault}
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
