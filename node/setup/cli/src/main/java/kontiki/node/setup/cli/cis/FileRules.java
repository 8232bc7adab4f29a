package kontiki.node.setup.cli.cis;

import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import kontiki.node.proxy.network.CniPluginDetector;
import kontiki.node.setup.cli.cis.ComponentState.Running;
import kontiki.node.setup.cli.cis.Finding.Result;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.SecretEncryptionKeys;

/**
 * The rules about modes and owners. Each takes a flag, or the name of a set of files.
 *
 * @param owner the expected user and group IDs, such as {@code 0:0}
 */
record FileRules(ClusterDataDirLayout layout, String owner) {
  private static final int PERMISSION_BITS = 0777;
  private static final List<Path> SERVICE_FILES =
      List.of(
          Path.of("/usr/lib/systemd/system/kontiki.service"),
          Path.of("/etc/systemd/system/kontiki.service"),
          Path.of("/etc/systemd/system/kontiki.service.d/machine.conf"));

  /** Requires that the files have no permission beyond an octal mode. */
  Finding mode(Running component, String set, String allowed) throws IOException {
    List<Path> wrong = new ArrayList<>();
    for (Path file : files(component, set)) {
      int mode = (Integer) Files.getAttribute(file, "unix:mode") & PERMISSION_BITS;
      if ((mode & ~Integer.parseInt(allowed, 8)) != 0) {
        wrong.add(file);
      }
    }
    return finding(wrong, "mode " + allowed + " or stricter", "chmod " + allowed);
  }

  /** For files that all users need to read. */
  Finding publicMode(Running component, String set) throws IOException {
    Finding strict = mode(component, set, "600");
    Finding readable = mode(component, set, "644");
    if (strict.result() == Result.PASS) {
      return strict;
    }
    return readable.result() == Result.FAIL
        ? readable
        : new Finding(
            Result.EXCEPTION,
            "Only root can write, but all users can read: commands without root need cluster.json,"
                + " and ps shows the same flags.");
  }

  Finding owner(Running component, String set) throws IOException {
    List<Path> wrong = new ArrayList<>();
    for (Path file : files(component, set)) {
      if (!owner.equals(
          Files.getAttribute(file, "unix:uid") + ":" + Files.getAttribute(file, "unix:gid"))) {
        wrong.add(file);
      }
    }
    return finding(wrong, "owned by root:root", "chown root:root");
  }

  Finding datastoreOwner(Running component, String set) throws IOException {
    Finding found = owner(component, set);
    return found.result() == Result.FAIL
        ? found
        : new Finding(
            Result.EXCEPTION,
            "root owns it, because the datastore runs as root, by default in the API server's"
                + " process.");
  }

  private static Finding finding(List<Path> wrong, String expected, String command) {
    String names = wrong.stream().map(Path::toString).collect(Collectors.joining(" "));
    return wrong.isEmpty()
        ? new Finding(Result.PASS, expected)
        : new Finding(
            Result.FAIL,
            "not %s: %s".formatted(expected, names),
            "Run '%s %s'.".formatted(command, names));
  }

  private List<Path> files(Running component, String set) throws IOException {
    List<Path> files = new ArrayList<>();
    switch (set) {
      case "spec" -> files.add(layout.spec());
      case "service" -> {
        files.add(layout.spec());
        SERVICE_FILES.stream().filter(Files::exists).forEach(files::add);
      }
      case "admin-kubeconfig" -> files.add(layout.adminKubeconfig());
      case "pki" -> files.addAll(find(layout.pki(), Integer.MAX_VALUE, ".*"));
      case "certificates" -> files.addAll(find(layout.pki(), Integer.MAX_VALUE, ".*\\.crt"));
      case "keys" ->
          files.addAll(
              find(layout.pki(), Integer.MAX_VALUE, ".*\\.key|" + SecretEncryptionKeys.FILE));
      case "kubelet-config" -> {
        files.add(Path.of(component.flag("--config")));
        files.addAll(find(Path.of(component.flag("--config-dir")), 1, ".*\\.conf"));
      }
      case "cni" -> {
        Path standard = Path.of(component.flag("--cni-root"), CniPluginDetector.CONF_DIR);
        for (Path directory : List.of(Path.of(component.flag("--cni-conf-dir")), standard)) {
          if (!Files.notExists(directory)) {
            files.addAll(find(directory, 1, ".*\\.(conf|conflist|json)"));
          }
        }
      }
      default -> files.add(Path.of(component.flag(set)));
    }
    if (files.isEmpty() || files.contains(Path.of(""))) {
      throw new IOException("there is no such file");
    }
    return files;
  }

  private static List<Path> find(Path directory, int depth, String name) throws IOException {
    try (Stream<Path> all = Files.walk(directory, depth, FileVisitOption.FOLLOW_LINKS)) {
      return all.filter(file -> String.valueOf(file.getFileName()).matches(name)).sorted().toList();
    }
  }
}
