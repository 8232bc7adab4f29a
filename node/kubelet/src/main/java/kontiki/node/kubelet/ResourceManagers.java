package kontiki.node.kubelet;

import io.fabric8.kubernetes.api.model.Node;
import io.grpc.BindableService;
import io.grpc.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import kontiki.node.kubelet.device.DeviceManager;
import kontiki.node.kubelet.device.DevicePluginRegistry;
import kontiki.node.kubelet.dra.DraDriverRegistry;
import kontiki.node.kubelet.dra.DraManager;
import kontiki.node.kubelet.node.MachineInfo;
import kontiki.node.kubelet.pod.PodAllocators;
import kontiki.node.kubelet.pod.PodWorkers;
import kontiki.node.kubelet.podresources.PodResourcesService;
import kontiki.node.kubelet.podresources.PodsService;
import kontiki.node.kubelet.runtime.PodPaths;
import kontiki.node.kubelet.settings.KubeletConfig;
import kontiki.node.kubelet.task.PeriodicTask;
import kontiki.node.kubelet.topology.TopologyManager;
import kontiki.node.kubelet.userns.UserNamespaceAllocator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Owns what gives pods their devices, CPUs and user IDs, and the local APIs that list pods. */
final class ResourceManagers implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ResourceManagers.class);
  private static final int CLOSE_TIMEOUT_SECONDS = 5;

  final DevicePluginRegistry devicePlugins;
  final DraDriverRegistry draDrivers;
  final PodAllocators allocators;

  private final Path rootDir;
  private final List<Server> servers = new ArrayList<>();
  private volatile @Nullable PodWorkers pods;
  private @Nullable PeriodicTask cpuManager;

  /** Creates the managers. They pass the reason and message of each Node event to the consumer. */
  ResourceManagers(
      KubeletConfig config,
      Kubelet.Dependencies deps,
      MachineInfo machine,
      Supplier<Optional<Node>> node,
      BiConsumer<String, String> warnings)
      throws IOException {
    PodPaths paths = new PodPaths(config.rootDir(), config.logDir());
    Runnable onChange = this::devicesChanged;
    rootDir = config.rootDir();
    devicePlugins = new DevicePluginRegistry(config.rootDir(), warnings, onChange);
    draDrivers = new DraDriverRegistry(deps.client(), config.nodeName(), deps.clock(), onChange);
    allocators =
        new PodAllocators(
            new DeviceManager(devicePlugins, paths, node),
            new DraManager(draDrivers, deps.client(), paths),
            new UserNamespaceAllocator(
                paths, Path.of("/etc"), config.settings().pods().idsPerPod()),
            new TopologyManager(config, machine, deps.runtime(), devicePlugins));
  }

  void start(PodWorkers workers) {
    pods = workers;
    devicePlugins.start();
    draDrivers.start();
    if (allocators.topology().pinsCpus()) {
      cpuManager = new PeriodicTask("cpu-manager", allocators.topology()::reconcile);
      cpuManager.start();
    }
    serve(
        "pod-resources",
        "kubelet.sock",
        "rwxr-x---",
        new PodResourcesService(workers::pods, allocators, devicePlugins));
    // Pod specs can contain credentials.
    serve("pods-api", "pods-api.sock", "rwx------", new PodsService(workers));
  }

  private void serve(String api, String file, String permissions, BindableService service) {
    Path directory = rootDir.resolve(api);
    try {
      Files.setPosixFilePermissions(
          Files.createDirectories(directory), PosixFilePermissions.fromString(permissions));
      Files.deleteIfExists(directory.resolve(file));
      servers.add(devicePlugins.sockets().serve(directory.resolve(file), service));
    } catch (IOException failure) {
      LOG.error("directory={} event={}-unavailable", directory, api, failure);
    }
  }

  private void devicesChanged() {
    if (pods != null) {
      pods.devicesChanged();
    }
  }

  @Override
  public void close() {
    if (cpuManager != null) {
      cpuManager.close();
    }
    try {
      // The server deletes its socket when it stops, which must not hit a successor's.
      for (Server server : servers) {
        server.shutdownNow().awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
      }
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    devicePlugins.close();
    draDrivers.close();
  }
}
