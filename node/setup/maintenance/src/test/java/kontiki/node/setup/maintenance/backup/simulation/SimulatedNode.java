package kontiki.node.setup.maintenance.backup.simulation;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import kontiki.base.time.Deadline;
import kontiki.base.time.TimedOutException;
import kontiki.node.setup.host.system.MemoryFile;
import kontiki.node.setup.host.system.MemoryHost;
import kontiki.node.setup.maintenance.backup.BackupPlan;
import kontiki.node.setup.maintenance.backup.ContainerRuntime;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * A node with its containers. A busy one writes the same counter to the files {@code a} and {@code
 * b} of its volumes at once, so a copy in which they differ is torn.
 */
final class SimulatedNode implements ContainerRuntime {
  static final ClusterDataDirLayout LAYOUT = new ClusterDataDirLayout(Path.of("/data"));

  private static final String SIDECAR = "-sidecar";

  /** A running container. It keeps its directories even if they are renamed. */
  static final class Container {
    final JsonObject pod;
    final List<MemoryFile> volumes;

    /** The IDs of the pod's paused containers: this one, and its sidecar, which writes nothing. */
    final Set<String> paused = new TreeSet<>();

    /** The ID of one of those that can be paused but not resumed; null for none. */
    String stuck;

    boolean isLocked;

    Container(JsonObject pod, List<MemoryFile> volumes) {
      this.pod = pod;
      this.volumes = volumes;
    }

    boolean isPaused() {
      return paused.contains(pod.stringAt("metadata", "uid"));
    }

    boolean has(String trait) {
      return pod.at("metadata", "annotations", trait) != null;
    }
  }

  final String name;
  final MemoryHost host;

  /** By the UID of their pods, which is also their ID. */
  final SortedMap<String, Container> containers = new TreeMap<>();

  boolean isUp = true;

  /** The IDs of the containers whose last resume has failed. */
  private final Set<String> unresumed = new TreeSet<>();

  SimulatedNode(String name, MemoryHost host) {
    this.name = name;
    this.host = host;
  }

  /** Returns null if it does not exist. */
  MemoryFile volume(String handle) {
    return host.file(LAYOUT.volumes(name).resolve(handle));
  }

  MemoryFile createVolume(String handle, long counter) {
    MemoryFile volume = host.directory(LAYOUT.volumes(name).resolve(handle));
    write(volume, "static", "static " + handle);
    write(volume, "a", Long.toString(counter));
    write(volume, "b", Long.toString(counter));
    return volume;
  }

  MemoryFile write(MemoryFile volume, String file, String text) {
    MemoryFile written = host.entry(volume, file, false);
    host.overwrite(written, text.getBytes(StandardCharsets.UTF_8));
    return written;
  }

  void transact(Container container, long counter) {
    if (container.isPaused()) {
      return;
    }
    String text = Long.toString(counter);
    for (MemoryFile volume : container.volumes) {
      if (container.has("noisy")) {
        host.link(volume, "c", volume.child("c") == null ? host.entry(volume, "c", false) : null);
      }
      if (!container.isLocked) {
        write(volume, "a", text);
        if (container.has("mapped")) {
          host.overwriteMapped(volume.child("b"), text.getBytes(StandardCharsets.UTF_8));
        } else {
          write(volume, "b", text);
        }
      }
    }
  }

  @Override
  public Map<String, String> containers(String podUid) {
    if (!containers.containsKey(podUid)) {
      return Map.of();
    }
    return containers.get(podUid).has("sidecar")
        ? Map.of("main", podUid, "sidecar", podUid + SIDECAR)
        : Map.of("main", podUid);
  }

  /** Checks that only a stuck container is still paused, or has missed its post hook. */
  void checkThatPodsAreFree() {
    for (Container container : containers.values()) {
      boolean isStuck = container.stuck != null && container.paused.contains(container.stuck);
      if (container.paused.size() > (isStuck ? 1 : 0) || (container.isLocked && !isStuck)) {
        throw new AssertionError(BackupPlan.key(container.pod) + " is still paused or locked");
      }
    }
  }

  @Override
  public int exec(String id, List<String> command, long timeoutSeconds) throws IOException {
    host.enter(Faults.RELIABLE_CALL);
    Container container = containers.get(id);
    if (container == null) {
      return 137;
    }
    if (container.isPaused()) {
      throw new IOException("cannot exec in a paused container");
    }
    container.isLocked = command.getFirst().equals("lock") && !container.has("failing");
    if (container.has("slow")) {
      host.work(Duration.ofSeconds(timeoutSeconds), Deadline.NONE);
    }
    if (container.has("sparse")) {
      write(container.volumes.getFirst(), "dump", "").setSize(1L << 50);
    }
    return container.has("failing") ? 1 : 0;
  }

  @Override
  public void pause(String id) throws IOException {
    if (!unresumed.isEmpty()) {
      throw new AssertionError(id + " is paused although " + unresumed + " could not be resumed");
    }
    host.enter("ctr");
    Container container = containers.get(id.replace(SIDECAR, ""));
    if (container != null) {
      container.paused.add(id);
    }
  }

  @Override
  public void resume(String id) throws IOException {
    try {
      host.enter("ctr");
      Container container = containers.get(id.replace(SIDECAR, ""));
      if (container != null && container.paused.contains(id)) {
        if (id.equals(container.stuck)) {
          throw new TimedOutException("ctr timed out");
        }
        container.paused.remove(id);
      }
      unresumed.remove(id);
    } catch (IOException failed) {
      unresumed.add(id);
      throw failed;
    }
  }

  @Override
  public void close() {}
}
