package kontiki.node.proxy;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import kontiki.base.metrics.Histogram;
import kontiki.base.metrics.MetricsWriter;
import kontiki.orchestrator.api.value.IpFamily;
import kontiki.orchestrator.client.ResourceHandler;

/** The metrics of the Service rules, under kube-proxy's names. Thread-safe. */
final class ProxySyncMetrics {
  private static final String PREFIX = "kubeproxy_sync_proxy_rules_";

  /** Set by the EndpointSlice controller to the time of the change that caused an update. */
  private static final String TRIGGER_TIME = "endpoints.kubernetes.io/last-change-trigger-time";

  /** Further changes are applied, but their delay is not recorded. */
  private static final int MAX_PENDING_TRIGGERS = 10_000;

  private final InstantSource clock;
  private final Instant started;
  private final Histogram syncs = Histogram.seconds(Histogram.exponentialBuckets(0.001, 15));
  private final Histogram programming = Histogram.seconds(programmingBuckets());
  private final LongAdder serviceChanges = new LongAdder();
  private final LongAdder endpointChanges = new LongAdder();
  private final LongAdder failures = new LongAdder();
  private final BlockingQueue<Instant> triggers = new LinkedBlockingQueue<>(MAX_PENDING_TRIGGERS);
  private volatile long appliedServiceChanges;
  private volatile long appliedEndpointChanges;
  private volatile Instant lastQueued = Instant.EPOCH;
  private volatile Instant lastSynced = Instant.EPOCH;

  interface Sync {
    void run() throws IOException;
  }

  ProxySyncMetrics(InstantSource clock) {
    this.clock = clock;
    this.started = clock.instant();
  }

  ResourceHandler<Service> serviceHandler() {
    return ResourceHandler.of(
        _ -> changed(serviceChanges),
        (_, _) -> changed(serviceChanges),
        _ -> changed(serviceChanges));
  }

  ResourceHandler<EndpointSlice> sliceHandler() {
    return ResourceHandler.of(
        slice -> sliceChanged("", slice),
        (old, slice) -> sliceChanged(triggerTime(old), slice),
        _ -> changed(endpointChanges));
  }

  private void changed(LongAdder changes) {
    changes.increment();
    lastQueued = clock.instant();
  }

  private void sliceChanged(String oldTriggerTime, EndpointSlice slice) {
    changed(endpointChanges);
    if (!triggerTime(slice).equals(oldTriggerTime)) {
      // A change from before this process started says nothing about its speed.
      parse(triggerTime(slice)).filter(started::isBefore).ifPresent(triggers::offer);
    }
  }

  private static String triggerTime(EndpointSlice slice) {
    Map<String, String> annotations = slice.getMetadata().getAnnotations();
    return annotations == null ? "" : annotations.getOrDefault(TRIGGER_TIME, "");
  }

  private static Optional<Instant> parse(String time) {
    try {
      return Optional.of(Instant.parse(time));
    } catch (DateTimeParseException absentOrInvalid) {
      return Optional.empty();
    }
  }

  /** Runs a sync and records it. If it succeeds, all earlier changes count as applied. */
  void record(Sync sync) throws IOException {
    long startNanos = System.nanoTime();
    long services = serviceChanges.sum();
    long endpoints = endpointChanges.sum();
    int pendingTriggers = triggers.size();
    try {
      sync.run();
    } catch (IOException | RuntimeException failure) {
      failures.increment();
      throw failure;
    } finally {
      syncs.record(System.nanoTime() - startNanos);
    }
    Instant now = clock.instant();
    for (int i = 0; i < pendingTriggers; i++) {
      Instant trigger = triggers.remove();
      // The controller's clock may be ahead, and users can write the annotation.
      if (!trigger.isAfter(now)) {
        programming.record(Duration.between(trigger, now).toNanos());
      }
    }
    appliedServiceChanges = services;
    appliedEndpointChanges = endpoints;
    lastSynced = now;
  }

  /** One sync covers all IP families, so each family has the same values. */
  void write(MetricsWriter out, ProxyMode mode, List<IpFamily> families) {
    for (IpFamily family : families) {
      String[] labels = {"ip_family", family == IpFamily.IPV4 ? "IPv4" : "IPv6"};
      out.histogram(PREFIX + "duration_seconds", "Duration of a sync of the rules.", syncs, labels);
      out.histogram(
          "kubeproxy_network_programming_duration_seconds",
          "Time from a change of a pod or Service until the rules are updated.",
          programming,
          labels);
      out.gauge(
          PREFIX + "last_timestamp_seconds",
          "Time of the last successful sync.",
          lastSynced.toEpochMilli() / 1e3,
          labels);
      out.gauge(
          PREFIX + "last_queued_timestamp_seconds",
          "Time of the last change of a Service or EndpointSlice.",
          lastQueued.toEpochMilli() / 1e3,
          labels);
      String name =
          mode == ProxyMode.IPTABLES
              ? "iptables_restore"
              : mode.name().toLowerCase(Locale.ROOT) + "_sync";
      out.counter(PREFIX + name + "_failures_total", "Failed syncs.", failures.sum(), labels);
    }
    writeChanges(out, "service", appliedServiceChanges, serviceChanges.sum());
    writeChanges(out, "endpoint", appliedEndpointChanges, endpointChanges.sum());
  }

  private static void writeChanges(MetricsWriter out, String kind, long applied, long total) {
    out.counter(PREFIX + kind + "_changes_total", "Changes received.", total);
    out.gauge(PREFIX + kind + "_changes_pending", "Changes not applied yet.", total - applied);
  }

  private static double[] programmingBuckets() {
    IntStream seconds =
        IntStream.iterate(
            1, bound -> bound <= 300, bound -> bound + (bound < 60 ? 1 : bound < 120 ? 5 : 30));
    return DoubleStream.concat(DoubleStream.of(0.25, 0.5), seconds.asDoubleStream()).toArray();
  }
}
