package kontiki.node.kubelet.csi;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** The CSI drivers currently registered on this node. Thread-safe. */
final class Drivers {
  private final Map<String, Driver> all = new ConcurrentHashMap<>();
  private final Patience patience;

  Drivers(Patience patience) {
    this.patience = patience;
  }

  void put(Driver driver) {
    all.put(driver.name(), driver);
  }

  void remove(Driver driver) {
    all.remove(driver.name(), driver);
  }

  Optional<Driver> find(String name) {
    return Optional.ofNullable(all.get(name));
  }

  /** Returns a driver, waiting briefly for it to register because its pod may be starting. */
  Driver await(String name) throws IOException {
    return patience
        .await(() -> find(name))
        .orElseThrow(() ->
            new IOException(
                "driver name " + name + " not found in the list of registered CSI drivers"));
  }
}
