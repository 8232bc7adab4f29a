package kontiki.orchestrator.objects.volume;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.base.Internal;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;

/**
 * The move of node-local volumes to another node. It is stored in an annotation of each of their
 * PVs, and the PV's copy alone decides what the two nodes do with that volume. Immutable.
 *
 * @param id differs between all moves, and is safe in a file name
 * @param volumes the PVs that move together. The phase changes on the first of them, the leader,
 *     and is then copied to the others.
 * @param status what the move is doing or waiting for, or why it is being cancelled
 */
@Internal
public record VolumeMove(
    String id, String from, String to, List<String> volumes, Phase phase, String status) {
  public static final String ANNOTATION = NodeDisk.DRIVER + "/move";

  /** The annotation on a leader that says why its last move has failed. */
  public static final String ERROR = NodeDisk.DRIVER + "/move-error";

  /** The annotation on a PV that has been on another node before, with that node's name. */
  public static final String MOVED_FROM = NodeDisk.DRIVER + "/moved-from";

  private static final Pattern ID = Pattern.compile("[0-9a-f]{16}");

  /** The phases of a move. A move never returns to an earlier one. */
  public enum Phase {
    /** The pods run, and the new node copies their files. */
    COPYING,
    /** The pods are evicted, the old node closes the volume, and the new one copies the rest. */
    STOPPING,
    /** The PV names the new node, which makes its complete copy the volume. */
    SWITCHING,
    /** The pods can start on the new node. The old one keeps its copy like a deleted volume. */
    MOVED,
    /** The move has failed after it stopped the pods. The old node opens the volume again. */
    REVERTING,
    /** The pods can run on the old node. The new one deletes its copy. */
    CANCELLED;

    /** Returns whether the scheduler must not place a pod that uses the volume. */
    public boolean holdsPods() {
      return this == STOPPING || this == SWITCHING || this == REVERTING;
    }

    /** Returns whether only a copy that is not the volume remains to be put away. */
    public boolean isDecided() {
      return this == MOVED || this == CANCELLED;
    }
  }

  public VolumeMove {
    volumes = List.copyOf(volumes);
  }

  /** Returns a new move. */
  public static VolumeMove start(
      String from, String to, List<String> volumes, RandomGenerator random) {
    String id = HexFormat.of().toHexDigits(random.nextLong());
    return new VolumeMove(id, from, to, volumes, Phase.COPYING, "");
  }

  /** Returns the move of a PV. An annotation that is not valid counts as none. */
  public static Optional<VolumeMove> of(PersistentVolume volume) {
    String text = Claims.annotation(volume.getMetadata(), ANNOTATION);
    if (text.isEmpty() || NodeDisk.handle(volume).isEmpty()) {
      return Optional.empty();
    }
    JsonObject json;
    try {
      json = Json.parseObject(text);
    } catch (TreeSyntaxException invalid) {
      return Optional.empty();
    }
    return Stream.of(Phase.values())
        .filter(phase -> phase.name().equals(json.string("phase")))
        .findFirst()
        .map(phase ->
            new VolumeMove(
                json.stringOrEmpty("id"),
                json.stringOrEmpty("from"),
                json.stringOrEmpty("to"),
                json.strings("volumes"),
                phase,
                json.stringOrEmpty("status")))
        .filter(move -> ID.matcher(move.id).matches() && !move.from.equals(move.to))
        .filter(move -> move.volumes.contains(volume.getMetadata().getName()));
  }

  /** Returns whether a move keeps new pods from using a PV at the moment. */
  public static boolean holdsPods(PersistentVolume volume) {
    return of(volume).filter(move -> move.phase.holdsPods()).isPresent();
  }

  /**
   * Returns the move that keeps a PV from moving again. A cancelled one does not, because the node
   * that still has to delete its copy may never return.
   */
  public static Optional<VolumeMove> unfinished(PersistentVolume volume) {
    return of(volume).filter(move -> move.phase != Phase.CANCELLED);
  }

  public String leader() {
    return volumes.getFirst();
  }

  /** Returns the node that has the volume in this phase. */
  public String node() {
    return phase == Phase.SWITCHING || phase == Phase.MOVED ? to : from;
  }

  public VolumeMove with(Phase next, String newStatus) {
    return new VolumeMove(id, from, to, volumes, next, newStatus);
  }

  /** Returns this move cancelled, or empty if it is too late for that. */
  public Optional<VolumeMove> cancelled(String reason) {
    return switch (phase) {
      case COPYING -> Optional.of(with(Phase.CANCELLED, reason));
      case STOPPING -> Optional.of(with(Phase.REVERTING, reason));
      case SWITCHING, MOVED, REVERTING, CANCELLED -> Optional.empty();
    };
  }

  /** Returns a copy of a PV with this move, and without the error of an earlier one. */
  public PersistentVolume writeTo(PersistentVolume volume) {
    JsonObject json =
        JsonObject.of("id", id, "from", from, "to", to, "phase", phase.name(), "status", status)
            .put("volumes", JsonArray.copyOf(volumes));
    return new PersistentVolumeBuilder(volume)
        .editMetadata()
        .addToAnnotations(ANNOTATION, Json.writeText(json))
        .removeFromAnnotations(ERROR)
        .endMetadata()
        .build();
  }
}
