package kontiki.node.setup.maintenance.backup.simulation;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import kontiki.node.setup.host.system.Deadline;
import kontiki.node.setup.host.system.MemoryFile;
import kontiki.node.setup.host.system.MemoryHost;
import kontiki.node.setup.maintenance.backup.ContainerRuntime;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * A node with its containers. A busy one writes the same counter to the files {@code a} and {@code
 * b} of its volumes at once, so a copy in which they differ is torn.
 */
final class SimulatedNode implements ContainerRuntime {
  static final ClusterDataDirLayout LAYOUT = new ClusterDataDirLayout(Path.of("/data"));

  /** A running container. It keeps its directories even if they are renamed. */
  static final class Container {
    final JsonObject pod;
    final List<MemoryFile> volumes;
    boolean isPaused;
    boolean isLocked;

    Container(JsonObject pod, List<MemoryFile> volumes) {
      this.pod = pod;
      this.volumes = volumes;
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
    if (container.isPaused) {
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
    return containers.containsKey(podUid) ? Map.of("main", podUid) : Map.of();
  }

  @Override
  public int exec(String id, List<String> command, long timeoutSeconds) throws IOException {
    host.enter(Faults.RELIABLE_CALL);
    Container container = containers.get(id);
    if (container == null) {
      return 137;
    }
    container.isLocked = command.getFirst().equals("lock") && !container.has("failing");
    if (container.has("slow")) {
      host.work(Duration.ofSeconds(timeoutSeconds), Deadline.none(host));
    }
    if (container.has("sparse")) {
      write(container.volumes.getFirst(), "dump", "").setSize(1L << 50);
    }
    return container.has("failing") ? 1 : 0;
  }

  @Override
  public void pause(String id) throws IOException {
    setPaused(id, true);
  }

  @Override
  public void resume(String id) throws IOException {
    setPaused(id, false);
  }

  private void setPaused(String id, boolean isPaused) throws IOException {
    host.enter("ctr");
    if (containers.containsKey(id)) {
      containers.get(id).isPaused = isPaused;
    }
  }

  @Override
  public void close() {}
}
