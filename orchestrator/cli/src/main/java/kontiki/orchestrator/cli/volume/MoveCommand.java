package kontiki.orchestrator.cli.volume;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import kontiki.base.time.Deadline;
import kontiki.orchestrator.cli.AbstractCtlCommand;
import kontiki.orchestrator.cli.GoDurationConverter;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.client.Resource;
import kontiki.orchestrator.objects.volume.Claims;
import kontiki.orchestrator.objects.volume.MovableVolumes;
import kontiki.orchestrator.objects.volume.NodeDisk;
import kontiki.orchestrator.objects.volume.VolumeMatch;
import kontiki.orchestrator.objects.volume.VolumeMove;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kontiki ctl move}: moves a volume of the default StorageClass to another node. */
@Command(
    name = "move",
    description = {
      "Move a PVC of the default StorageClass to another node.",
      "Its files are copied while its pods run, and the pods are evicted only for the last changes."
          + " Volumes that share a pod move together. The move goes on if you stop this command."
    },
    footer = {
      "",
      "Examples:",
      "  kontiki ctl move pvc/data-db-0 -n shop --to kn2",
      "  kontiki ctl move pvc/data-db-0 -n shop --dry-run",
      "  kontiki ctl move pvc/data-db-0 -n shop --cancel"
    })
public final class MoveCommand extends AbstractCtlCommand {
  @Parameters(
      arity = "1..2",
      paramLabel = "pvc/NAME",
      description = "The PVC, or pv/NAME for a volume that has none.")
  private List<String> arguments = List.of();

  @Option(
      names = "--to",
      paramLabel = "NODE",
      description = "The new node (default: the one that the scheduler rates highest).")
  private @Nullable String to;

  @Option(names = "--dry-run", description = "Only show what would move, and where.")
  private boolean dryRun;

  @Option(names = "--cancel", description = "Stop the volume's move, and leave it where it was.")
  private boolean cancel;

  @Option(
      names = "--timeout",
      converter = GoDurationConverter.class,
      paramLabel = "DURATION",
      description = "How long to follow the move (default: 0, without a limit).")
  private Duration timeout = Duration.ZERO;

  @Override
  public Integer call() throws IOException, InterruptedException {
    rejectAmbiguousFlags();
    if (cancel && (to != null || dryRun)) {
      throw usageError("--cancel takes neither --to nor --dry-run");
    } else if (timeout.isNegative()) {
      throw usageError("--timeout must not be negative");
    } else if (to != null && to.isBlank()) {
      throw usageError("--to needs the name of a node");
    }
    Deadline deadline = timeout.isZero() ? Deadline.NONE : Deadline.after(timeout);
    Optional<String> node = Optional.ofNullable(to).map(name -> name.replaceFirst("^nodes?/", ""));
    try (CtlApiConnection session = cluster.open()) {
      PersistentVolume volume = volume(session);
      if (cancel) {
        new MoveRunner(session, out()).cancel(volume, deadline);
      } else if (VolumeMove.of(volume).filter(move -> !move.phase().isDecided()).isEmpty()
          && node.filter(NodeDisk.node(volume)::equals).isPresent()) {
        out().println(MovableVolumes.describe(volume) + " is already on node " + node.get());
      } else if (dryRun) {
        out().println("would move " + new MovePlanner(session).plan(volume, node).describe());
      } else {
        new MoveRunner(session, out()).move(volume, node, deadline);
      }
      out().flush();
      return 0;
    }
  }

  private PersistentVolume volume(CtlApiConnection session) {
    List<String> words = List.of(String.join("/", arguments).split("/", -1));
    String type = words.size() == 1 ? "pvc" : words.getFirst().toLowerCase(Locale.ROOT);
    String name = words.getLast();
    boolean isClaim = type.matches("pvc|persistentvolumeclaims?");
    if (words.size() > 2
        || name.isEmpty()
        || (!isClaim && !type.matches("pv|persistentvolumes?"))) {
      throw usageError("specify one volume, as pvc/NAME or pv/NAME");
    }
    Resource<PersistentVolume> volumes = session.client().resource(PersistentVolume.class);
    if (!isClaim) {
      return volumes.get(name);
    }
    PersistentVolumeClaim claim =
        session
            .client()
            .resource(PersistentVolumeClaim.class)
            .inNamespace(session.namespace())
            .get(name);
    return Optional.of(claim)
        .filter(Claims::isBound)
        .flatMap(bound -> volumes.find(Claims.volumeName(bound)))
        .filter(volume -> VolumeMatch.isFor(volume, claim))
        .orElseThrow(() ->
            new IllegalStateException(
                "the PVC %s has no volume yet. It gets one on the node of its first pod"
                    .formatted(name)));
  }
}
