// The API between the page and `kontiki dashboard`. Both are released together, so it can change at any time.
// Times are RFC 3339 strings. An empty namespace means all namespaces, or a cluster-scoped object.
// Each route takes the parameter `context`, which selects the cluster. An empty one means the first.

/** The GET routes below /api/. The page polls them. */
export interface Queries {
  /** The contexts that the page may select. It needs no cluster. */
  contexts: { params: Record<string, never>; response: { contexts: string[] } };
  cluster: { params: { namespace: string }; response: Cluster };
  overview: { params: { namespace: string }; response: Overview };
  problems: { params: { namespace: string }; response: Problems };
  list: { params: ListParams; response: ListWindow };
  /** A deleted object is returned as it last was. `reveal` shows a Secret's values. */
  object: { params: Target & { reveal?: boolean }; response: ObjectSummary };
  events: { params: Target; response: { events: ObjectEvent[] } };
  tree: { params: Target; response: { roots: TreeNode[] } };
  why: { params: Target; response: Why };
  history: { params: Target & { reveal?: boolean }; response: History };
  timeline: { params: { namespace: string }; response: History };
  /** Newest first. `warning` says why volumes may be missing. */
  "deleted-volumes": { params: { namespace: string }; response: { volumes: DeletedVolume[]; warning: string } };
  usage: { params: Target; response: Usage };
  "control-plane": { params: Record<string, never>; response: ControlPlane };
}

/** The body of every response whose status is not 200. */
export interface Failure {
  /** NoSession, ReadOnly, Unreachable, Unsupported, or the reason of a Kubernetes Status, such as Forbidden or Conflict. */
  reason: string;
  message: string;
}

/** Identifies an object. `resource` is PLURAL or PLURAL.GROUP, such as pods or deployments.apps. */
export interface Target {
  resource: string;
  namespace: string;
  name: string;
}

/** A link to an object. `resource` is empty if the server does not serve the kind. */
export interface Ref extends Target {
  kind: string;
}

export type Health = "ok" | "pending" | "warning" | "error" | "none";

export interface Cluster {
  context: string;
  server: string;
  user: string;
  version: string;
  /** The namespace to start in. */
  namespace: string;
  /** Absent if the user may not list namespaces. */
  namespaces?: string[];
  readOnly: boolean;
  /** Whether the server is Kontiki, which keeps the history of objects. */
  history: boolean;
  /** The resources that the user may list in the requested namespace, or cluster-wide if they are cluster-scoped. */
  resources: { resource: string; kind: string; group: string; namespaced: boolean; shortNames: string[] }[];
}

export interface Overview {
  /** Absent if the user may not list nodes. */
  nodes?: { total: number; ready: number };
  /** In cores. `used` is absent without metrics, and `allocatable` without nodes. */
  cpu: Capacity;
  /** In bytes. */
  memory: Capacity;
  /** Pods, Deployments, StatefulSets, DaemonSets and Jobs, if the user may list them. */
  workloads: { resource: string; kind: string; total: number; healthy: number }[];
  /** More pages are being read, so the numbers are too low. */
  loading?: boolean;
}

export interface Capacity {
  allocatable?: number;
  requested: number;
  used?: number;
}

export interface Problems {
  /** At most 100, most severe first. */
  groups: ProblemGroup[];
  totalGroups: number;
  notChecked: { subject: string; forbidden: boolean; reason: string }[];
}

export interface ProblemGroup {
  owner: Ref;
  severity: "critical" | "warning";
  problems: Problem[];
  /** The last change to the owner, or to a ConfigMap, Secret or PVC that it uses. */
  lastChange?: Change;
}

export interface Problem {
  name: string;
  severity: "critical" | "warning";
  object: Ref;
  /** How many more objects have the same problem. */
  more: number;
  reason: string;
  cause: string;
  since?: string;
  warning?: ObjectEvent;
  log?: { container: string; previous: boolean; lines: string[] };
}

export interface ListParams {
  resource: string;
  namespace: string;
  /** A label selector. */
  labels: string;
  /** Words that must all occur in a row's namespace or cells, in any case. */
  search: string;
  /** A column's name, or Namespace. Empty sorts by namespace and name. */
  sort: string;
  descending: boolean;
  offset: number;
  /** At most 200. */
  limit: number;
}

export interface ListWindow {
  /** The columns of `kubectl get`; `wide` marks those of `-o wide`. The first is usually Name. */
  columns: { name: string; wide: boolean }[];
  /** `link` is the object that the row is about, if that is another one, as for an Event. */
  rows: { uid: string; namespace: string; name: string; health: Health; cells: string[]; link?: Ref }[];
  total: number;
  matched: number;
  /** More pages are being read. */
  loading: boolean;
  /** The list has more rows than the dashboard keeps. */
  truncated: boolean;
  /** The rows are as they were at this time. */
  disconnectedSince?: string;
}

export type ActionName = "scale" | "restart" | "delete" | "cordon" | "uncordon" | "edit" | "undo";

export interface ObjectSummary {
  ref: Ref;
  uid: string;
  /** The resourceVersion. */
  revision: string;
  /** Changes with everything but the status. See ActionRequest. */
  fingerprint: string;
  created?: string;
  deleted: boolean;
  health: Health;
  /** A few words, such as CrashLoopBackOff or 2/3. May be empty. */
  status: string;
  /** The columns of `kubectl get -o wide`, and other main facts of the kind. */
  fields: { name: string; value: string; link?: Ref }[];
  owners: Ref[];
  labels: Record<string, string>;
  annotations: Record<string, string>;
  conditions: { type: string; status: string; reason: string; message: string; time?: string }[];
  /** Of a pod, or of a workload's template. `state` is empty for a template. */
  containers: {
    name: string;
    image: string;
    init: boolean;
    health: Health;
    state: string;
    message: string;
    restarts: number;
    resources: string;
  }[];
  /** Of a ConfigMap or Secret, decoded. */
  data: Record<string, string>;
  /** Without managedFields. */
  yaml: string;
  /** Whether `data`, `annotations` and `yaml` hide Secret values. */
  masked: boolean;
  /** Present if the object can be scaled. */
  replicas?: number;
  /** What the kind supports, the user may do and --read-only permits. */
  actions: ActionName[];
  views: ("events" | "logs" | "terminal" | "usage" | "why" | "history")[];
}

export interface ObjectEvent {
  time: string;
  type: string;
  reason: string;
  message: string;
  count: number;
}

export interface TreeNode {
  ref: Ref;
  health: Health;
  status: string;
  /** A referenced object that does not exist. */
  missing: boolean;
  children: TreeNode[];
  /** Children that are left out: healthy ones if there are many, and any beyond the limit. */
  folded: { kind: string; health: Health; count: number }[];
}

export interface Why {
  state: string;
  fitting: { node: string; total: number; points: Record<string, number> }[];
  /** `nodes` holds the first names of `count`. */
  refusing: { reasons: { plugin: string; text: string }[]; nodes: string[]; count: number }[];
  help: string[];
}

/** One field of a diff, with its values as YAML text. The path is empty for a whole object. */
export interface FieldChange {
  path: string;
  before?: string;
  after?: string;
}

export interface Change {
  ref: Ref;
  type: "created" | "changed" | "deleted";
  revision: string;
  time?: string;
  /** The field manager. Empty if it is unknown. */
  manager: string;
  fields: FieldChange[];
  /** The revision that undoes this change. Absent if there is none, or the user may not write the object. */
  undoRevision?: string;
}

export interface History {
  /** Newest first, without changes to the status alone. */
  changes: Change[];
  /** Why nothing older is shown. */
  end: "created" | "compacted" | "limit";
}

export interface Usage {
  /** Oldest first. For a workload, the sum of its pods. CPU is in cores, and memory in bytes. */
  points: { time: string; cpu: number; memory: number }[];
  cpuLimit?: number;
  memoryLimit?: number;
  /** Nodes that did not respond. Their pods are missing from the sum. */
  failedNodes?: string[];
}

export interface ControlPlane {
  checks: { name: string; ok: boolean }[];
  members: {
    name: string;
    endpoint: string;
    version: string;
    leader: boolean;
    learner: boolean;
    sizeBytes?: number;
    inUseBytes?: number;
    quotaBytes?: number;
    alarms: string[];
    error?: string;
  }[];
  certificates: { set: string; name: string; machine: string; expires: string }[];
  backup: { lastSuccess?: string; lastFailure?: string };
  /** The sections that could not be read. */
  unavailable: (Failure & { section: "checks" | "members" | "certificates" | "backup" })[];
}

/** The body of POST /api/action. */
export interface ActionRequest extends Target {
  action: ActionName;
  dryRun: boolean;
  /** Of the object that the user saw. If it has changed since, the action fails with Conflict. Only a dry run may omit it. */
  fingerprint?: string;
  replicas?: number;
  yaml?: string;
  /** For undo. */
  revision?: string;
  /** For undo, instead of a revision: the deleted volume of a PVC. */
  volume?: string;
  /** Shows a Secret's values in the diff. */
  reveal?: boolean;
}

export interface ActionResult {
  fields: FieldChange[];
  /** The equivalent command, quoted for a shell. */
  command: string;
  /** Of the object before the action; "absent" if the action restores it. */
  fingerprint: string;
  /** Only for a dry run: the PVCs or the PV whose data the action deletes, and whether there can be others. */
  dataLoss?: { volumes: string[]; incomplete: boolean };
  /** Whether the action creates a PVC with the data of a deleted one. */
  restoresData: boolean;
}

/** The data that a node keeps for a deleted PVC. */
export interface DeletedVolume {
  ref: Ref;
  volume: string;
  size: string;
  deleted: string;
  expires: string;
  canRestore: boolean;
}

/**
 * The WebSocket routes below /api/. The page offers the subprotocols `dashboard` and `secret.SECRET`.
 * A stream that fails sends a text message of the type `error`, and closes.
 */
export interface Streams {
  /** Sends the last `tail` matching lines of a pod or workload, then follows. `previous` reads a pod's previous run, and ends. */
  logs: {
    params: Target & { container: string; search: string; tail: number; previous: boolean };
    message: LogMessage;
  };
  /** Binary messages are the terminal's input and output. The page sends its size as text: {"columns": 80, "rows": 24}. */
  terminal: { params: Target & { container: string }; message: TerminalMessage };
}

export interface LogLine {
  time: string;
  pod: string;
  container: string;
  text: string;
}

export type LogMessage =
  | { type: "lines"; lines: LogLine[] }
  | { type: "warning"; message: string }
  | { type: "end" }
  | ({ type: "error" } & Failure);

export type TerminalMessage = { type: "exit"; code: number } | ({ type: "error" } & Failure);
