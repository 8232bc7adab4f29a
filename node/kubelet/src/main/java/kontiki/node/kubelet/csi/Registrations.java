package kontiki.node.kubelet.csi;

import io.fabric8.kubernetes.api.model.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import kontiki.node.cri.UnixSockets;
import kontiki.node.csi.CsiDriverClient;
import kontiki.node.csi.PluginRegistrationClient;
import kontiki.node.csi.pb.PluginInfo;
import kontiki.orchestrator.client.ApiException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers CSI drivers whose sockets appear in the registration directory, and unregisters them
 * when the sockets disappear. A recreated socket counts as a new driver. Not thread-safe.
 */
final class Registrations implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Registrations.class);
  private static final String KIND = "CSIPlugin";

  private final Home home;
  private final Drivers drivers;
  private final NodeDrivers node;
  private final StorageObjects objects;
  private final Map<Path, Known> known = new HashMap<>();
  private final Map<Path, String> silent = new HashMap<>();
  private @Nullable UnixSockets sockets;

  /**
   * A socket that has been processed.
   *
   * @param file distinguishes it from a later socket with the same name
   * @param driver the driver, if registration was accepted; its connection is closed when the
   *     socket goes
   */
  private record Known(String file, List<Registered> driver) {}

  private record Registered(Driver driver, CsiDriverClient connection) {}

  Registrations(Home home, Drivers drivers, NodeDrivers node, StorageObjects objects) {
    this.home = home;
    this.drivers = drivers;
    this.node = node;
    this.objects = objects;
  }

  /** Reconciles the registered drivers with the sockets in the directory. */
  void look(Node self) throws IOException {
    Map<Path, String> now = new HashMap<>();
    for (Path each : Layout.children(home.registrations())) {
      String file = identity(each);
      if (!file.isEmpty()) {
        now.put(each, file);
      }
    }
    for (Map.Entry<Path, Known> each : List.copyOf(known.entrySet())) {
      if (!each.getValue().file().equals(now.get(each.getKey()))) {
        forget(self, each.getKey(), each.getValue());
      }
    }
    for (Map.Entry<Path, String> each : now.entrySet()) {
      if (!known.containsKey(each.getKey())) {
        meet(self, each.getKey(), each.getValue());
      }
    }
  }

  /**
   * Logs failures, so that an unresponsive or killed driver does not block others and is retried
   * later.
   */
  private void meet(Node self, Path socket, String file) {
    try {
      known.put(socket, new Known(file, register(self, socket)));
      silent.remove(socket);
    } catch (IOException | ApiException notYet) {
      String why = String.valueOf(notYet.getMessage());
      if (!why.equals(silent.put(socket, why))) {
        LOG.warn("socket={} event=not-registered error={}", socket, why);
      }
    }
  }

  /**
   * Returns an ID that changes when the socket is recreated, or an empty string if the path is not
   * a socket.
   */
  private static String identity(Path path) throws IOException {
    try {
      return ((int) Files.getAttribute(path, "unix:mode") & 0170000) == 0140000
          ? Files.getAttribute(path, "unix:ino") + " " + Files.getAttribute(path, "unix:ctime")
          : "";
    } catch (NoSuchFileException gone) {
      return "";
    }
  }

  private List<Registered> register(Node self, Path socket) throws IOException {
    UnixSockets through = sockets == null ? new UnixSockets("csi") : sockets;
    sockets = through;
    try (PluginRegistrationClient there = PluginRegistrationClient.open(through, socket)) {
      PluginInfo info = there.info();
      if (!info.getType().equals(KIND)) {
        there.notifyRegistrationStatus("no handler registered for plugin type: " + info.getType());
        return List.of();
      }
      Path endpoint = Path.of(info.getEndpoint());
      UnaryOperator<Path> seen = home.seenBy(endpoint);
      CsiDriverClient connection = CsiDriverClient.open(through, home.here(endpoint));
      try {
        node.add(self, info.getName(), connection.info());
      } catch (IOException | RuntimeException failed) {
        connection.close();
        throw failed;
      }
      Driver driver =
          new Driver(info.getName(), connection, seen, () -> objects.rules(info.getName()));
      drivers.put(driver);
      there.notifyRegistrationStatus("");
      LOG.info("driver={} event=registered socket={}", info.getName(), endpoint);
      return List.of(new Registered(driver, connection));
    }
  }

  private void forget(Node self, Path socket, Known gone) {
    for (Registered each : gone.driver()) {
      if (drivers.find(each.driver().name()).filter(each.driver()::equals).isPresent()) {
        node.remove(self, each.driver().name());
        drivers.remove(each.driver());
      }
      each.connection().close();
      LOG.info("driver={} event=unregistered", each.driver().name());
    }
    known.remove(socket);
  }

  @Override
  public void close() {
    known.values().forEach(each -> each.driver().forEach(one -> one.connection().close()));
    if (sockets != null) {
      sockets.close();
    }
  }
}
