package kontiki.node.kubelet.csi;

import io.fabric8.kubernetes.api.model.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import kontiki.node.csi.CsiNodeService;
import kontiki.node.kubelet.KubeletConfig;
import kontiki.node.kubelet.Rounds;
import kontiki.node.kubelet.runtime.ClusterObjects;
import kontiki.node.kubelet.volume.Mounts;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.volume.NodeDisk;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets up CSI support on this node, for registered drivers and the built-in node disk driver. One
 * virtual thread checks for added and removed drivers every {@link #LOOK}.
 */
public final class StorageDrivers implements AutoCloseable {
  private static final Duration LOOK = Duration.ofSeconds(1);

  /** How long a pod worker waits for a driver or an attachment before it backs off. */
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private static final Path BOOT = Path.of("/proc/sys/kernel/random/boot_id");
  private static final Logger LOG = LoggerFactory.getLogger(StorageDrivers.class);

  private final Supplier<Optional<Node>> node;
  private final NodeDrivers nodeDrivers;
  private final Registrations registrations;
  private final Attachments attachments;
  private final DriverVolumes volumes;
  private final DriverFigures figures;
  private final Rounds rounds = new Rounds("storage-drivers", this::look);
  private String known = "";
  private String problem = "";

  /**
   * The dependencies.
   *
   * @param disk the built-in node disk driver
   * @param node supplies the Node, or empty until it is registered
   */
  public record Surroundings(
      ApiClient client,
      ClusterObjects objects,
      Mounts mounts,
      CsiNodeService disk,
      Supplier<Optional<Node>> node,
      InstantSource clock) {}

  public StorageDrivers(KubeletConfig config, Surroundings around) throws IOException {
    Home home = new Home(config.rootDir());
    Files.createDirectories(home.registrations());
    Files.createDirectories(home.plugins());
    share(around.mounts(), config.rootDir());
    Layout layout = new Layout(config.rootDir());
    Patience patience = new Patience(around.clock(), PATIENCE);
    Drivers drivers = new Drivers(patience);
    drivers.put(
        new Driver(NodeDisk.DRIVER, around.disk(), UnaryOperator.identity(), () -> Rules.DISK));
    StorageObjects objects = new StorageObjects(around.client(), around.objects());
    this.node = around.node();
    this.nodeDrivers = new NodeDrivers(around.client());
    this.registrations = new Registrations(home, drivers, nodeDrivers, objects);
    this.attachments = new Attachments(config.nodeName(), objects, layout, patience);
    this.volumes =
        new DriverVolumes(
            new DriverVolumes.Parts(
                config.nodeName(),
                Files.readString(BOOT).strip(),
                layout,
                drivers,
                objects,
                attachments,
                new Predecessors(config.nodeName(), layout, objects, patience),
                around.mounts()));
    this.figures = new DriverFigures(layout, drivers, around.clock());
  }

  /**
   * Makes the kubelet directory a shared mount, because drivers mount into it from their
   * containers.
   */
  private static void share(Mounts mounts, Path directory) {
    try {
      mounts.share(directory);
    } catch (IOException refused) {
      // Only pods that need mount propagation are affected, and the runtime rejects those with a
      // clear error.
      LOG.warn("directory={} event=mounts-not-shared error={}", directory, refused.getMessage());
    }
  }

  public void start() {
    rounds.start();
  }

  public DriverVolumes volumes() {
    return volumes;
  }

  public DriverFigures figures() {
    return figures;
  }

  @Override
  public void close() {
    rounds.close();
    registrations.close();
  }

  private Duration look() {
    Optional<Node> self = node.get();
    if (self.isEmpty()) {
      return LOOK;
    }
    try {
      if (!known.equals(self.get().getMetadata().getUid())) {
        var _ = nodeDrivers.begin(self.get());
        known = self.get().getMetadata().getUid();
      }
      registrations.look(self.get());
      attachments.tell();
      problem = "";
    } catch (IOException | ApiException later) {
      String why = String.valueOf(later.getMessage());
      if (!why.equals(problem)) {
        LOG.warn("event=csi-sync-failed error={}", why);
      }
      problem = why;
    }
    return LOOK;
  }
}
