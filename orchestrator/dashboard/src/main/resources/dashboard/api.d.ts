// The API between the page and `kontiki dashboard`. Both are released together, so it can change at any time.
// Times are RFC 3339 strings. An empty namespace means all namespaces, or a cluster-scoped object.
// Each route takes the parameter `context`, which selects the cluster. An empty one means the first.

import type { Failure, Line } from "./responses.js";

export type * from "./responses.js";

/** The GET routes below /api/. The page polls them. `Responses` has what each returns. */
export interface Queries {
  /** The contexts that the page may select. It needs no cluster. */
  contexts: { params: Record<string, never> };
  cluster: { params: { namespace: string } };
  overview: { params: { namespace: string } };
  /** With a kind and a name, only the problems that involve that object. */
  problems: { params: { namespace: string; kind?: string; name?: string } };
  search: { params: { q: string; namespace: string } };
  reach: { params: { namespace: string; from: string; to: string; protocol: string } };
  schema: { params: FieldPath };
  list: { params: ListParams };
  /** A deleted object is returned as it last was. `reveal` shows a Secret's values. */
  object: { params: Target & { reveal?: boolean } };
  events: { params: Target };
  tree: { params: Target };
  why: { params: Target };
  /** `system` includes the writes of Kubernetes' own components. */
  history: { params: Target & { reveal?: boolean; system: boolean } };
  timeline: { params: { namespace: string; system: boolean; search: string } };
  "workload-timeline": { params: Target & TimeRange & { system: boolean } };
  /** Newest first. `warning` says why volumes may be missing. */
  "deleted-volumes": { params: { namespace: string } };
  /** Largest first. `warning` says why volumes may be missing. */
  "volume-usage": { params: { namespace: string } };
  usage: { params: Target };
  "control-plane": { params: Record<string, never> };
}

/** The bodies of the POST routes, which --read-only refuses. */
export interface Posts {
  action: ActionRequest;
  create: CreateRequest;
  validate: { yaml: string };
}

export interface CreateRequest {
  yaml: string;
  /** For objects that have none. Empty means `default`. */
  namespace: string;
  dryRun: boolean;
}

export interface FieldPath {
  apiVersion: string;
  kind: string;
  /** One key on each line, without list indexes. */
  path: string;
}

/** Each is a time, a duration before now such as 1h, or empty. */
export interface TimeRange {
  since: string;
  until: string;
}

/** Identifies an object. `resource` is PLURAL or PLURAL.GROUP, such as pods or deployments.apps. */
export interface Target {
  resource: string;
  namespace: string;
  name: string;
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

export type ActionName = "scale" | "restart" | "delete" | "cordon" | "uncordon" | "edit" | "undo";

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

/**
 * The WebSocket routes below /api/. The page offers the subprotocols `dashboard` and `secret.SECRET`.
 * A stream that fails sends a text message of the type `error`, and closes.
 */
export interface Streams {
  /** Sends the last `tail` matching lines of a pod or workload, then follows. `previous` reads a pod's previous run, and ends. */
  logs: {
    params: Target & TimeRange & { container: string; search: string; tail: number; previous: boolean };
    message: LogMessage;
  };
  /** Binary messages are the terminal's input and output. The page sends its size as text: {"columns": 80, "rows": 24}. */
  terminal: { params: Target & { container: string }; message: TerminalMessage };
}

export type LogMessage =
  | { type: "lines"; lines: Line[] }
  | { type: "warning"; message: string }
  | { type: "end" }
  | ({ type: "error" } & Failure);

export type TerminalMessage = { type: "exit"; code: number } | ({ type: "error" } & Failure);
