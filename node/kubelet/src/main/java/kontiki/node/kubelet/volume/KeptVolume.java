package kontiki.node.kubelet.volume;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import kontiki.base.files.DurableFiles;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.Timestamps;
import kontiki.orchestrator.objects.volume.VolumeOwner;

/** Data that a node keeps although no PV has it any longer. Immutable. */
sealed interface KeptVolume permits KeptVolume.Deleted, ReplacedVolume {
  /** Returns the name by which users select it. */
  String handle();

  /** Returns the handle from which the ID of the data's quota project was derived. */
  String projectHandle();

  /** Returns its PVC, whose fields are empty if it is unknown. */
  VolumeOwner owner();

  /** Returns when it was deleted or replaced. */
  Instant time();

  Path data();

  default boolean belongsTo(String namespaceUid) {
    return !namespaceUid.isEmpty() && owner().namespaceUid().equals(namespaceUid);
  }

  /** Returns whether it is the old copy of a volume that is now on another node. */
  default boolean hasMoved() {
    return false;
  }

  /** Returns whether neither age nor disk pressure may delete it. */
  default boolean needsPurge() throws IOException {
    return false;
  }

  /** Returns it as the kubelet lists it. */
  default JsonObject describe(Duration maxAge) throws IOException {
    return owner()
        .toJson()
        .put("volume", handle())
        .put("deleted", Timestamps.format(time()))
        .put("expires", Timestamps.format(time().plus(maxAge)));
  }

  /** Returns whether a pod still uses the data. The source of a bind mount follows a rename. */
  default boolean isMounted() throws IOException {
    int names = data().getNameCount();
    // The directory above the data of a replaced volume may be a mount point.
    Path end = data().subpath(names - (this instanceof Deleted ? 2 : 1), names);
    return Files.readString(Path.of("/proc/self/mountinfo"), StandardCharsets.ISO_8859_1)
        .contains("/" + end);
  }

  /**
   * The volume of a deleted PVC or the old copy of a moved one, in a directory that has a record
   * and the data.
   */
  record Deleted(
      Path directory,
      String handle,
      String projectHandle,
      VolumeOwner owner,
      Instant time,
      boolean hasMoved)
      implements KeptVolume {
    static final String RECORD = "record.json";
    static final String DATA = "data";

    static Deleted read(Path directory) throws IOException {
      JsonObject json = Json.parseObject(Files.readAllBytes(directory.resolve(RECORD)));
      return new Deleted(
          directory,
          json.stringOrEmpty("volume"),
          json.stringOrEmpty("projectHandle"),
          VolumeOwner.of(json),
          Instant.ofEpochMilli(json.integer("deletedMillis", 0)),
          json.bool("moved"));
    }

    void write() throws IOException {
      JsonObject json =
          owner
              .toJson()
              .put("volume", handle)
              .put("projectHandle", projectHandle)
              .put("deletedMillis", time.toEpochMilli())
              .put("moved", hasMoved);
      DurableFiles.write(directory.resolve(RECORD), Json.write(json));
    }

    @Override
    public JsonObject describe(Duration maxAge) throws IOException {
      return KeptVolume.super.describe(maxAge).putUnlessNull("moved", hasMoved ? true : null);
    }

    @Override
    public Path data() {
      return directory.resolve(DATA);
    }
  }
}
