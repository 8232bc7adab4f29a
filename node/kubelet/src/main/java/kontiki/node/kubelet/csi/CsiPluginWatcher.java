package kontiki.node.kubelet.csi;

import io.fabric8.kubernetes.api.model.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import kontiki.node.cri.UnixSockets;
import kontiki.node.csi.CsiDriverClient;
import kontiki.node.csi.PluginRegistrationClient;
import kontiki.node.csi.pb.PluginInfo;
import kontiki.node.deviceplugin.RegistrationServer;
import kontiki.node.kubelet.files.DirectoryListing;
import kontiki.node.kubelet.files.ShortSocketPaths;
import kontiki.orchestrator.client.ApiException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers CSI drivers whose sockets appear in the registration directory, and unregisters them
 * when the sockets disappear. A recreated socket counts as a new driver. Device plugins and DRA
 * drivers that register here are passed to their own handlers. Not thread-safe.
 */
final class CsiPluginWatcher implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CsiPluginWatcher.class);
  private static final String PLUGIN_TYPE = "CSIPlugin";

  private final KubeletRootDir rootDir;
  private final CsiPluginStore drivers;
  private final CsiNodeInfoManager nodeInfo;
  private final CsiApiClient objects;
  private final RegistrationServer.Handler devicePlugins;
  private final CsiManager.DraHandler draDrivers;
  private final Map<Path, Runnable> draUnregistrations = new HashMap<>();
  private final Map<Path, KnownSocket> known = new HashMap<>();
  private final Map<Path, String> lastErrors = new HashMap<>();
  private final ShortSocketPaths socketPaths;
  private @Nullable UnixSockets sockets;

  /**
   * A socket that has been processed.
   *
   * @param fileId distinguishes it from a later socket with the same name
   * @param driver the driver, if registration was accepted; its connection is closed when the
   *     socket goes
   */
  private record KnownSocket(String fileId, List<Registration> driver) {}

  private record Registration(CsiPlugin driver, CsiDriverClient connection, Runnable stopUpdates) {
    void close() {
      stopUpdates.run();
      connection.close();
    }
  }

  CsiPluginWatcher(
      KubeletRootDir rootDir,
      CsiPluginStore drivers,
      CsiNodeInfoManager nodeInfo,
      CsiApiClient objects,
      CsiManager.Dependencies handlers) {
    this.rootDir = rootDir;
    this.drivers = drivers;
    this.nodeInfo = nodeInfo;
    this.objects = objects;
    this.devicePlugins = handlers.devicePlugins();
    this.draDrivers = handlers.draDrivers();
    socketPaths = new ShortSocketPaths(rootDir.directory());
  }

  /** Reconciles the registered drivers with the sockets in the directory. */
  void reconcile(Node self) throws IOException {
    Map<Path, String> present = new HashMap<>();
    for (Path each : DirectoryListing.of(rootDir.registrations())) {
      String fileId = fileId(each);
      if (!fileId.isEmpty()) {
        present.put(each, fileId);
      }
    }
    for (Map.Entry<Path, KnownSocket> each : List.copyOf(known.entrySet())) {
      if (!each.getValue().fileId().equals(present.get(each.getKey()))) {
        unregister(self, each.getKey(), each.getValue());
      }
    }
    lastErrors.keySet().retainAll(present.keySet());
    for (Map.Entry<Path, String> each : present.entrySet()) {
      if (!known.containsKey(each.getKey())) {
        tryRegister(self, each.getKey(), each.getValue());
      }
    }
  }

  /** Returns whether the last {@link #reconcile} could not register a socket. */
  boolean hasFailedSockets() {
    return !lastErrors.isEmpty();
  }

  /** Logs failures, so that an unresponsive or killed driver blocks no others and is retried. */
  private void tryRegister(Node self, Path socket, String fileId) {
    try {
      known.put(socket, new KnownSocket(fileId, register(self, socket)));
      lastErrors.remove(socket);
    } catch (IOException | ApiException failure) {
      unregisterDraDriver(socket);
      String error = String.valueOf(failure.getMessage());
      if (!error.equals(lastErrors.put(socket, error))) {
        LOG.warn("socket={} event=not-registered error={}", socket, error);
      }
    }
  }

  /** Returns an ID that changes when the socket is recreated; empty if it is not a socket. */
  private static String fileId(Path path) throws IOException {
    try {
      return ((int) Files.getAttribute(path, "unix:mode") & 0170000) == 0140000
          ? Files.getAttribute(path, "unix:ino") + " " + Files.getAttribute(path, "unix:ctime")
          : "";
    } catch (NoSuchFileException gone) {
      return "";
    }
  }

  private List<Registration> register(Node self, Path socket) throws IOException {
    UnixSockets unixSockets = sockets == null ? new UnixSockets("csi", socketPaths) : sockets;
    sockets = unixSockets;
    try (PluginRegistrationClient registration =
        PluginRegistrationClient.open(unixSockets, socket)) {
      PluginInfo info = registration.info();
      if (!info.getType().equals(PLUGIN_TYPE)) {
        registration.notifyRegistrationStatus(
            switch (info.getType()) {
              case "DevicePlugin" -> registerDevicePlugin(info, socket);
              case "DRAPlugin" -> registerDraDriver(info, unixSockets, socket);
              default -> "no handler registered for plugin type: " + info.getType();
            });
        return List.of();
      }
      Path endpoint = Path.of(info.getEndpoint());
      UnaryOperator<Path> pathMapper = rootDir.pathMapperFor(endpoint);
      CsiDriverClient connection = CsiDriverClient.open(unixSockets, rootDir.toHostPath(endpoint));
      try {
        nodeInfo.add(self, info.getName(), connection.info());
      } catch (IOException | RuntimeException failed) {
        connection.close();
        throw failed;
      }
      CsiPlugin driver =
          new CsiPlugin(
              info.getName(), connection, pathMapper, () -> objects.rules(info.getName()));
      drivers.put(driver);
      registration.notifyRegistrationStatus("");
      LOG.info("driver={} event=registered socket={}", info.getName(), endpoint);
      return List.of(
          new Registration(driver, connection, objects.limits().start(info.getName(), connection)));
    }
  }

  /** Returns why the plugin was rejected, or an empty string. */
  private String registerDevicePlugin(PluginInfo info, Path socket) {

    try {
      devicePlugins.register(
          info.getName(), endpoint(info, socket), info.getSupportedVersionsList());
      return "";
    } catch (IOException rejected) {
      return String.valueOf(rejected.getMessage());
    }
  }

  private String registerDraDriver(PluginInfo info, UnixSockets unixSockets, Path socket) {
    try {
      draUnregistrations.put(
          socket,
          draDrivers.register(
              info.getName(),
              unixSockets,
              endpoint(info, socket),
              info.getSupportedVersionsList()));
      return "";
    } catch (IOException rejected) {
      LOG.warn("socket={} event=dra-driver-rejected error={}", socket, rejected.getMessage());
      return String.valueOf(rejected.getMessage());
    }
  }

  private void unregisterDraDriver(Path socket) {
    Optional.ofNullable(draUnregistrations.remove(socket)).ifPresent(Runnable::run);
  }

  private Path endpoint(PluginInfo info, Path socket) {
    return info.getEndpoint().isEmpty() ? socket : rootDir.toHostPath(Path.of(info.getEndpoint()));
  }

  private void unregister(Node self, Path socket, KnownSocket gone) {
    unregisterDraDriver(socket);
    for (Registration each : gone.driver()) {
      if (drivers.find(each.driver().name()).filter(each.driver()::equals).isPresent()) {
        nodeInfo.remove(self, each.driver().name());
        drivers.remove(each.driver());
      }
      each.close();
      LOG.info("driver={} event=unregistered", each.driver().name());
    }
    known.remove(socket);
  }

  @Override
  public void close() {
    known.values().forEach(each -> each.driver().forEach(Registration::close));
    if (sockets != null) {
      sockets.close();
    }
    socketPaths.close();
  }
}
