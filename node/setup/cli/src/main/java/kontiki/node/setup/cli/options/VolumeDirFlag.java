package kontiki.node.setup.cli.options;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import kontiki.base.cli.Step;
import kontiki.node.setup.cli.ClusterStarter;
import kontiki.node.setup.host.system.VolumeDirectory;
import kontiki.node.setup.spec.ClusterSpec;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** A picocli mixin with the flag that puts a host's volumes on a data disk. */
public final class VolumeDirFlag {
  @Option(
      names = "--volume-dir",
      paramLabel = "DIR",
      description =
          "Keep the volumes of the default StorageClass below this directory, such as the mount"
              + " point of a data disk. A stopped cluster copies its volumes there.")
  private @Nullable Path directory;

  /** Returns the steps that follow the writing of the spec. Throws if the flag cannot apply. */
  public List<Step> steps(ClusterSpec cluster, Consumer<String> progress) throws IOException {
    if (directory == null) {
      return List.of();
    }
    if (!Files.isDirectory(directory)) {
      throw new IOException(
          "--volume-dir: " + directory + " is not a directory: mount or create it");
    }
    Path real = directory.toRealPath();
    Path data = cluster.dataDirectory();
    if (real.startsWith(Files.exists(data) ? data.toRealPath() : data)) {
      throw new IOException("--volume-dir: choose a directory outside the data directory " + data);
    }
    VolumeDirectory volumes = new VolumeDirectory(cluster.layout());
    if (ClusterStarter.isRunning(cluster)) {
      if (volumes.isSetTo(real)) {
        return List.of();
      }
      throw new IOException(
          "--volume-dir cannot copy the volumes of running pods: run 'sudo %s' first"
              .formatted(cluster.slot().command("down --keep-data")));
    }
    return List.of(
        new Step(
            "set-volume-dir",
            "Keep the volumes below %s, and delete them where they were.".formatted(real),
            () -> volumes.set(real, cluster, progress)));
  }
}
