package kontiki.node.kubelet.pod;

import java.time.Instant;

/** When a pod needs its next sync. An event can wake its worker earlier. */
sealed interface SyncResult {
  /** At once, because this sync has changed something. */
  record Again() implements SyncResult {}

  record At(Instant time) implements SyncResult {}

  /** After a backoff, because the pod waits for something outside it. */
  record Blocked(String reason) implements SyncResult {}

  /** Never, because nothing of the pod is left on the node. */
  record CleanedUp() implements SyncResult {}
}
