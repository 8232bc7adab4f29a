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
import kontiki.base.time.MonotonicClock;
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
public final class CsiVolumeStatsProvider {
  private static final Duration CACHE_TTL = Duration.ofMinutes(1);
  private static final Logger LOG = LoggerFactory.getLogger(CsiVolumeStatsProvider.class);

  private final CsiDirectoryLayout layout;
  private final CsiPluginStore drivers;
  private final InstantSource clock;
  private final Map<CsiDirectoryLayout.PodVolume, CacheEntry> cache = new ConcurrentHashMap<>();

  private record CacheEntry(Optional<Map<String, Object>> stats, Instant expiresAt) {}

  CsiVolumeStatsProvider(CsiDirectoryLayout layout, CsiPluginStore drivers, InstantSource clock) {
    this.layout = layout;
    this.drivers = drivers;
    this.clock = clock;
  }

  /** Returns the stats of a pod's volumes in the format of the Summary API v1alpha1. */
  public List<Map<String, Object>> of(Pod pod) {
    Instant now = MonotonicClock.of(clock).instant();
    cache.values().removeIf(each -> !now.isBefore(each.expiresAt()));
    List<Map<String, Object>> all = new ArrayList<>();
    try {
      for (CsiDirectoryLayout.PodVolume podVolume : layout.podVolumes(pod.getMetadata().getUid())) {
        CacheEntry cached = cache.get(podVolume);
        if (cached == null) {
          cached =
              new CacheEntry(fetchOrEmpty(podVolume, pod, clock.instant()), now.plus(CACHE_TTL));
          cache.put(podVolume, cached);
        }
        cached.stats().ifPresent(all::add);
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
  private Optional<Map<String, Object>> fetchOrEmpty(
      CsiDirectoryLayout.PodVolume podVolume, Pod pod, Instant now) {
    try {
      return fetch(podVolume, pod.getMetadata().getNamespace(), now);
    } catch (IOException failure) {
      LOG.warn(
          "pod={} volume={} event=stats-unavailable error={}",
          pod.getMetadata().getName(),
          podVolume.name(),
          failure.getMessage());
      return Optional.empty();
    }
  }

  private Optional<Map<String, Object>> fetch(
      CsiDirectoryLayout.PodVolume podVolume, String namespace, Instant now) throws IOException {
    Optional<CsiVolumeData> data = CsiVolumeData.read(layout.of(podVolume).data());
    Optional<CsiPlugin> driver = data.flatMap(each -> drivers.find(each.get(CsiVolumeData.DRIVER)));
    if (driver.isEmpty()
        || !driver.get().service().capabilities().contains(Type.GET_VOLUME_STATS)) {
      return Optional.empty();
    }
    String handle = data.get().get(CsiVolumeData.HANDLE);
    NodeGetVolumeStatsResponse response =
        driver
            .get()
            .service()
            .stats(
                NodeGetVolumeStatsRequest.newBuilder()
                    .setVolumeId(handle)
                    .setVolumePath(driver.get().path(layout.of(podVolume).target()))
                    .build());
    Map<String, Object> stats = new LinkedHashMap<>();
    stats.put("time", now.toString());
    response.getUsageList().forEach(usage -> add(stats, usage));
    stats.put("name", data.get().get(CsiVolumeData.VOLUME));
    String claim = data.get().get(CsiVolumeData.CLAIM);
    if (!claim.isEmpty()) {
      stats.put("pvcRef", Map.of("name", claim, "namespace", namespace));
    }
    if (response.hasVolumeCondition()) {
      stats.put(
          "volumeHealthStats", Map.of("abnormal", response.getVolumeCondition().getAbnormal()));
    }
    return Optional.of(stats);
  }

  private static void add(Map<String, Object> stats, VolumeUsage usage) {
    switch (usage.getUnit()) {
      case BYTES -> {
        stats.put("availableBytes", usage.getAvailable());
        stats.put("capacityBytes", usage.getTotal());
        stats.put("usedBytes", usage.getUsed());
      }
      case INODES -> {
        stats.put("inodesFree", usage.getAvailable());
        stats.put("inodes", usage.getTotal());
        stats.put("inodesUsed", usage.getUsed());
      }
      case UNKNOWN, UNRECOGNIZED -> {
        // The Summary API has no field for these.
      }
    }
  }
}
