package kontiki.node.setup.spec;

import java.io.File;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import kontiki.base.files.DurableFiles;
import kontiki.base.platform.Platform;
import kontiki.base.process.CommandRunner;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.yaml.Yaml;
import kontiki.orchestrator.client.KubeConfig;

/**
 * Edits the kubeconfig of the user who started the cluster. Like kind, it adds and removes one
 * context and leaves the rest unchanged. A backup of the original file is kept until the last
 * cluster's context is removed.
 */
public record UserKubeconfig(Path file) {
  private static final String BACKUP_SUFFIX = ".before-kontiki";

  /**
   * Returns the invoking user's kubeconfig: the first file in KUBECONFIG, or else the one in the
   * home directory of the sudo user or the current user.
   */
  public static Path locate() throws IOException {
    return locate(System.getenv(), "getent");
  }

  static Path locate(Map<String, String> environment, String getent) throws IOException {
    for (String named : environment.getOrDefault("KUBECONFIG", "").split(File.pathSeparator, -1)) {
      if (!named.isBlank()) {
        return Path.of(named).toAbsolutePath();
      }
    }
    return defaultFile(environment, getent);
  }

  /** Returns whether sudo may have dropped a KUBECONFIG that the user's next command will use. */
  public static boolean isVariableHidden(Map<String, String> environment) {
    return environment.containsKey("SUDO_USER") && !environment.containsKey("KUBECONFIG");
  }

  private static Path defaultFile(Map<String, String> environment, String getent)
      throws IOException {
    String user = environment.getOrDefault("SUDO_USER", "");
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

  /**
   * Validates the file, so that problems are found before anything is created.
   *
   * @throws IOException if the file is not a valid kubeconfig, or uses the context's name for a
   *     cluster on another host; it is left unchanged
   */
  public void check(String context) throws IOException {
    if (!Files.exists(file)) {
      return;
    }
    if (!Files.isRegularFile(file)) {
      throw new IOException(file + " is not a regular file: set KUBECONFIG to another file");
    }
    if (isOtherCluster(load(file), context)) {
      throw new IOException(
          "%s already uses the name %s for another cluster: set KUBECONFIG to another file, or use another --cluster-name; it was not changed"
              .formatted(file, context));
    }
  }

  /** The entries of {@code up} all have the context's name, and a server on loopback. */
  private static boolean isOtherCluster(KubeConfig config, String name) {
    JsonObject document = document(config);
    return field(document, "context", name, "cluster").anyMatch(cluster -> !cluster.equals(name))
        || field(document, "cluster", name, "server")
            .anyMatch(server -> !server.matches("https://(127[.]0[.]0[.]1|localhost):.*"));
  }

  private static JsonObject document(KubeConfig config) {
    return Yaml.parseObject(
        config.yaml().getBytes(StandardCharsets.UTF_8), JsonLimits.REQUEST, _ -> {});
  }

  private static Stream<String> field(JsonObject document, String kind, String name, String key) {
    return document.objects(kind + "s").stream()
        .filter(entry -> entry.string("name", "").equals(name))
        .map(entry -> entry.ensureObject(kind).string(key, ""));
  }

  private static KubeConfig load(Path file) throws IOException {
    try {
      return KubeConfig.load(file);
    } catch (IOException unusable) {
      if (!(unusable.getCause() instanceof IllegalArgumentException malformed)) {
        throw unusable;
      }
      throw new IOException(
          "%s is not a valid kubeconfig (%s): fix it or move it away; it was not changed"
              .formatted(
                  file, String.valueOf(malformed.getMessage()).lines().findFirst().orElse("")),
          malformed);
    }
  }

  private Path backup() {
    return file.resolveSibling(file.getFileName() + BACKUP_SUFFIX);
  }

  /**
   * Adds the entries of {@code added} and makes its context the current one.
   *
   * @param otherContexts those of the host's other clusters; a file with one is not the original
   */
  public void merge(KubeConfig added, List<String> otherContexts) throws IOException {
    check(added.currentContext());
    KubeConfig before = KubeConfig.empty();
    Path directory = Objects.requireNonNull(file.toAbsolutePath().getParent());
    if (Files.exists(file)) {
      before = load(file);
      if (!before.contexts().contains(added.currentContext())
          && Collections.disjoint(before.contexts(), otherContexts)) {
        Path copy = DurableFiles.temporary(backup());
        Files.deleteIfExists(copy);
        // Files.copy would give it the directory's ACL on Windows.
        try (FileChannel channel = Platform.files().createNew(copy, DurableFiles.OWNER_ONLY)) {
          Channels.newOutputStream(channel).write(Files.readAllBytes(file));
        }
        Files.setLastModifiedTime(copy, Files.getLastModifiedTime(file));
        Platform.files().setPermissions(copy, Platform.files().permissions(file));
        install(copy, backup());
      }
    } else if (!Files.exists(directory)) {
      install(Files.createDirectories(DurableFiles.temporary(directory)), directory);
    }
    write(before.merge(added).withCurrentContext(added.currentContext()));
  }

  private void write(KubeConfig config) throws IOException {
    write(config.yaml().getBytes(StandardCharsets.UTF_8));
  }

  private void write(byte[] content) throws IOException {
    Path temporary = DurableFiles.temporary(target());
    DurableFiles.write(temporary, content, DurableFiles.OWNER_ONLY);
    install(temporary, target());
  }

  /** The owner is set first, or a crash would leave a file that only root can read. */
  private void install(Path temporary, Path target) throws IOException {
    Platform.files().copyOwner(nearestExisting(file.toAbsolutePath()), temporary);
    DurableFiles.sync(temporary);
    Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
    DurableFiles.sync(target.resolveSibling(""));
  }

  private static Path nearestExisting(Path path) {
    return Files.exists(path) ? path : nearestExisting(Objects.requireNonNull(path.getParent()));
  }

  private Path target() throws IOException {
    return Files.exists(file) ? file.toRealPath() : file.toAbsolutePath();
  }

  /** Deletes what an interrupted {@link #merge} has left, which may have a key. */
  private void deleteTemporaryFiles() throws IOException {
    Path config = DurableFiles.temporary(target());
    Path directory = DurableFiles.temporary(file.toAbsolutePath().resolveSibling(""));
    for (Path left :
        List.of(
            config, DurableFiles.temporary(config), DurableFiles.temporary(backup()), directory)) {
      if (Files.exists(left)) {
        Files.delete(left);
      }
    }
  }

  /** Replaces the entries of {@code changed}, unless its context has been removed from the file. */
  public void renew(KubeConfig changed) throws IOException {
    if (!Files.exists(file)) {
      return;
    }
    KubeConfig before = load(file);
    if (before.contexts().contains(changed.currentContext())
        && !isOtherCluster(before, changed.currentContext())) {
      // A supervisor and a command may renew at the same time.
      Path temporary = target().resolveSibling("." + UUID.randomUUID() + ".new");
      try {
        before.merge(changed).write(temporary);
        install(temporary, target());
      } finally {
        Files.deleteIfExists(temporary);
      }
    }
  }

  /**
   * Removes the context, and deletes the file if it contained nothing else.
   *
   * @param otherContexts those of the host's other clusters; the first replaces a removed current
   *     context
   */
  public void remove(String context, List<String> otherContexts) throws IOException {
    deleteTemporaryFiles();
    if (!Files.exists(file)) {
      return;
    }
    KubeConfig current = load(file);
    if (!current.contexts().contains(context) || isOtherCluster(current, context)) {
      // An interruption can leave a backup that is only a copy.
      if (Files.exists(backup()) && Files.mismatch(file, backup()) < 0) {
        Files.delete(backup());
      }
      return;
    }
    KubeConfig remaining = current.without(context);
    if (current.currentContext().equals(context)) {
      remaining =
          remaining.withCurrentContext(
              otherContexts.stream().filter(current.contexts()::contains).findFirst().orElse(""));
    }
    boolean isUnchanged = Files.exists(backup()) && sameEntries(remaining);
    if (isUnchanged && Files.isSymbolicLink(file)) {
      write(Files.readAllBytes(backup()));
      Files.delete(backup());
    } else if (isUnchanged) {
      Files.move(
          backup(), file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    } else if (isEmpty(remaining) && !Files.exists(backup())) {
      Files.delete(file);
    } else {
      write(remaining);
    }
  }

  private static boolean isEmpty(KubeConfig config) {
    JsonObject document = document(config);
    return Stream.of("contexts", "clusters", "users")
        .allMatch(key -> document.objects(key).isEmpty());
  }

  /** Returns whether the entries still match the backup, ignoring the current context. */
  private boolean sameEntries(KubeConfig remaining) throws IOException {
    // A merge also adds the sections that the original lacks.
    KubeConfig old = load(backup()).merge(KubeConfig.empty());
    return remaining.withCurrentContext("").yaml().equals(old.withCurrentContext("").yaml());
  }
}
