package kontiki.node.kubelet.volume;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.base.files.DurableFiles;
import kontiki.node.kubelet.files.DirectoryListing;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import kontiki.orchestrator.objects.volume.NodeDisk;
import kontiki.orchestrator.objects.volume.VolumeOwner;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The earlier data of a volume that a restore or an undo has replaced, in the directory {@code
 * .replaced-HANDLE-MILLIS} beside the volume. The process that replaces the data first writes a
 * record, and then renames the volume's directory. The kubelet finds both by their names.
 *
 * <p>Data without a record never expires. Release 1.1.0 wrote none, and promised to keep the data.
 *
 * @param volume the directory of the volume that had the data
 */
public record ReplacedVolume(Path volume, Instant time, VolumeOwner owner, Cause cause)
    implements KeptVolume {
  private static final String PREFIX = ".replaced-";
  private static final String RECORD_PREFIX = ".record";
  private static final String DISCARDED_PREFIX = ".gone-replaced-";
  private static final Pattern NAME = Pattern.compile(Pattern.quote(PREFIX) + "(.+)-(\\d{1,18})");
  private static final Logger LOG = LoggerFactory.getLogger(ReplacedVolume.class);

  /**
   * What has replaced the data.
   *
   * @param expires false if only a purge may delete the data
   */
  public record Cause(boolean isUndo, boolean expires) {
    public static final Cause RESTORE = new Cause(false, true);
  }

  /** Returns the replaced data in a directory of volumes, oldest first. */
  static List<ReplacedVolume> list(Path disks) throws IOException {
    List<ReplacedVolume> found = new ArrayList<>();
    for (Path each : DirectoryListing.of(disks, PREFIX + "*")) {
      Matcher name = NAME.matcher(String.valueOf(each.getFileName()));
      if (name.matches()
          && NodeDisk.isHandle(name.group(1))
          && Files.isDirectory(each, LinkOption.NOFOLLOW_LINKS)) {
        JsonObject json = readRecord(recordOf(each));
        found.add(
            new ReplacedVolume(
                disks.resolve(name.group(1)),
                Instant.ofEpochMilli(Long.parseLong(name.group(2))),
                VolumeOwner.of(json),
                new Cause(json.bool("undo"), json.bool("expires"))));
      }
    }
    found.sort(Comparator.comparing(ReplacedVolume::time));
    return found;
  }

  private static JsonObject readRecord(Path file) throws IOException {
    try {
      return Files.exists(file) ? Json.parseObject(Files.readAllBytes(file)) : new JsonObject();
    } catch (TreeSyntaxException damaged) {
      LOG.debug("path={} event=replaced-volume-damaged error={}", file, damaged.toString());
      return new JsonObject();
    }
  }

  /** Completes what a crash has interrupted: reverts a partial undo, and deletes unused records. */
  static void recover(Path disks) throws IOException {
    List<Path> seen = new ArrayList<>();
    for (ReplacedVolume each : list(disks).reversed()) {
      if (!seen.contains(each.volume) && each.cause.isUndo() && each.isVolumeMissing()) {
        each.moveBack();
      }
      seen.add(each.volume);
    }
    for (Path file : DirectoryListing.of(disks, RECORD_PREFIX + PREFIX + "*")) {
      String data = String.valueOf(file.getFileName()).substring(RECORD_PREFIX.length());
      if (Files.notExists(disks.resolve(data))) {
        Files.deleteIfExists(file);
      }
    }
  }

  private static Path recordOf(Path data) {
    return data.resolveSibling(RECORD_PREFIX + data.getFileName());
  }

  /** Returns the handle of the volume that had the data. */
  String replaces() {
    return String.valueOf(volume.getFileName());
  }

  @Override
  public String handle() {
    String name = String.valueOf(data().getFileName());
    return "pvc-" + UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public String projectHandle() {
    return replaces();
  }

  @Override
  public Path data() {
    return volume.resolveSibling(PREFIX + replaces() + "-" + time.toEpochMilli());
  }

  /** After an interrupted restore, it can be all that the volume has, or pods can still use it. */
  @Override
  public boolean needsPurge() throws IOException {
    return !cause.expires() || isVolumeMissing() || isMounted();
  }

  @Override
  public JsonObject describe(Duration maxAge) throws IOException {
    JsonObject item =
        KeptVolume.super
            .describe(maxAge)
            .put("replaces", replaces())
            .put("byUndo", cause.isUndo())
            .put("inUse", isMounted());
    return cause.expires() ? item : item.put("expires", "");
  }

  /** Gives the data a name that marks it for deletion. This works on a full disk. */
  void discard() throws IOException {
    Path discarded = volume.resolveSibling(DISCARDED_PREFIX + handle());
    Files.move(data(), discarded, StandardCopyOption.ATOMIC_MOVE);
    DurableFiles.sync(volume.resolveSibling(""));
    Files.deleteIfExists(recordFile());
  }

  static List<Path> listDiscarded(Path disks) throws IOException {
    return DirectoryListing.of(disks, DISCARDED_PREFIX + "*");
  }

  public Path recordFile() {
    return recordOf(data());
  }

  public byte[] recordContent() {
    return Json.write(owner.toJson().put("undo", cause.isUndo()).put("expires", cause.expires()));
  }

  /** Returns whether a replacement was interrupted after it had moved the volume's data away. */
  private boolean isVolumeMissing() {
    return Files.notExists(volume) && Files.exists(NodeDiskDriver.missingMarker(volume));
  }

  /**
   * Makes this the volume's data again, and keeps the volume's current data as {@code current}. In
   * between, a marker prevents pods from starting with an empty directory.
   */
  void swapWith(ReplacedVolume current) throws IOException {
    if (Files.notExists(volume)) {
      moveBack();
      return;
    }
    DurableFiles.write(current.recordFile(), current.recordContent());
    DurableFiles.write(NodeDiskDriver.missingMarker(volume), new byte[0]);
    ProjectQuotas.clearLimit(volume, replaces());
    Files.move(volume, current.data(), StandardCopyOption.ATOMIC_MOVE);
    try {
      moveBack();
    } catch (IOException failure) {
      if (Files.notExists(volume)) {
        current.moveBack();
      }
      throw failure;
    }
  }

  private void moveBack() throws IOException {
    Files.move(data(), volume, StandardCopyOption.ATOMIC_MOVE);
    DurableFiles.sync(volume.resolveSibling(""));
    Files.deleteIfExists(NodeDiskDriver.missingMarker(volume));
    Files.deleteIfExists(recordFile());
  }
}
