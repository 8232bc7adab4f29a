package kontiki.node.kubelet.dra;

import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import kontiki.base.time.MonotonicClock;
import kontiki.node.cri.UnixSockets;
import kontiki.node.deviceplugin.DraDriverClient;
import kontiki.node.kubelet.csi.CsiManager;
import kontiki.orchestrator.client.ApiClient;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.DeleteOptions;
import kontiki.orchestrator.client.ListOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the registered DRA drivers, with one virtual thread for each. During a rolling update, a
 * driver is registered twice. The ResourceSlices of a driver that is down are deleted, so that no
 * more pods are scheduled for its devices. Thread-safe.
 */
public final class DraDriverRegistry implements CsiManager.DraHandler, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DraDriverRegistry.class);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

  /** A driver that restarts within this time keeps its ResourceSlices. */
  private static final Duration SLICE_GRACE_PERIOD = Duration.ofSeconds(30);

  private static final int MAX_THREADS = 256;

  private final ApiClient client;
  private final String nodeName;
  private final InstantSource clock;
  private final Runnable onChange;

  /** Newest first. */
  private final List<Driver> drivers = new CopyOnWriteArrayList<>();

  private final Set<Thread> threads = ConcurrentHashMap.newKeySet();

  private record Driver(String name, DraDriverClient client, DeviceHealthCache health) {}

  private interface Task {
    void run() throws InterruptedException;
  }

  /** Creates a registry that calls back after a registration or a change of device health. */
  public DraDriverRegistry(
      ApiClient client, String nodeName, InstantSource clock, Runnable onChange) {
    this.client = client;
    this.nodeName = nodeName;
    this.clock = MonotonicClock.of(clock);
    this.onChange = onChange;
  }

  /** Deletes the node's ResourceSlices in the background. Running drivers publish theirs again. */
  public void start() {
    spawn(() -> {
      while (!deleteSlices("")) {
        Thread.sleep(RETRY_DELAY);
      }
    });
  }

  @Override
  public Runnable register(String name, UnixSockets sockets, Path socket, List<String> services)
      throws IOException {
    if (!name.matches("[-.A-Za-z0-9]{1,63}")) {
      throw new IOException(
          "the name of a DRA driver must be a DNS subdomain of at most 63 characters");
    }
    if (threads.size() >= MAX_THREADS) {
      throw new IOException("a node can have at most " + MAX_THREADS + " DRA drivers");
    }
    Driver driver =
        new Driver(name, new DraDriverClient(sockets, socket, services), new DeviceHealthCache());
    drivers.addFirst(driver);
    LOG.info("driver={} event=dra-driver-registered socket={}", name, socket);
    spawn(() -> monitor(driver));
    onChange.run();
    return () -> {
      drivers.remove(driver);
      driver.client.close();
      LOG.info("driver={} event=dra-driver-unregistered", name);
    };
  }

  DraDriverClient client(String name) throws IOException {
    return connected(name)
        .or(() -> named(name).findFirst())
        .orElseThrow(() -> new IOException("DRA driver " + name + " is not registered"))
        .client;
  }

  DeviceHealthCache.Report health(PreparedClaim.DeviceId device) {
    return connected(device.driver())
        .map(driver -> driver.health.get(device.pool(), device.name(), clock.instant()))
        .orElse(DeviceHealthCache.UNKNOWN);
  }

  private Optional<Driver> connected(String name) {
    return named(name).filter(driver -> driver.client.isConnected()).findFirst();
  }

  private Stream<Driver> named(String name) {
    return drivers.stream().filter(driver -> driver.name.equals(name));
  }

  private void monitor(Driver driver) throws InterruptedException {
    Instant downSince = null;
    boolean hasSlices = true;
    while (drivers.contains(driver) || (hasSlices && named(driver.name).findAny().isEmpty())) {
      if (watchHealth(driver) || connected(driver.name).isPresent()) {
        downSince = null;
        hasSlices = true;
      } else if (downSince == null) {
        downSince = clock.instant();
      } else if (hasSlices && !clock.instant().isBefore(downSince.plus(SLICE_GRACE_PERIOD))) {
        hasSlices = !deleteSlices(",spec.driver=" + driver.name);
      }
      Thread.sleep(RETRY_DELAY);
    }
  }

  /** Blocks while the driver reports health, and returns whether it was reachable meanwhile. */
  private boolean watchHealth(Driver driver) {
    long startNanos = System.nanoTime();
    try {
      driver.client.watchHealth(reports -> {
        if (driver.health.update(reports, clock.instant())) {
          onChange.run();
        }
      });
    } catch (IOException optional) {
      LOG.debug("driver={} event=no-device-health error={}", driver.name, optional.getMessage());
    }
    if (driver.health.clear()) {
      onChange.run();
    }
    return System.nanoTime() - startNanos > RETRY_DELAY.toNanos();
  }

  private boolean deleteSlices(String moreFields) {
    try {
      client
          .resource(ResourceSlice.class)
          .deleteCollection(
              DeleteOptions.DEFAULT, ListOptions.fields("spec.nodeName=" + nodeName + moreFields));
      return true;
    } catch (ApiException failure) {
      LOG.debug("event=resource-slices-not-deleted error={}", failure.getMessage());
      return failure.isNotFound();
    }
  }

  private void spawn(Task task) {
    Thread thread =
        Thread.ofVirtual()
            .name("dra-drivers")
            .unstarted(() -> {
              try {
                task.run();
              } catch (InterruptedException closed) {
                Thread.currentThread().interrupt();
              } finally {
                threads.remove(Thread.currentThread());
              }
            });
    threads.add(thread);
    thread.start();
  }

  @Override
  public void close() {
    threads.forEach(Thread::interrupt);
    drivers.forEach(driver -> driver.client.close());
  }
}
