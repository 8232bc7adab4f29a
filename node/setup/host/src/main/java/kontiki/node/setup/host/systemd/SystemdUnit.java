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
  private static final String INIT_HEADER =
      "# Of 'kontiki init' or 'kontiki join'; 'kontiki reset' takes it away.";
  private static final String UP_HEADER =
      "# Written by 'kontiki up --data-dir', and deleted with that cluster.";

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
    return dropInText().lines().toList().contains("ConditionPathExists=" + layout.spec())
        && !dropInText().startsWith(UP_HEADER);
  }

  /** Returns whether the user has enabled the unit, and it starts this single-host cluster. */
  public boolean isEnabledFor(ClusterDataDirLayout layout) throws IOException {
    return dropInText().equals(singleHostText(layout))
        && Files.isSymbolicLink(
            root.resolve("etc/systemd/system/multi-user.target.wants").resolve(UNIT));
  }

  /** Returns whether the unit would start another single-host cluster than this one. */
  public boolean startsOtherThan(ClusterDataDirLayout layout) throws IOException {
    String text = dropInText();
    return (text.isEmpty() || text.startsWith(UP_HEADER)) && !text.equals(singleHostText(layout));
  }

  /** Returns whether {@link #bind} has written a drop-in for this data directory. */
  public boolean hasSingleHostDropIn(ClusterDataDirLayout layout) throws IOException {
    return dropInText().equals(text(UP_HEADER, layout));
  }

  /** Makes the unit start this single-host cluster. It stays enabled or disabled. */
  public void bind(ClusterDataDirLayout layout) throws IOException {
    String text = singleHostText(layout);
    if (text.isEmpty()) {
      removeDropIn();
    } else {
      Files.createDirectories(dropInDirectory());
      DurableFiles.write(dropIn(), text.getBytes(StandardCharsets.UTF_8));
    }
    reload();
  }

  private String dropInText() throws IOException {
    return Files.exists(dropIn()) ? Files.readString(dropIn()) : "";
  }

  /** The default data directory needs no drop-in. */
  private static String singleHostText(ClusterDataDirLayout layout) {
    return layout.root().equals(ClusterDataDirLayout.DEFAULT_ROOT) ? "" : text(UP_HEADER, layout);
  }

  private static String text(String header, ClusterDataDirLayout layout) {
    return """
    %3$s
    [Unit]
    RequiresMountsFor=%1$s
    ConditionPathExists=%2$s

    [Service]
    ExecStart=
    ExecStart=/usr/bin/kontiki up --yes --data-dir %1$s
    """
        .formatted(layout.root(), layout.spec(), header);
  }

  /**
   * Enables the unit the first time only, so it stays disabled if the user disables it later.
   * Returns whether this call enabled it.
   */
  public boolean enable(ClusterDataDirLayout layout) throws IOException {
    String text = text(INIT_HEADER, layout);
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
    reload();
  }

  private void reload() throws IOException {
    if (equals(LOCAL) && isAvailable()) {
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
