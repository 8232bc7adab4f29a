package kontiki.node.setup.cli.container;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.base.cli.BackupRecord;
import kontiki.base.cli.DataLoss;
import kontiki.base.cli.DataLoss.LastBackup;
import kontiki.base.process.CommandRunner;

/**
 * The size of a cluster's volume, and its last backup. A temporary container reads both, because
 * the cluster may be stopped, and its volume may be in a virtual machine. Immutable.
 */
record ClusterVolumeSummary(OptionalLong bytes, LastBackup lastBackup) {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** Prints the size in KiB, or an empty line if that takes too long, and then the record. */
  private static final String SCRIPT =
      "echo \"$(timeout %d du -skx \"$1\" | cut -f 1)\"; [ ! -e \"$2\" ] || head -c 64 \"$2\""
          .formatted(DataLoss.MEASURING_TIMEOUT.toSeconds());

  private static final Pattern OUTPUT = Pattern.compile("(\\d{0,15})\n(.*)", Pattern.DOTALL);

  /** A volume that cannot be read has an unknown size, and can still be deleted. */
  static ClusterVolumeSummary read(ClusterContainer cluster) {
    try {
      CommandRunner.Result result = cluster.program.tryRun(arguments(cluster), TIMEOUT);
      Matcher output = OUTPUT.matcher(result.output());
      if (!result.isSuccess() || !output.matches()) {
        return unreadable(result.errors().strip().lines().findFirst().orElse("no output"));
      }
      String kibibytes = output.group(1);
      return new ClusterVolumeSummary(
          kibibytes.isEmpty()
              ? OptionalLong.empty()
              : OptionalLong.of(Long.parseLong(kibibytes) * 1024),
          BackupRecord.lastBackup(BackupRecord.parse(output.group(2))));
    } catch (IOException failure) {
      return unreadable(String.valueOf(failure.getMessage()));
    }
  }

  private static ClusterVolumeSummary unreadable(String reason) {
    return new ClusterVolumeSummary(
        OptionalLong.empty(),
        new LastBackup.Absent("unknown, because the volume cannot be read (" + reason + ")"));
  }

  private static List<String> arguments(ClusterContainer cluster) {
    String data = ClusterContainerStarter.DATA;
    return List.of(
        "run",
        "--rm",
        "--pull=never",
        "--network=none",
        "--userns=host",
        "--security-opt=label=disable",
        "--volume=" + cluster.name + ":" + data + ":ro",
        "--entrypoint=sh",
        new ContainerSettings().image(cluster),
        "-c",
        SCRIPT,
        "sh",
        data,
        data + "/" + BackupRecord.FILE);
  }
}
