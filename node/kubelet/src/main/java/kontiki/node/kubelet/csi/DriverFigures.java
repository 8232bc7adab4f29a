package kontiki.node.kubelet.csi;

import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import kontiki.node.csi.pb.NodeGetVolumeStatsRequest;
import kontiki.node.csi.pb.NodeGetVolumeStatsResponse;
import kontiki.node.csi.pb.NodeServiceCapability.RPC.Type;
import kontiki.node.csi.pb.VolumeUsage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gets volume usage stats from CSI drivers. Responses are cached for a minute, as in Kubernetes.
 * Thread-safe; blocks during a driver call.
 */
public final class DriverFigures {
  private static final Duration KEPT = Duration.ofMinutes(1);
  private static final Logger LOG = LoggerFactory.getLogger(DriverFigures.class);

  private final Layout layout;
  private final Drivers drivers;
  private final InstantSource clock;
  private final Map<Layout.Taken, Answer> answers = new ConcurrentHashMap<>();

  private record Answer(Optional<Map<String, Object>> figures, Instant until) {}

  DriverFigures(Layout layout, Drivers drivers, InstantSource clock) {
    this.layout = layout;
    this.drivers = drivers;
    this.clock = clock;
  }

  /** Returns the stats of a pod's volumes in the format of the Summary API v1alpha1. */
  public List<Map<String, Object>> of(Pod pod) {
    Instant now = clock.instant();
    answers.values().removeIf(each -> !now.isBefore(each.until()));
    List<Map<String, Object>> all = new ArrayList<>();
    try {
      for (Layout.Taken taken : layout.taken(pod.getMetadata().getUid())) {
        Answer known = answers.get(taken);
        if (known == null) {
          known = new Answer(askOnce(taken, pod, now), now.plus(KEPT));
          answers.put(taken, known);
        }
        known.figures().ifPresent(all::add);
      }
    } catch (IOException unreadable) {
      LOG.warn("pod={} event=stats-unavailable error={}", pod.getMetadata().getName(), unreadable);
    }
    return all;
  }

  /**
   * Returns empty on failure. That is cached too, so an unresponsive driver rarely delays the
   * others.
   */
  private Optional<Map<String, Object>> askOnce(Layout.Taken taken, Pod pod, Instant now) {
    try {
      return ask(taken, pod.getMetadata().getNamespace(), now);
    } catch (IOException silent) {
      LOG.warn(
          "pod={} volume={} event=stats-unavailable error={}",
          pod.getMetadata().getName(),
          taken.name(),
          silent.getMessage());
      return Optional.empty();
    }
  }

  private Optional<Map<String, Object>> ask(Layout.Taken taken, String namespace, Instant now)
      throws IOException {
    Optional<VolumeData> data = VolumeData.read(layout.of(taken).data());
    Optional<Driver> driver = data.flatMap(each -> drivers.find(each.get(VolumeData.DRIVER)));
    if (driver.isEmpty()
        || !driver.get().service().capabilities().contains(Type.GET_VOLUME_STATS)) {
      return Optional.empty();
    }
    String handle = data.get().get(VolumeData.HANDLE);
    NodeGetVolumeStatsResponse answer =
        driver
            .get()
            .service()
            .stats(
                NodeGetVolumeStatsRequest.newBuilder()
                    .setVolumeId(handle)
                    .setVolumePath(driver.get().path(layout.of(taken).target()))
                    .build());
    Map<String, Object> figures = new LinkedHashMap<>();
    figures.put("time", now.toString());
    answer.getUsageList().forEach(usage -> add(figures, usage));
    figures.put("name", data.get().get(VolumeData.VOLUME));
    String claim = data.get().get(VolumeData.CLAIM);
    if (!claim.isEmpty()) {
      figures.put("pvcRef", Map.of("name", claim, "namespace", namespace));
    }
    if (answer.hasVolumeCondition()) {
      figures.put(
          "volumeHealthStats", Map.of("abnormal", answer.getVolumeCondition().getAbnormal()));
    }
    return Optional.of(figures);
  }

  private static void add(Map<String, Object> figures, VolumeUsage usage) {
    switch (usage.getUnit()) {
      case BYTES -> {
        figures.put("availableBytes", usage.getAvailable());
        figures.put("capacityBytes", usage.getTotal());
        figures.put("usedBytes", usage.getUsed());
      }
      case INODES -> {
        figures.put("inodesFree", usage.getAvailable());
        figures.put("inodes", usage.getTotal());
        figures.put("inodesUsed", usage.getUsed());
      }
      case UNKNOWN, UNRECOGNIZED -> {
        // The Summary API has no field for these.
      }
    }
  }
}
