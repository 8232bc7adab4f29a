package kontiki.node.kubelet.eviction;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import kontiki.base.metrics.MetricsRegistry;
import kontiki.node.kubelet.plan.PodKillRequest;
import kontiki.node.kubelet.pressure.EvictionSignal;
import kontiki.node.kubelet.pressure.EvictionThreshold;
import kontiki.node.kubelet.pressure.SignalObservation;
import kontiki.node.kubelet.pressure.ThresholdValue;
import kontiki.node.kubelet.settings.EvictionSettings;
import kontiki.node.kubelet.usage.VolumeUsageTracker.Overgrown;
import org.junit.jupiter.api.Test;

/** Tests eviction while a pod's volume usage is still being measured. */
class EvictionManagerTest {
  private final List<String> evicted = new ArrayList<>();
  private volatile Instant now = Instant.EPOCH;
  private boolean counting = true;
  private int deletedVolumes;
  private int archiveParts;
  private int finishedPods;
  private long freeDisk = 1;
  private long freeMemory = 1;
  private Runnable duringDeletion = () -> {};
  private boolean hasUnusedImages = true;
  private long unusedImageBytes;
  private boolean isReleasingSpace;
  private List<Overgrown> overgrown = List.of();
  private Set<DiskContent> content = EnumSet.allOf(DiskContent.class);

  private final class FakeNode
      implements EvictionManager.StatsSource, EvictionManager.ResourceReclaimer {
    @Override
    public Map<EvictionSignal, SignalObservation> observations() {
      return Map.of(
          EvictionSignal.NODE_DISK,
          new SignalObservation(freeDisk, 100),
          EvictionSignal.IMAGE_DISK,
          new SignalObservation(freeDisk, 100),
          EvictionSignal.MEMORY,
          new SignalObservation(freeMemory, 100));
    }

    @Override
    public Set<DiskContent> contentOf(EvictionSignal signal) {
      return content;
    }

    @Override
    public List<PodUsage> pods(Predicate<Pod> which, Set<DiskContent> counted) {
      boolean hasVolume = !counting && counted.contains(DiskContent.LOGS_AND_VOLUMES);
      return List.of(use("small", 10), use("large", hasVolume ? 80 : 5)).stream()
          .filter(use -> which.test(use.pod()))
          .toList();
    }

    @Override
    public boolean isCounting() {
      return counting;
    }

    @Override
    public boolean freeDeletedVolume(EvictionSignal signal) {
      if (deletedVolumes == 0) {
        return false;
      }
      duringDeletion.run();
      deletedVolumes--;
      freeDisk += 6;
      return true;
    }

    @Override
    public boolean shrinkLogArchive() {
      if (archiveParts == 0) {
        return false;
      }
      archiveParts--;
      freeDisk += 6;
      return true;
    }

    @Override
    public boolean freeFinishedPods() {
      return finishedPods-- > 0;
    }

    @Override
    public boolean removeUnusedImages() {
      freeDisk += hasUnusedImages ? unusedImageBytes : 0;
      hasUnusedImages = false;
      return isReleasingSpace;
    }

    @Override
    public void evict(Pod pod, PodKillRequest end) {
      evicted.add(pod.getMetadata().getUid());
    }
  }

  private final class FakeVolumes implements OvergrownVolumes {
    @Override
    public List<Overgrown> on(EvictionSignal signal) {
      return signal == EvictionSignal.NODE_DISK ? overgrown : List.of();
    }

    @Override
    public boolean isCounting() {
      return false;
    }

    @Override
    public List<Overgrown> fillingTheirOwnDisk() {
      return List.of();
    }
  }

  private static PodUsage use(String uid, long bytes) {
    Pod pod =
        new PodBuilder()
            .withNewMetadata()
            .withUid(uid)
            .endMetadata()
            .withNewSpec()
            .endSpec()
            .build();
    return new PodUsage(pod, bytes, bytes, 0, 0, List.of(), Map.of());
  }

  /** Returns an evictor that has synced once. */
  private EvictionManager evictorUnderPressure(EvictionSignal... signals) {
    List<EvictionThreshold> thresholds =
        Stream.of(signals)
            .map(signal ->
                new EvictionThreshold(
                    signal, ThresholdValue.parse("10%"), Duration.ZERO, ThresholdValue.parse("0")))
            .toList();
    EvictionSettings settings = new EvictionSettings(thresholds, Duration.ZERO, 0);
    EvictionManager evictor =
        new EvictionManager(settings, new FakeNode(), new FakeVolumes(), new FakeNode(), () -> now);
    evictor.synchronize();
    return evictor;
  }

  @Test
  void deletedVolumesAreFreedLastAndOnlyAsNeeded() {
    counting = false;
    deletedVolumes = 5;
    archiveParts = 1;
    finishedPods = 1;
    EvictionManager evictor = evictorUnderPressure(EvictionSignal.NODE_DISK);
    assertThat(List.of(deletedVolumes, archiveParts, finishedPods)).containsExactly(5, 1, 0);

    evictor.synchronize();
    assertThat(hasUnusedImages).isFalse();
    assertThat(List.of(deletedVolumes, archiveParts)).containsExactly(4, 0);
    assertThat(evicted).isEmpty();
  }

  @Test
  void deletedVolumesStayUntilTheSpaceOfRemovedImagesIsFree() {
    counting = false;
    deletedVolumes = 5;
    isReleasingSpace = true;
    EvictionManager evictor = evictorUnderPressure(EvictionSignal.NODE_DISK);
    assertThat(deletedVolumes).isEqualTo(5);

    freeDisk += 6;
    isReleasingSpace = false;
    evictor.synchronize();
    assertThat(deletedVolumes).isEqualTo(4);
    assertThat(evicted).isEmpty();
  }

  @Test
  void deletedVolumesAndLogsStayIfUnusedImagesAreEnough() {
    counting = false;
    deletedVolumes = 5;
    archiveParts = 1;
    unusedImageBytes = 20;
    evictorUnderPressure(EvictionSignal.NODE_DISK, EvictionSignal.IMAGE_DISK);
    assertThat(List.of(deletedVolumes, archiveParts)).containsExactly(5, 1);
    assertThat(evicted).isEmpty();
  }

  @Test
  void diskPressureEvictsOnlyAsMuchOfTheLogArchiveAsNeeded() {
    counting = false;
    archiveParts = 5;
    evictorUnderPressure(EvictionSignal.NODE_DISK);
    assertThat(archiveParts).isEqualTo(3);
    assertThat(evicted).isEmpty();
  }

  @Test
  void finishedPodsAreFreedBeforeTheArchiveAndRunningPods() {
    counting = false;
    archiveParts = 1;
    finishedPods = 2;
    EvictionManager evictor = evictorUnderPressure(EvictionSignal.NODE_DISK);
    evictor.synchronize();
    assertThat(archiveParts).isEqualTo(1);
    assertThat(evicted).isEmpty();

    evictor.synchronize();
    assertThat(archiveParts).isZero();
    assertThat(evicted).containsExactly("large");
  }

  @Test
  void fullImageDiskSparesLogsAndPodsThatUseAnotherDisk() {
    counting = false;
    archiveParts = 5;
    content = Set.of(DiskContent.IMAGES, DiskContent.WRITABLE_LAYERS);
    evictorUnderPressure(EvictionSignal.IMAGE_DISK);
    assertThat(archiveParts).isEqualTo(5);
    assertThat(hasUnusedImages).isFalse();
    assertThat(evicted).containsExactly("small");
  }

  @Test
  void fullNodeDiskSparesImagesOnAnotherDisk() {
    counting = false;
    content = Set.of(DiskContent.LOGS_AND_VOLUMES);
    evictorUnderPressure(EvictionSignal.NODE_DISK);
    assertThat(hasUnusedImages).isTrue();
    assertThat(evicted).containsExactly("large");
  }

  @Test
  void diskEvictionWaitsForUsageMeasurement() {
    EvictionManager evictor = evictorUnderPressure(EvictionSignal.NODE_DISK);
    counting = false;
    evictor.synchronize();
    assertThat(evicted).containsExactly("large");
  }

  @Test
  void waitForUsageMeasurementTimesOut() {
    EvictionManager evictor = evictorUnderPressure(EvictionSignal.NODE_DISK);
    assertThat(evicted).isEmpty();
    now = now.plus(EvictionManager.COUNT_TIMEOUT);
    evictor.synchronize();
    assertThat(evicted).hasSize(1);
  }

  @Test
  void memoryEvictionDoesNotWait() {
    EvictionManager evictor = evictorUnderPressure(EvictionSignal.MEMORY);
    assertThat(evicted).hasSize(1);
    assertThat(new MetricsRegistry().add(evictor::writeMetrics).text())
        .contains(
            "kubelet_evictions{eviction_signal=\"memory.available\"} 1",
            "kubelet_evictions{eviction_signal=\"nodefs.available\"} 0");
  }

  @Test
  void memoryPressureAdmitsBestEffortPodOnlyIfItToleratesTheTaint() {
    EvictionManager evictor = evictorUnderPressure(EvictionSignal.MEMORY);
    assertThat(evictor.admissionFailure(tolerating("Exists", null))).isEmpty();
    assertThat(evictor.admissionFailure(tolerating("Equal", ""))).isEmpty();
    assertThat(evictor.admissionFailure(tolerating("Equal", "other"))).isPresent();
  }

  private static Pod tolerating(String operator, String value) {
    return new PodBuilder(use("new", 0).pod())
        .editSpec()
        .addNewToleration()
        .withKey("node.kubernetes.io/memory-pressure")
        .withOperator(operator)
        .withValue(value)
        .endToleration()
        .endSpec()
        .build();
  }

  @Test
  void slowDeletionOfAVolumeDoesNotDelayEvictionForMemory() {
    var finished = new CompletableFuture<Void>().orTimeout(30, TimeUnit.SECONDS);
    duringDeletion =
        () -> {
          now = Instant.EPOCH.plusSeconds(60);
          finished.join();
        };
    counting = false;
    deletedVolumes = 1;
    freeMemory = 50;
    EvictionManager evictor = evictorUnderPressure(EvictionSignal.NODE_DISK, EvictionSignal.MEMORY);
    evictor.synchronize();
    assertThat(evicted).as("the deletion may free enough space").isEmpty();

    freeMemory = 1;
    evictor.synchronize();
    assertThat(evicted).hasSize(1);
    finished.complete(null);
  }

  @Test
  void thePodOfAnOvergrownVolumeGoesFirst() {
    overgrown = List.of(new Overgrown("pvc-1", 60, 10, Set.of("small")));
    freeDisk = 5;
    evictorUnderPressure(EvictionSignal.NODE_DISK);
    assertThat(evicted).containsExactly("small");
  }
}
