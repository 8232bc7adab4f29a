package kontiki.node.setup.maintenance.backup;

import java.io.IOException;
import java.util.List;
import java.util.Map;

/** What a backup needs of a node's container runtime. */
public interface ContainerRuntime extends AutoCloseable {
  /** Returns the IDs of a pod's running or paused containers, by their names. */
  Map<String, String> containers(String podUid) throws IOException;

  /** Runs a command in a container, and returns its exit code. */
  int exec(String containerId, List<String> command, long timeoutSeconds) throws IOException;

  /** Returns when the container is paused or has exited. */
  void pause(String containerId) throws IOException;

  /** Returns when the container is not paused. */
  void resume(String containerId) throws IOException;

  @Override
  void close();
}
