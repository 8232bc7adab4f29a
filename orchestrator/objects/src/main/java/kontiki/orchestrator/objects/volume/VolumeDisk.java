package kontiki.orchestrator.objects.volume;

import java.time.Duration;
import java.util.List;
import kontiki.base.Internal;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;

/**
 * The file system with a node's volumes, as its kubelet reports it at {@code /volumedisk}.
 *
 * @param id equal for the nodes of one host that share the file system
 * @param volumes the handles of the volumes whose directories exist
 * @param keepsDataFor how long the node keeps deleted and replaced data
 */
@Internal
public record VolumeDisk(
    long id, Free bytes, Free inodes, List<String> volumes, Duration keepsDataFor) {

  /**
   * The free bytes or inodes of a file system.
   *
   * @param reserved the part that must stay free to avoid disk pressure
   */
  public record Free(long available, long reserved) {
    /** The inodes of a file system that has no fixed number of them. */
    public static final Free UNLIMITED = new Free(Long.MAX_VALUE, 0);

    public boolean hasRoomFor(long amount) {
      return amount <= available - reserved;
    }

    private static Free of(JsonObject json) {
      return new Free(json.integer("available", 0), json.integer("reserved", 0));
    }

    private JsonObject toJson() {
      return JsonObject.of("available", available, "reserved", reserved);
    }
  }

  public VolumeDisk {
    volumes = List.copyOf(volumes);
  }

  public static VolumeDisk of(JsonObject json) {
    return new VolumeDisk(
        json.integer("id", 0),
        Free.of(json.objectOrEmpty("bytes")),
        Free.of(json.objectOrEmpty("inodes")),
        json.strings("volumes"),
        Duration.ofSeconds(json.integer("keepSeconds", 0)));
  }

  public JsonObject toJson() {
    return JsonObject.of("id", id, "bytes", bytes.toJson(), "inodes", inodes.toJson())
        .put("volumes", JsonArray.copyOf(volumes))
        .put("keepSeconds", keepsDataFor.toSeconds());
  }
}
