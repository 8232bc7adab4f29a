package kontiki.orchestrator.cli.volume;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import kontiki.base.cli.TextColumns;
import kontiki.base.text.Units;
import kontiki.orchestrator.cli.AbstractCtlCommand;
import kontiki.orchestrator.cli.client.CtlApiConnection;
import kontiki.orchestrator.objects.volume.DiskPart;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code kontiki ctl disks}: divides each node's disks by what uses them. */
@Command(
    name = "disks",
    description = {
      "Show what fills the nodes' disks: volumes, kept data, images, logs, the datastore and the"
          + " rest.",
      "For one node, also list its volumes, the largest first."
    },
    footer = {"", "Examples:", "  kontiki ctl disks", "  kontiki ctl disks kn1"})
public final class DisksCommand extends AbstractCtlCommand {
  @Parameters(arity = "0..1", paramLabel = "NODE", description = "The node (default: all).")
  private String node = "";

  @Override
  public Integer call() throws IOException {
    VolumeUsageList usage;
    try (CtlApiConnection session = cluster.open()) {
      usage = VolumeUsageList.readWithDisks(session);
    }
    if (!node.isEmpty() && !usage.nodes().contains(node)) {
      throw new IllegalArgumentException(
          usage.failedNodes().contains(node)
              ? "node " + node + " is down, or too old to report its usage"
              : "there is no node " + node + ": 'kontiki ctl get nodes' lists them");
    }
    print(disks(usage, node.isEmpty() ? usage.nodes() : List.of(node)));
    if (!node.isEmpty() && !usage.largestOn(node).isEmpty()) {
      out().println();
      print(volumes(usage.largestOn(node)));
    }
    Optional<String> warning = usage.warning().filter(_ -> node.isEmpty());
    warning.ifPresent(text -> err().println("error: " + text));
    return warning.isPresent() ? 1 : 0;
  }

  private void print(List<List<String>> rows) {
    TextColumns.align(rows).forEach(out()::println);
    out().flush();
  }

  static List<List<String>> disks(VolumeUsageList usage, List<String> nodes) {
    List<String> header = new ArrayList<>(List.of("NODE", "DISK", "SIZE"));
    Stream.of(DiskPart.values()).map(DiskPart::name).forEach(header::add);
    header.addAll(List.of("OTHER", "FREE"));
    List<List<String>> rows = new ArrayList<>(List.of(header));
    for (String name : nodes) {
      for (VolumeUsageList.Disk disk : usage.disksOf(name)) {
        List<String> row =
            new ArrayList<>(
                List.of(name, disk.mountPoint(), Units.formatSize(disk.capacityBytes())));
        for (DiskPart part : DiskPart.values()) {
          row.add(disk.has(part) ? Units.formatSize(disk.bytesOf(part)) : "-");
        }
        row.add(Units.formatSize(disk.otherBytes()));
        row.add(
            "%s (%d%%)"
                .formatted(Units.formatSize(disk.availableBytes()), (int) disk.freePercent()));
        rows.add(row);
      }
    }
    return rows;
  }

  private static List<List<String>> volumes(List<VolumeUsageList.Volume> volumes) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("NAMESPACE", "CLAIM", "USED", "REQUESTED", "ENFORCED", "MEASURED"));
    for (VolumeUsageList.Volume each : volumes) {
      rows.add(
          List.of(
              each.namespace(),
              each.claim(),
              Units.formatSize(each.usedBytes().orElse(0L)),
              Units.formatSize(each.requestedBytes()),
              each.isLimited() ? "yes" : "no",
              each.measured()));
    }
    return rows;
  }
}
