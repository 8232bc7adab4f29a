package kontiki.orchestrator.cli.volume;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.value.Quantity;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.ApiRequest;
import kontiki.orchestrator.objects.volume.DiskPart;

/** What the API server says about the volumes on the nodes' disks. */
public record VolumeUsageList(JsonObject json) {
  private static final String PATH = "/volumeusage/v1";

  /** A bound PVC of the default class, or of one like it. */
  public record Volume(JsonObject json) {
    public String namespace() {
      return json.stringOrEmpty("namespace");
    }

    public String claim() {
      return json.stringOrEmpty("name");
    }

    public String handle() {
      return json.stringOrEmpty("volume");
    }

    public String node() {
      return json.stringOrEmpty("node");
    }

    public long requestedBytes() {
      return Quantity.parse(json.string("size", "0")).units();
    }

    /** Empty if the node is down, or has not measured the volume yet. */
    public Optional<Long> usedBytes() {
      return Optional.ofNullable(json.integer("usedBytes"));
    }

    /** Returns when the usage was measured, or an empty string. */
    public String measured() {
      return json.stringOrEmpty("measured");
    }

    /** Returns what is left of the request, as far as the disk has that much. */
    public Optional<Long> freeBytes() {
      return usedBytes()
          .map(used -> Math.max(0, Math.min(requestedBytes() - used, disk().availableBytes())));
    }

    /** Returns whether a project quota enforces the size. */
    public boolean isLimited() {
      return json.bool("limited");
    }

    public Disk disk() {
      return new Disk(json.objectOrEmpty("disk"));
    }
  }

  /** A file system of a node. Only those of {@link #disksOf} know what uses them. */
  public record Disk(JsonObject json) {
    /** Equal for the nodes of one host that share the file system. */
    public String id() {
      return json.stringOrEmpty("id");
    }

    public long usedBytes() {
      return json.integer("usedBytes", 0);
    }

    public String mountPoint() {
      return json.stringOrEmpty("mountPoint");
    }

    public long capacityBytes() {
      return json.integer("capacityBytes", 0);
    }

    public long availableBytes() {
      return json.integer("availableBytes", 0);
    }

    /** Returns 100 if the size is unknown. */
    public double freePercent() {
      return percent(availableBytes(), capacityBytes());
    }

    /** Returns 100 if the file system has no fixed number of inodes. */
    public double freeInodesPercent() {
      return percent(json.integer("inodesFree", 0), json.integer("inodes", 0));
    }

    private static double percent(long part, long whole) {
      return whole <= 0 ? 100 : 100.0 * part / whole;
    }

    public boolean has(DiskPart part) {
      return json.objectOrEmpty("used").has(part.key());
    }

    public long bytesOf(DiskPart part) {
      return json.objectOrEmpty("used").integer(part.key(), 0);
    }

    /** Returns what is in use, and belongs to none of the parts. */
    public long otherBytes() {
      long known = Stream.of(DiskPart.values()).mapToLong(this::bytesOf).sum();
      return Math.max(0, usedBytes() - known);
    }
  }

  /**
   * Returns the volumes of a namespace, or none if the server lacks the feature or the user may not
   * list PVCs.
   *
   * @param namespace empty for all
   */
  public static VolumeUsageList read(CtlApiConnection session, String namespace) {
    try {
      return new VolumeUsageList(
          session.get(
              PATH + (namespace.isEmpty() ? "" : "/namespaces/" + ApiRequest.escape(namespace))));
    } catch (ApiException e) {
      if (!e.isNotFound() && !e.isForbidden()) {
        throw e;
      }
      return new VolumeUsageList(new JsonObject());
    }
  }

  /** Returns all volumes and the disks of all nodes. It needs the right to list all PVCs. */
  public static VolumeUsageList readWithDisks(CtlApiConnection session) {
    return new VolumeUsageList(session.get(PATH + "?disks=true"));
  }

  public List<Volume> volumes() {
    return json.objects("items").stream().map(Volume::new).toList();
  }

  /** Returns the volumes of a node that have been measured, the largest first. */
  public List<Volume> largestOn(String node) {
    return volumes().stream()
        .filter(volume -> volume.node().equals(node) && volume.usedBytes().isPresent())
        .sorted(Comparator.comparingLong(volume -> -volume.usedBytes().orElse(0L)))
        .toList();
  }

  /** Returns the nodes that have reported their disks. */
  public List<String> nodes() {
    return json.objects("nodes").stream().map(node -> node.stringOrEmpty("name")).toList();
  }

  public List<Disk> disksOf(String node) {
    return json.objects("nodes").stream()
        .filter(each -> node.equals(each.string("name")))
        .flatMap(each -> each.objects("filesystems").stream())
        .map(Disk::new)
        .toList();
  }

  public List<String> failedNodes() {
    return json.strings("failedNodes");
  }

  /** Says which nodes are missing. */
  public Optional<String> warning() {
    return Optional.of(String.join(", ", failedNodes()))
        .filter(names -> !names.isEmpty())
        .map(names -> "these nodes are down or too old to report their usage: " + names);
  }
}
