package kontiki.orchestrator.dashboard.object;

import java.util.Comparator;
import java.util.List;
import kontiki.orchestrator.cli.volume.VolumeUsageList;
import kontiki.orchestrator.dashboard.cluster.ClusterAccess;
import kontiki.orchestrator.dashboard.cluster.Ref;
import kontiki.orchestrator.dashboard.cluster.Target;
import kontiki.orchestrator.dashboard.server.Parameters;

/** The route {@code volume-usage}: how much the PVCs on the nodes' disks hold. Thread-safe. */
public record VolumeUsageRoute(ClusterAccess cluster) {
  private static final int MAX_SHOWN = 200;

  public record VolumeUsage(List<VolumeRow> volumes, String warning) {}

  record VolumeRow(
      Ref ref, String node, long usedBytes, long requestedBytes, long freeBytes, String measured) {}

  public VolumeUsage read(Parameters parameters) {
    String namespace = Target.checkNamespace(parameters.text("namespace"));
    if (!cluster.isKontiki()) {
      return new VolumeUsage(List.of(), "");
    }
    VolumeUsageList usage = VolumeUsageList.read(cluster.api(), namespace);
    return new VolumeUsage(
        usage.volumes().stream()
            .filter(volume -> volume.usedBytes().isPresent())
            .map(this::row)
            .sorted(Comparator.comparingLong(VolumeRow::usedBytes).reversed())
            .limit(MAX_SHOWN)
            .toList(),
        usage.warning().orElse(""));
  }

  private VolumeRow row(VolumeUsageList.Volume volume) {
    Target pvc =
        new Target(
            cluster.resources().resource("persistentvolumeclaims"),
            volume.namespace(),
            volume.claim());
    return new VolumeRow(
        pvc.ref(),
        volume.node(),
        volume.usedBytes().orElse(0L),
        volume.requestedBytes(),
        volume.freeBytes().orElse(0L),
        volume.measured());
  }
}
