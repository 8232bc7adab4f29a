package kontiki.node.setup.host.systemd;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import kontiki.base.files.DurableFiles;
import kontiki.base.process.CommandRunner;
import kontiki.node.setup.host.system.DirectoryTrees;
import kontiki.node.setup.spec.ClusterDataDirLayout;

/**
 * The packaged systemd unit, which restarts the node's components at boot. A drop-in binds the unit
 * to the data directory, so it does not start unless a cluster exists there.
 *
 * @param root the root of the host's file system
 */
public record SystemdUnit(Path root) {
  public static final SystemdUnit LOCAL = new SystemdUnit(Path.of("/"));

  private static final String UNIT = "kontiki.service";

  /** Returns whether the host runs systemd and the package is installed. */
  public boolean isAvailable() {
    return Files.isDirectory(root.resolve("run/systemd/system"))
        && Files.exists(root.resolve("usr/lib/systemd/system").resolve(UNIT));
  }

  private Path dropInDirectory() {
    return root.resolve("etc/systemd/system").resolve(UNIT + ".d");
  }

  private Path dropIn() {
    return dropInDirectory().resolve("machine.conf");
  }

  /** Exists until the unit has been enabled, so that a crash is not taken for the user's choice. */
  private Path marker() {
    return dropInDirectory().resolve("enabling");
  }

  /** Returns whether {@code init} or {@code join} configured the unit for this data directory. */
  public boolean isBoundTo(ClusterDataDirLayout layout) throws IOException {
    return Files.exists(dropIn())
        && Files.readAllLines(dropIn()).contains("ConditionPathExists=" + layout.spec());
  }

  /**
   * Returns whether the user has enabled the unit without a drop-in, and this is the default data
   * directory that it starts.
   */
  public boolean isEnabledFor(ClusterDataDirLayout layout) {
    return layout.root().equals(ClusterDataDirLayout.DEFAULT_ROOT)
        && !Files.exists(dropIn())
        && Files.isSymbolicLink(
            root.resolve("etc/systemd/system/multi-user.target.wants").resolve(UNIT));
  }

  /**
   * Enables the unit the first time only, so it stays disabled if the user disables it later.
   * Returns whether this call enabled it.
   */
  public boolean enable(ClusterDataDirLayout layout) throws IOException {
    String text =
"""
# Of 'kontiki init' or 'kontiki join'; 'kontiki reset' takes it away.
[Unit]
RequiresMountsFor=%1$s
ConditionPathExists=%2$s

[Service]
ExecStart=
ExecStart=/usr/bin/kontiki up --yes --data-dir %1$s
"""
            .formatted(layout.root(), layout.spec());
    if (Files.exists(dropIn())
        && Files.readString(dropIn()).equals(text)
        && !Files.exists(marker())) {
      return false;
    }
    Files.createDirectories(dropInDirectory());
    DurableFiles.write(marker(), new byte[0]);
    DurableFiles.write(dropIn(), text.getBytes(StandardCharsets.UTF_8));
    try {
      systemctl("enable");
    } catch (IOException e) {
      removeDropIn();
      throw e;
    }
    Files.delete(marker());
    return true;
  }

  /** Disables the unit, even if the user enabled it. */
  public void disable() throws IOException {
    systemctl("disable");
    removeDropIn();
    if (equals(LOCAL)) {
      CommandRunner.run("systemctl", "daemon-reload");
    }
  }

  private void removeDropIn() throws IOException {
    for (Path file : List.of(dropIn(), marker())) {
      Files.deleteIfExists(file);
      Files.deleteIfExists(DurableFiles.temporary(file));
    }
    DirectoryTrees.deleteIfEmpty(dropInDirectory());
  }

  /** Runs systemctl. With {@code --root} it only changes files and does not contact systemd. */
  private void systemctl(String verb) throws IOException {
    CommandRunner.run("systemctl", equals(LOCAL) ? "--system" : "--root=" + root, verb, UNIT);
  }
}
