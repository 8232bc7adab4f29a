package kontiki.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.ImageVolumeSource;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Volume;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import kontiki.base.time.MonotonicClock;
import kontiki.node.cri.CriException;
import kontiki.node.cri.CriRuntime;
import kontiki.node.cri.pb.Container;
import kontiki.node.cri.pb.ContainerFilter;
import kontiki.node.cri.pb.Image;
import kontiki.node.cri.pb.ImageSpec;
import kontiki.node.kubelet.image.ImageNames;
import kontiki.node.kubelet.settings.PidLogImageLimits;
import kontiki.orchestrator.client.Pods;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Garbage collects images (docs: "Container image lifecycle"). When disk usage exceeds the
 * threshold in {@link PidLogImageLimits}, images that no container or volume uses are removed,
 * least recently used first. So are those beyond the maximum age. Imported images are kept, because
 * they cannot be pulled again. Runs every {@link #PERIOD} on one virtual thread.
 */
public final class ImageGarbageCollector {

  static final Duration PERIOD = Duration.ofMinutes(5);

  /** containerd deletes the files of a removed image later, in its own garbage collection. */
  static final Duration RELEASE_TIME = Duration.ofSeconds(30);

  private static final Logger LOG = LoggerFactory.getLogger(ImageGarbageCollector.class);

  private final CriRuntime runtime;
  private final String pauseImage;
  private final PidLogImageLimits limits;
  private final Supplier<List<Pod>> pods;
  private final InstantSource clock;

  /** When each image was last used, or else first seen, by image ID. */
  private Map<String, Instant> lastUsed = Map.of();

  private Instant lastRemoval = Instant.MIN;

  /**
   * Creates the collector.
   *
   * @param pods supplies the node's pods; the runtime does not know which images are used as
   *     volumes
   */
  public ImageGarbageCollector(
      CriRuntime runtime,
      String pauseImage,
      PidLogImageLimits limits,
      Supplier<List<Pod>> pods,
      InstantSource clock) {
    this.limits = limits;
    this.pods = pods;
    this.runtime = runtime;
    this.pauseImage = pauseImage;
    this.clock = MonotonicClock.of(clock);
  }

  /** Collects images once and returns the delay before the next run. */
  public Duration sync() {
    try {
      collect();
    } catch (CriException | IOException failure) {
      LOG.warn("event=images-not-collected error={}", failure.toString());
    }
    return PERIOD;
  }

  /** Removes all unused images, regardless of disk usage. */
  public synchronized void removeUnused() {
    List<Image> images = runtime.listImages();
    Instant now = clock.instant();
    lastUsed = lastUseTimes(images, now);
    remove(selectForRemoval(images, Long.MAX_VALUE, now.minus(limits.imageMinimumGcAge())));
  }

  /**
   * Like {@link #removeUnused}, but without the minimum age, which every image is below for a while
   * after the kubelet has started. An image that a pod is about to use stays.
   */
  public synchronized void removeUnusedOfAnyAge() {
    List<Image> images = new ArrayList<>(runtime.listImages());
    Set<String> needed = idsInUse();
    needed.addAll(imageIds(ImageGarbageCollector::containerImages));
    lastUsed = lastUseTimes(images, clock.instant());
    images.removeIf(image -> needed.contains(image.getId()));
    remove(selectForRemoval(images, Long.MAX_VALUE, Instant.MAX));
  }

  /** Returns whether an image was removed so recently that its space may not be free yet. */
  public synchronized boolean isReleasingSpace() {
    return clock.instant().isBefore(lastRemoval.plus(RELEASE_TIME));
  }

  private synchronized void collect() throws IOException {
    List<Image> images = new ArrayList<>(runtime.listImages());
    Instant now = clock.instant();
    lastUsed = lastUseTimes(images, now);
    if (!limits.imageMaximumGcAge().isZero()) {
      Duration age =
          Collections.max(List.of(limits.imageMaximumGcAge(), limits.imageMinimumGcAge()));
      List<Image> expired = selectForRemoval(images, Long.MAX_VALUE, now.minus(age));
      remove(expired);
      images.removeAll(expired);
    }
    for (Path mountPoint : filesystems()) {
      freeSpace(mountPoint, images, now.minus(limits.imageMinimumGcAge()));
    }
  }

  private void freeSpace(Path mountPoint, List<Image> images, Instant unusedSince)
      throws IOException {
    FileStore store = Files.getFileStore(mountPoint);
    long bytes = bytesToFree(limits, store.getTotalSpace(), store.getUsableSpace());
    remove(selectForRemoval(images, bytes, unusedSince));
  }

  /** Returns a path on each file system that has images. */
  public List<Path> filesystems() {
    return filesystems(runtime);
  }

  public static List<Path> filesystems(CriRuntime runtime) {
    return runtime.imageFilesystems().stream()
        .map(disk -> Path.of(disk.getFsId().getMountpoint()))
        .filter(Files::exists)
        .toList();
  }

  private void remove(List<Image> images) {
    for (Image image : images) {
      LOG.info("image={} bytes={} event=removed", image.getRepoTagsList(), image.getSize());
      runtime.removeImage(ImageSpec.newBuilder().setImage(image.getId()).build());
      lastRemoval = clock.instant();
    }
  }

  private static Stream<String> volumeImages(PodSpec pod) {
    return pod.getVolumes().stream()
        .map(Volume::getImage)
        .filter(Objects::nonNull)
        .map(ImageVolumeSource::getReference);
  }

  private static Stream<String> containerImages(PodSpec pod) {
    return Stream.concat(pod.getInitContainers().stream(), pod.getContainers().stream())
        .map(container -> container.getImage());
  }

  /** Returns the IDs of the images with these names in the pods that have not finished. */
  private List<String> imageIds(Function<PodSpec, Stream<String>> names) {
    return pods.get().stream()
        .filter(pod -> !Pods.isFinished(pod))
        .map(Pod::getSpec)
        .flatMap(names)
        .filter(name -> name != null && ImageNames.isValid(name))
        .distinct()
        .flatMap(
            name -> runtime.imageStatus(ImageSpec.newBuilder().setImage(name).build()).stream())
        .map(Image::getId)
        .toList();
  }

  private Set<String> idsInUse() {
    Set<String> inUse = new LinkedHashSet<>(imageIds(ImageGarbageCollector::volumeImages));
    for (Container container : runtime.listContainers(ContainerFilter.getDefaultInstance())) {
      inUse.add(container.getImageRef());
      inUse.add(container.getImage().getImage());
    }
    return inUse;
  }

  private Map<String, Instant> lastUseTimes(List<Image> images, Instant now) {
    Set<String> inUse = idsInUse();
    Map<String, Instant> uses = new LinkedHashMap<>();
    for (Image image : images) {
      String id = image.getId();
      uses.put(id, inUse.contains(id) ? now : lastUsed.getOrDefault(id, now));
    }
    return uses;
  }

  /** Returns how many bytes to free, or 0 if usage is below the high threshold. */
  static long bytesToFree(PidLogImageLimits limits, long capacity, long available) {
    long usedBytes = capacity - available;
    long high = limits.imagesHighPercent();
    return high == 100 || usedBytes * 100 < capacity * high
        ? 0
        : usedBytes - capacity / 100 * limits.imagesLowPercent();
  }

  /** Selects images unused since the given time, until they add up to the given size. */
  private List<Image> selectForRemoval(List<Image> images, long bytes, Instant unusedSince) {
    return selectForRemoval(
        images.stream().filter(image -> !image.getRepoTagsList().contains(pauseImage)).toList(),
        lastUsed,
        bytes,
        unusedSince);
  }

  static List<Image> selectForRemoval(
      List<Image> images, Map<String, Instant> lastUsed, long bytes, Instant unusedSince) {
    List<Image> selected = new ArrayList<>();
    long remaining = bytes;
    for (Image image :
        images.stream()
            .filter(one -> !one.getPinned() && isPulled(one))
            .filter(one -> lastUsed.getOrDefault(one.getId(), Instant.MAX).isBefore(unusedSince))
            .sorted(Comparator.comparing(one -> lastUsed.getOrDefault(one.getId(), Instant.MAX)))
            .toList()) {
      if (remaining <= 0) {
        break;
      }
      selected.add(image);
      remaining -= image.getSize();
    }
    return selected;
  }

  /** Returns whether every tag of the image was pulled from a registry. */
  private static boolean isPulled(Image image) {
    return image.getRepoDigestsCount() > 0
        && image.getRepoTagsList().stream()
            .noneMatch(tag -> ImagePullManager.isImported(tag, image));
  }
}
