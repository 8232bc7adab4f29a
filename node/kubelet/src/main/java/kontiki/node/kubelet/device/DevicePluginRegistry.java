package kontiki.node.kubelet.device;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import kontiki.node.cri.UnixSockets;
import kontiki.node.deviceplugin.DevicePluginClient;
import kontiki.node.deviceplugin.RegistrationServer;
import kontiki.node.deviceplugin.pb.Device;
import kontiki.node.deviceplugin.pb.NUMANode;
import kontiki.node.kubelet.files.DirectoryListing;
import kontiki.node.kubelet.files.ShortSocketPaths;
import kontiki.node.kubelet.node.DeviceResources;
import kontiki.node.kubelet.plan.PodResourceRequests;
import kontiki.orchestrator.api.value.Names;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the connected device plugins and their devices, with one virtual thread for each plugin. A
 * new registration for a resource replaces the previous one. Thread-safe.
 */
public final class DevicePluginRegistry implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DevicePluginRegistry.class);
  private static final String API_VERSION = "v1beta1";
  private static final int MAX_RESOURCES = 256;

  private final Path rootDir;
  private final BiConsumer<String, String> warnings;
  private final Runnable onChange;
  private final Set<String> registered = ConcurrentHashMap.newKeySet();
  private final ShortSocketPaths socketPaths;
  private final UnixSockets sockets;
  private final Map<String, Plugin> plugins = new ConcurrentHashMap<>();
  private volatile @Nullable RegistrationServer server;

  /**
   * A plugin with its latest device list: the number of devices, the IDs of the healthy ones, and
   * their NUMA nodes as bit masks.
   */
  record Plugin(
      DevicePluginClient client,
      int capacity,
      SortedSet<String> healthy,
      Map<String, Long> numaNodes) {
    /** An ID that is listed twice counts once, and is healthy only if both entries say so. */
    static Plugin of(DevicePluginClient client, List<Device> devices) {
      SortedSet<String> ids = new TreeSet<>();
      devices.forEach(device -> ids.add(device.getId()));
      ids.remove("");
      int capacity = ids.size();
      devices.stream()
          .filter(device -> !device.getHealth().equals("Healthy"))
          .forEach(device -> ids.remove(device.getId()));
      Map<String, Long> nodes = new TreeMap<>();
      for (Device device : devices) {
        nodes.put(
            device.getId(),
            device.getTopology().getNodesList().stream()
                .mapToLong(NUMANode::getId)
                .filter(id -> id >= 0 && id < Long.SIZE - 1)
                .distinct()
                .map(id -> 1L << id)
                .sum());
      }
      nodes.keySet().retainAll(ids);
      return new Plugin(
          client,
          capacity,
          Collections.unmodifiableSortedSet(ids),
          Collections.unmodifiableMap(nodes));
    }
  }

  /**
   * Creates a registry that reports the reason and message of each plugin failure as a warning, and
   * calls back when the healthy devices change.
   */
  public DevicePluginRegistry(
      Path rootDir, BiConsumer<String, String> warnings, Runnable onChange) {
    this.onChange = onChange;
    this.rootDir = rootDir;
    this.warnings = warnings;
    socketPaths = new ShortSocketPaths(rootDir);
    sockets = new UnixSockets("device-plugins", socketPaths);
  }

  /**
   * Starts to accept registrations. A failure is logged, since only pods with devices need them.
   */
  public void start() {
    Path directory = rootDir.resolve("device-plugins");
    try {
      Files.createDirectories(directory);
      // A plugin can mount any host path into a container, so other users must not register one.
      Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-x---"));
      // Running plugins register again when their sockets disappear.
      for (Path file : DirectoryListing.of(directory)) {
        if (!Files.isRegularFile(file) && !Files.isDirectory(file)) {
          Files.deleteIfExists(file);
        }
      }
      server = new RegistrationServer(sockets, directory, this::register);
    } catch (IOException failure) {
      LOG.error("directory={} event=device-plugins-unavailable", directory, failure);
    }
  }

  /** Connects to a plugin and starts watching its devices, or throws the reason to reject it. */
  public void register(String resource, Path socket, List<String> versions) throws IOException {
    DevicePluginClient client;
    try {
      validate(resource, socket, versions);
      client = DevicePluginClient.connect(sockets, socket);
    } catch (IOException rejected) {
      warn("DevicePluginRejected", resource, rejected.getMessage());
      throw rejected;
    }
    if (registered.size() >= 2 * MAX_RESOURCES) {
      registered.retainAll(plugins.keySet());
    }
    registered.add(resource);
    Plugin replaced = plugins.put(resource, Plugin.of(client, List.of()));
    if (replaced != null) {
      replaced.client().close();
    }
    LOG.info("resource={} event=device-plugin-registered socket={}", resource, socket);
    Thread.ofVirtual().name("devices-" + resource).start(() -> watch(resource, client));
  }

  private void validate(String resource, Path socket, List<String> versions) throws IOException {
    if (!versions.contains(API_VERSION)) {
      throw new IOException("unsupported API version " + versions + ": use " + API_VERSION);
    }
    if (!PodResourceRequests.isExtended(resource)
        || resource.startsWith("requests.")
        || !Names.qualifiedName(resource).isEmpty()) {
      throw new IOException(
          "invalid resource name: use DOMAIN/NAME with a domain outside kubernetes.io");
    }
    if (!socket.normalize().startsWith(rootDir)) {
      throw new IOException("the plugin's socket must be in the kubelet's directory");
    }
    if (plugins.size() >= MAX_RESOURCES && !plugins.containsKey(resource)) {
      throw new IOException("a node can have at most " + MAX_RESOURCES + " device plugins");
    }
  }

  private void watch(String resource, DevicePluginClient client) {
    String reason = "the device plugin closed its ListAndWatch stream";
    try (client) {
      client.watch(devices -> {
        Plugin before = plugins.get(resource);
        Plugin updated = Plugin.of(client, devices);
        plugins.computeIfPresent(
            resource, (_, current) -> current.client() == client ? updated : current);
        if (before != null && !before.healthy().equals(updated.healthy())) {
          onChange.run();
        }
      });
    } catch (IOException failure) {
      reason = failure.getMessage();
    }
    Plugin last = plugins.get(resource);
    if (last != null && last.client() == client && plugins.remove(resource, last)) {
      warn("DevicePluginDisconnected", resource, reason);
      onChange.run();
    }
  }

  private void warn(String reason, String resource, @Nullable String error) {
    LOG.warn("resource={} event=device-plugin-failed reason={} error={}", resource, reason, error);
    warnings.accept(reason, resource + ": " + error);
  }

  /** Returns whether a plugin has recently registered it. The Node learns of that only later. */
  boolean hasRegistered(String resource) {
    return registered.contains(resource);
  }

  Optional<Plugin> find(String resource) {
    return Optional.ofNullable(plugins.get(resource));
  }

  /** Returns the NUMA nodes of each healthy device as a bit mask, by resource and ID. */
  public Map<String, Map<String, Long>> healthyDevices() {
    Map<String, Map<String, Long>> devices = new TreeMap<>();
    plugins.forEach((resource, plugin) -> devices.put(resource, plugin.numaNodes()));
    return devices;
  }

  /** Returns the event loop, which other servers in the kubelet's directory can share. */
  public UnixSockets sockets() {
    return sockets;
  }

  /** Returns the device counts of the connected plugins, by resource name. */
  public Map<String, DeviceResources.Count> counts() {
    Map<String, DeviceResources.Count> counts = new TreeMap<>();
    plugins.forEach((resource, plugin) ->
        counts.put(
            resource, new DeviceResources.Count(plugin.capacity(), plugin.healthy().size())));
    return counts;
  }

  @Override
  public void close() {
    if (server != null) {
      server.close();
    }
    List<Plugin> connected = List.copyOf(plugins.values());
    plugins.clear();
    connected.forEach(plugin -> plugin.client().close());
    sockets.close();
    socketPaths.close();
  }
}
