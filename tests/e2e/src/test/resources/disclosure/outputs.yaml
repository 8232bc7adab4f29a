# Maps arguments to a pattern that proves that the output was read. $POD and $SECRET stand for the names of several cases.

# The GET routes in the dashboard's api.d.ts
dashboard:
  contexts: {"": kontiki}
  cluster: {namespace=default: secrets}
  overview: {namespace=default: workloads}
  problems: {namespace=default: cannot start, namespace=default&kind=Pod&name=$POD: groups}
  search: {namespace=default&q=command: command-plain}
  reach: {"namespace=default&from=outside&to=https://tls-label-plain.test/&protocol=TCP": tls-label}
  schema: {apiVersion=v1&kind=Secret&path=: stringData}
  list:
    resource=pods&namespace=default&limit=200: command-plain
    resource=secrets&namespace=&limit=200: command-plain
    resource=events&namespace=default&limit=200&search=Warning: Failed
  object: {resource=pods&namespace=default&name=$POD: $POD, resource=secrets&namespace=default&name=$SECRET: $SECRET}
  tree: {resource=pods&namespace=default&name=$POD: $POD, resource=secrets&namespace=default&name=$SECRET: roots}
  history: {resource=pods&namespace=default&name=$POD&system=true: revision, resource=secrets&namespace=default&name=$SECRET&system=true: revision}
  events: {resource=pods&namespace=default&name=$POD: Scheduled}
  why: {resource=pods&namespace=default&name=$POD: kn1}
  timeline: {namespace=default&system=true: revision}
  workload-timeline: {resource=pods&namespace=default&name=$POD&system=true: $POD}
  deleted-volumes: {namespace=default: volumes}
  volume-usage: {namespace=default: volumes}
  usage: {resource=nodes&namespace=&name=kn1: cpu}
  control-plane: {"": scheduler}

# The commands in docs/reference
commands:
  ctl get: {"pods,secrets,ingresses,pvc -A -o wide": command-plain}
  ctl describe: {pods: command-plain, secrets: command-plain, secrets -n kube-system: abcdef, ingresses: tls-text, gateways: tls-text, pvc: csi-expand}
  ctl events: {-A -o json: Unhealthy}
  ctl problems: {-A: cannot start, -A -o json: cannot start}
  ctl logs: {-A --search: printed-plain}
  ctl timeline: {pod/$POD --system: $POD, deployment/command-line-plain -o json: StartError}
  ctl history: {secret/$SECRET -o json: revision, secret/replaced-plain: data.v, secret/deleted-plain: (?i)deleted, pod/$POD --status: (?i)revision}
  ctl tree: {deployment/command-line-plain: replicaset}
  ctl why: {pod/command-plain: kn1}
  ctl reach: {"outside https://tls-label-plain.test/": tls-label}
  ctl check-ingress: {"": tls-label, -o json: tls-label}
  ctl claims: {"": csi-stage}
  ctl disks: {kn1: VOLUMES}
  ctl wait: {pod/command-plain --for=condition=Ready --timeout=1s: command-plain}
  ctl rollout status: {deployment/command-line-plain --timeout=1s: Waiting|deadline}
  ctl rollout history: {deployment/command-line-plain: REVISION}
  ctl auth can-i: {--list: Verbs}
  ctl auth whoami: {"": Username}
  ctl top node: {"": kn1}
  ctl top pod: {"": probe-output}
  status: {--nodes: kubelet, -o json: kubelet}
  doctor: {--bundle=/var/lib/bundle.zip: Wrote}
  cis: {"": anonymous, -o json: anonymous}
  image ls: {"": kubia}
  registry show: {"": "127.0.0.1:5000"}
  secrets status: {"": (?i)secrets}
  token list: {"": abcdef}
  backup ls: {"": (?i)snapshot|backup}
  monitoring config: {"": scrape_configs}
  upgrade plan: {"": components}

# Commands that are not run, with their subcommands
skipped:
  they change something: [up, down, init, join, reset, migrate, simulate, upgrade apply, upgrade cluster, image load, image rm,
    registry set, registry remove, secrets rotate, token create, token delete, backup configure, backup create, backup restore, backup rm,
    backup start, ctl apply, ctl bench, ctl create, ctl delete, ctl expose, ctl run, ctl scale, ctl undo,
    ctl annotate, ctl certificate, ctl cordon, ctl drain, ctl edit, ctl label, ctl move, ctl patch, ctl set, ctl taint, ctl uncordon,
    ctl rollout pause, ctl rollout restart, ctl rollout resume, ctl rollout undo]
  they are servers: [apiserver, controllers, dashboard, etcd, gateway, kubelet, proxy, scheduler, together]
  their user can read every Secret or the pod's: [kv, backup show, backup verify, ctl cp, ctl exec, ctl port-forward]
  they do not read the cluster: [chaos, completion, config, envtest, monitoring rules, pki, test-cluster]
  they read only their own projects or a hub: [compose, federation]
