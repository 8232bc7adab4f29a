package kontiki.node.kubelet.csi;

import io.fabric8.kubernetes.api.model.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import kontiki.base.files.FileWatcher;
import kontiki.base.time.Poller;
import kontiki.node.cri.UnixSockets;
import kontiki.node.csi.CsiNodeService;
import kontiki.node.deviceplugin.RegistrationServer;
import kontiki.node.kubelet.mount.Mounter;
import kontiki.node.kubelet.runtime.KubeletApiObjectLookup;
import kontiki.node.kubelet.settings.KubeletConfig;
import kontiki.node.kubelet.task.PeriodicTask;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.objects.volume.NodeDisk;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets up CSI support on this node, for registered drivers and the built-in node disk driver. One
 * virtual thread watches for added and removed drivers.
 */
public final class CsiManager implements AutoCloseable {
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  /** How long a pod worker waits for a driver or an attachment before it backs off. */
  private static final Duration WAIT_TIMEOUT = Duration.ofSeconds(10);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  private static final Path BOOT_ID_FILE = Path.of("/proc/sys/kernel/random/boot_id");
  private static final Logger LOG = LoggerFactory.getLogger(CsiManager.class);

  private final Supplier<Optional<Node>> node;
  private final CsiNodeInfoManager nodeInfo;
  private final CsiPluginWatcher pluginWatcher;
  private final FileWatcher registrations;
  private final VolumesInUseTracker attachments;
  private final CsiVolumeManager volumes;
  private final CsiVolumeStatsProvider stats;
  private final PeriodicTask loop = new PeriodicTask("storage-drivers", this::sync);
  private String lastNodeUid = "";
  private String lastError = "";

  /**
   * The dependencies.
   *
   * @param devicePlugins handles the device plugins in the registration directory
   * @param disk the built-in node disk driver
   * @param node supplies the Node, or empty until it is registered
   */
  public record Dependencies(
      RegistrationServer.Handler devicePlugins,
      DraHandler draDrivers,
      ApiClient client,
      KubeletApiObjectLookup objects,
      Mounter mounts,
      CsiNodeService disk,
      Supplier<Optional<Node>> node,
      InstantSource clock) {}

  /** Handles the DRA drivers in the registration directory. */
  public interface DraHandler {
    /** Registers a driver and returns what unregisters it, or throws the reason to reject it. */
    Runnable register(String name, UnixSockets sockets, Path socket, List<String> services)
        throws IOException;
  }

  public CsiManager(KubeletConfig config, Dependencies deps) throws IOException {
    KubeletRootDir rootDir = new KubeletRootDir(config.rootDir());
    Files.createDirectories(rootDir.registrations());
    Files.createDirectories(rootDir.plugins());
    makeShared(deps.mounts(), config.rootDir());
    CsiDirectoryLayout layout = new CsiDirectoryLayout(config.rootDir());
    Supplier<Poller> poller = () -> new Poller(deps.clock(), WAIT_TIMEOUT, POLL_INTERVAL);
    CsiPluginStore drivers = new CsiPluginStore(poller);
    drivers.put(
        new CsiPlugin(
            NodeDisk.DRIVER,
            deps.disk(),
            UnaryOperator.identity(),
            () -> CsiDriverPolicy.NODE_DISK));
    CsiApiClient objects =
        new CsiApiClient(
            deps.client(),
            deps.objects(),
            new CsiAllocatableUpdater(deps.client(), config.nodeName()));
    this.node = deps.node();
    this.nodeInfo = new CsiNodeInfoManager(deps.client());
    this.pluginWatcher = new CsiPluginWatcher(rootDir, drivers, nodeInfo, objects, deps);
    this.registrations = new FileWatcher(List.of(rootDir.registrations()));
    this.attachments =
        new VolumesInUseTracker(config.nodeName(), objects, layout, poller, registrations::wake);
    this.volumes =
        new CsiVolumeManager(
            new CsiVolumeManager.Dependencies(
                config.nodeName(),
                Files.readString(BOOT_ID_FILE).strip(),
                layout,
                drivers,
                objects,
                attachments,
                new ExclusiveVolumeGuard(config.nodeName(), layout, objects, poller),
                deps.mounts()));
    this.stats = new CsiVolumeStatsProvider(layout, drivers, deps.clock());
  }

  /** Makes the kubelet directory a shared mount, because driver containers mount into it. */
  private static void makeShared(Mounter mounts, Path directory) {
    try {
      mounts.makeShared(directory);
    } catch (IOException failure) {
      // Only pods that need mount propagation are affected, and the runtime rejects those with a
      // clear error.
      LOG.warn("directory={} event=mounts-not-shared error={}", directory, failure.getMessage());
    }
  }

  public void start() {
    loop.start();
  }

  public CsiVolumeManager volumes() {
    return volumes;
  }

  public CsiVolumeStatsProvider stats() {
    return stats;
  }

  @Override
  public void close() {
    loop.close();
    registrations.close();
    pluginWatcher.close();
  }

  private Duration sync() throws InterruptedException {
    Optional<Node> self = node.get();
    if (self.isEmpty()) {
      return RETRY_DELAY;
    }
    try {
      if (!lastNodeUid.equals(self.get().getMetadata().getUid())) {
        nodeInfo.ensureCsiNode(self.get());
        lastNodeUid = self.get().getMetadata().getUid();
      }
      pluginWatcher.reconcile(self.get());
      attachments.reportVolumesInUse();
      lastError = "";
    } catch (IOException | ApiException failure) {
      String error = String.valueOf(failure.getMessage());
      if (!error.equals(lastError)) {
        LOG.warn("event=csi-sync-failed error={}", error);
      }
      lastError = error;
    }
    boolean hasFailed = !lastError.isEmpty() || pluginWatcher.hasFailedSockets();
    registrations.await(hasFailed ? RETRY_DELAY : FileWatcher.RESYNC_INTERVAL);
    return Duration.ZERO;
  }
}
