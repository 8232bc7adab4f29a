package kontiki.node.kubelet.logs;

import java.util.List;

/** Read access to the node's container logs, including the archive. Thread-safe. */
public interface ContainerLogs {

  /** Returns the logs that the node has, without reading from disk. */
  List<ContainerLog> list();

  /** Returns whether a read from this position would return anything but the end of the log. */
  boolean hasDataAfter(ContainerLog log, LogPosition position);

  /** Returns whether the container has exited, so that its log no longer grows. */
  boolean isComplete(ContainerLog log);

  /** Opens a log at the start of a line. A log that no longer exists is removed and complete. */
  LogReader open(ContainerLog log, LogPosition from);
}
