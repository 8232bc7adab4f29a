package kontiki.node.host.machine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.Layout;
import kontiki.node.proxy.program.Program;

/**
 * The package's service of systemd, by which a machine comes back into its cluster when it boots. A
 * drop-in binds it to the data directory: without the cluster there it starts none.
 *
 * @param root of the machine's files
 */
public record BootService(Path root) {
  public static final BootService HERE = new BootService(Path.of("/"));

  private static final String UNIT = "kontiki.service";

  /** Whether systemd runs the machine, and the package is installed. */
  public boolean isAvailable() {
    return Files.isDirectory(root.resolve("run/systemd/system"))
        && Files.exists(root.resolve("usr/lib/systemd/system").resolve(UNIT));
  }

  private Path folder() {
    return root.resolve("etc/systemd/system").resolve(UNIT + ".d");
  }

  private Path dropIn() {
    return folder().resolve("machine.conf");
  }

  /** Whether {@code init} or {@code join} has set the unit up for this data directory. */
  public boolean isBoundTo(Layout layout) throws IOException {
    return Files.exists(dropIn())
        && Files.readAllLines(dropIn()).contains("ConditionPathExists=" + layout.spec());
  }

  /** Whether the user has enabled the unit as the package has it, which starts this directory. */
  public boolean isEnabledFor(Layout layout) {
    return layout.root().equals(Layout.DEFAULT_ROOT)
        && !Files.exists(dropIn())
        && Files.isSymbolicLink(
            root.resolve("etc/systemd/system/multi-user.target.wants").resolve(UNIT));
  }

  /** Enables it once: it stays off for who disables it later. Gives whether it did. */
  public boolean enable(Layout layout) throws IOException {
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
    if (Files.exists(dropIn()) && Files.readString(dropIn()).equals(text)) {
      return false;
    }
    Files.createDirectories(folder());
    ClusterSpec.writeWhole(dropIn(), text);
    try {
      systemctl("enable");
    } catch (IOException refused) {
      removeDropIn();
      throw refused;
    }
    return true;
  }

  /** Disables it, whoever has enabled it. */
  public void disable() throws IOException {
    systemctl("disable");
    removeDropIn();
    if (equals(HERE)) {
      Program.run("systemctl", "daemon-reload");
    }
  }

  private void removeDropIn() throws IOException {
    if (Files.deleteIfExists(dropIn())) {
      try (Stream<Path> others = Files.list(folder())) {
        if (others.findAny().isEmpty()) {
          Files.delete(folder());
        }
      }
    }
  }

  /** With {@code --root} it changes files, and tells no systemd. */
  private void systemctl(String verb) throws IOException {
    Program.run("systemctl", equals(HERE) ? "--system" : "--root=" + root, verb, UNIT);
  }
}
