package kontiki.node.setup.spec;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import kontiki.base.platform.Platform;
import kontiki.base.process.CommandRunner;

/**
 * Finds the kubeconfig files that the caller's next kubectl command will read. sudo removes
 * KUBECONFIG from a command's environment, but its own process still has the caller's value.
 *
 * @param ancestors the /proc directories of this process's ancestors, starting with its parent
 */
public record UserKubeconfigLocator(
    Map<String, String> environment, List<Path> ancestors, String getent) {
  private static final String VARIABLE = "KUBECONFIG";
  private static final String SUDO_USER = "SUDO_USER";

  public static UserKubeconfigLocator ofThisProcess() {
    List<Path> ancestors = new ArrayList<>();
    if (Platform.current() == Platform.LINUX && System.getenv(SUDO_USER) != null) {
      // A process whose parent has exited becomes a child of process 1, which is not its caller.
      for (Optional<ProcessHandle> next = ProcessHandle.current().parent();
          next.isPresent() && next.get().pid() != 1;
          next = next.get().parent()) {
        ancestors.add(Path.of("/proc", Long.toString(next.get().pid())));
      }
    }
    return new UserKubeconfigLocator(System.getenv(), ancestors, "getent");
  }

  /** Returns the files in the caller's KUBECONFIG, or else the one in the caller's home. */
  public List<Path> files() throws IOException {
    List<Path> listed = listed(environment, Path.of("").toAbsolutePath());
    if (listed.isEmpty()) {
      listed = hiddenBySudo();
    }
    return listed.isEmpty() ? List.of(defaultFile()) : listed;
  }

  /**
   * Returns the file that gets a cluster's context. It is the first, whose current context
   * overrides those of the others.
   *
   * @throws IOException if a user has named a file of another user, without passing it to sudo
   */
  public Path firstFile() throws IOException {
    Path file = files().getFirst();
    String user = environment.getOrDefault(SUDO_USER, "root");
    if (!user.equals("root") && !hiddenBySudo().isEmpty() && !belongsTo(file, user)) {
      throw new IOException(
          ("your KUBECONFIG starts with %s, which does not belong to %s, so kubectl would keep"
                  + " using another cluster: unset KUBECONFIG, or put a file of your own first")
              .formatted(file, user));
    }
    return file;
  }

  /**
   * Returns root's own kubeconfig if it exists and the next command may come from a shell or script
   * that sudo has started.
   */
  public Optional<Path> fileOfRootShell() throws IOException {
    boolean isRootShell =
        !environment.containsKey(VARIABLE)
            && !ancestors.isEmpty()
            && environmentOf(ancestors.getFirst()).containsKey(SUDO_USER);
    return Optional.of(Platform.current().defaultKubeconfig(environment))
        .filter(file -> isRootShell && Files.exists(file));
  }

  private static List<Path> listed(Map<String, String> environment, Path directory) {
    return Stream.of(environment.getOrDefault(VARIABLE, "").split(File.pathSeparator))
        .filter(name -> !name.isBlank())
        .map(directory::resolve)
        .toList();
  }

  /** The nearest ancestor without SUDO_USER is sudo itself. */
  private List<Path> hiddenBySudo() throws IOException {
    if (environment.containsKey(VARIABLE)) {
      return List.of();
    }
    for (Path process : ancestors) {
      if (!Files.isReadable(process.resolve("environ"))) {
        break; // sudo has started this command as a user other than root
      }
      Map<String, String> variables = environmentOf(process);
      if (!variables.containsKey(SUDO_USER)) {
        return listed(variables, Files.readSymbolicLink(process.resolve("cwd")));
      }
    }
    return List.of();
  }

  private static Map<String, String> environmentOf(Path process) throws IOException {
    Map<String, String> variables = new HashMap<>();
    Path file = process.resolve("environ");
    byte[] content;
    try {
      content = Files.isReadable(file) ? Files.readAllBytes(file) : new byte[0];
    } catch (AccessDeniedException denied) {
      throw new IOException(
          "cannot read %s to find the KUBECONFIG that sudo has hidden: pass it with 'sudo env KUBECONFIG=\"$KUBECONFIG\" ...'"
              .formatted(file),
          denied);
    }
    for (String entry : new String(content, StandardCharsets.UTF_8).split("\0", -1)) {
      String[] parts = entry.split("=", 2);
      if (parts.length == 2) {
        variables.putIfAbsent(parts[0], parts[1]);
      }
    }
    return variables;
  }

  /** A new file gets the owner of its nearest directory. A link and its target must both match. */
  private static boolean belongsTo(Path file, String user) throws IOException {
    Path existing = UserKubeconfig.nearestExisting(file);
    return Files.getOwner(existing).getName().equals(user)
        && Files.getOwner(existing, LinkOption.NOFOLLOW_LINKS).getName().equals(user);
  }

  private Path defaultFile() throws IOException {
    String user = environment.getOrDefault(SUDO_USER, "");
    if (Platform.current() == Platform.LINUX && !user.isEmpty() && !user.equals("root")) {
      // Users from LDAP or SSSD are not in /etc/passwd.
      String[] fields =
          CommandRunner.tryRun("", List.of(getent, "passwd", user)).output().split(":", -1);
      if (fields.length > 5) {
        return Path.of(fields[5], ".kube", "config");
      }
    }
    return Platform.current().defaultKubeconfig(environment);
  }
}
