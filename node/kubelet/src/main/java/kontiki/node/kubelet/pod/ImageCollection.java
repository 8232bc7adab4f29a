package kontiki.node.kubelet.pod;

import io.fabric8.kubernetes.api.model.ImageVolumeSource;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import kontiki.node.cri.CriException;
import kontiki.node.cri.CriRuntime;
import kontiki.node.cri.pb.Container;
import kontiki.node.cri.pb.ContainerFilter;
import kontiki.node.cri.pb.FilesystemUsage;
import kontiki.node.cri.pb.Image;
import kontiki.node.cri.pb.ImageSpec;
import kontiki.node.kubelet.Rounds;
import kontiki.node.kubelet.plan.PodPhase;
import kontiki.node.kubelet.settings.NodeLimits;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Garbage collects images (docs: "Container image lifecycle"). When disk usage exceeds the
 * threshold in {@link NodeLimits}, images that no container or volume uses are removed, least
 * recently used first. Imported images are kept, because they cannot be pulled again. Runs every
 * {@link #PERIOD} on one virtual thread.
 */
public final class ImageCollection implements AutoCloseable {

  static final Duration PERIOD = Duration.ofMinutes(5);

  private static final Logger LOG = LoggerFactory.getLogger(ImageCollection.class);

  private final CriRuntime runtime;
  private final String pauseImage;
  private final NodeLimits limits;
  private final Supplier<List<Pod>> pods;
  private final InstantSource clock;
  private final Rounds rounds = new Rounds("image-collection", this::round);

  /** When each image was last used, or else first seen, by image ID. */
  private Map<String, Instant> used = Map.of();

  public ImageCollection(CriRuntime runtime, String pauseImage, InstantSource clock) {
    this(runtime, pauseImage, NodeLimits.DEFAULT, List::of, clock);
  }

  /**
   * Creates the collector.
   *
   * @param pods supplies the node's pods; the runtime does not know which images are used as
   *     volumes
   */
  public ImageCollection(
      CriRuntime runtime,
      String pauseImage,
      NodeLimits limits,
      Supplier<List<Pod>> pods,
      InstantSource clock) {
    this.limits = limits;
    this.pods = pods;
    this.runtime = runtime;
    this.pauseImage = pauseImage;
    this.clock = clock;
  }

  public void start() {
    rounds.start();
  }

  @Override
  public void close() {
    rounds.close();
  }

  private Duration round() {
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
    used = lastUses(images, now);
    remove(surplus(images, Long.MAX_VALUE, now.minus(limits.imageLeastAge())));
  }

  private synchronized void collect() throws IOException {
    List<Image> images = runtime.listImages();
    Instant now = clock.instant();
    used = lastUses(images, now);
    for (FilesystemUsage disk : runtime.imageFilesystems()) {
      Path place = Path.of(disk.getFsId().getMountpoint());
      if (Files.exists(place)) {
        FileStore store = Files.getFileStore(place);
        long excess = excess(limits, store.getTotalSpace(), store.getUsableSpace());
        remove(surplus(images, excess, now.minus(limits.imageLeastAge())));
      }
    }
  }

  private void remove(List<Image> images) {
    for (Image image : images) {
      LOG.info("image={} bytes={} event=removed", image.getRepoTagsList(), image.getSize());
      runtime.removeImage(ImageSpec.newBuilder().setImage(image.getId()).build());
    }
  }

  /** Returns the IDs of the images that pods use as volumes. */
  private List<String> volumes() {
    return pods.get().stream()
        .filter(pod -> !PodPhase.isOver(pod))
        .flatMap(pod -> pod.getSpec().getVolumes().stream())
        .map(Volume::getImage)
        .filter(Objects::nonNull)
        .map(ImageVolumeSource::getReference)
        .filter(name -> name != null && ImageNames.wellFormed(name))
        .distinct()
        .flatMap(
            name -> runtime.imageStatus(ImageSpec.newBuilder().setImage(name).build()).stream())
        .map(Image::getId)
        .toList();
  }

  private Map<String, Instant> lastUses(List<Image> images, Instant now) {
    Set<String> inUse = new LinkedHashSet<>(volumes());
    for (Container container : runtime.listContainers(ContainerFilter.getDefaultInstance())) {
      inUse.add(container.getImageRef());
      inUse.add(container.getImage().getImage());
    }
    Map<String, Instant> uses = new LinkedHashMap<>();
    for (Image image : images) {
      String id = image.getId();
      uses.put(id, inUse.contains(id) ? now : used.getOrDefault(id, now));
    }
    return uses;
  }

  /** Returns how many bytes to free, or 0 if usage is below the high threshold. */
  static long excess(NodeLimits limits, long capacity, long available) {
    long taken = capacity - available;
    long high = limits.imagesHighPercent();
    return high == 100 || taken * 100 < capacity * high
        ? 0
        : taken - capacity / 100 * limits.imagesLowPercent();
  }

  /** Selects images unused since the given time, until they add up to the given size. */
  private List<Image> surplus(List<Image> images, long bytes, Instant since) {
    return surplus(
        images.stream().filter(image -> !image.getRepoTagsList().contains(pauseImage)).toList(),
        used,
        bytes,
        since);
  }

  static List<Image> surplus(
      List<Image> images, Map<String, Instant> used, long bytes, Instant since) {
    List<Image> surplus = new ArrayList<>();
    long left = bytes;
    for (Image image :
        images.stream()
            .filter(one -> !one.getPinned() && pulled(one))
            .filter(one -> used.getOrDefault(one.getId(), Instant.MAX).isBefore(since))
            .sorted(Comparator.comparing(one -> used.getOrDefault(one.getId(), Instant.MAX)))
            .toList()) {
      if (left <= 0) {
        break;
      }
      surplus.add(image);
      left -= image.getSize();
    }
    return surplus;
  }

  /** Returns whether every tag of the image was pulled from a registry. */
  private static boolean pulled(Image image) {
    return image.getRepoDigestsCount() > 0
        && image.getRepoTagsList().stream().noneMatch(tag -> ImagePulls.imported(tag, image));
  }
}
