package kontiki.node.kubelet.csi;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import kontiki.base.time.Poller;

/** The CSI drivers currently registered on this node. Thread-safe. */
final class CsiPluginStore {
  private final Map<String, CsiPlugin> byName = new ConcurrentHashMap<>();
  private final Supplier<Poller> poller;

  CsiPluginStore(Supplier<Poller> poller) {
    this.poller = poller;
  }

  void put(CsiPlugin driver) {
    byName.put(driver.name(), driver);
  }

  void remove(CsiPlugin driver) {
    byName.remove(driver.name(), driver);
  }

  Optional<CsiPlugin> find(String name) {
    return Optional.ofNullable(byName.get(name));
  }

  /** Returns a driver, waiting briefly for it to register because its pod may be starting. */
  CsiPlugin await(String name) throws IOException {
    return poller
        .get()
        .find(() -> find(name))
        .orElseThrow(() ->
            new IOException(
                "driver name " + name + " not found in the list of registered CSI drivers"));
  }
}
