package kontiki.node.setup.spec;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.base.files.DurableFiles;
import kontiki.base.platform.Platform;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.yaml.Yaml;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.pki.ca.CaChain;
import kontiki.pki.ca.TextFiles;

/**
 * Edits the kubeconfig of the user who started the cluster. Like kind, it adds and removes one
 * context and leaves the rest unchanged. A backup of the original file is kept until the last
 * cluster's context is removed.
 */
public record UserKubeconfig(Path file) {
  /** What to print if {@link #remove} returns true. */
  public static final String CHOOSE_HINT =
      "kubectl now uses no cluster: choose one with --context NAME, or set current-context in the"
          + " kubeconfig";

  private static final String BACKUP_SUFFIX = ".before-kontiki";
  private static final String CA_DATA = "certificate-authority-data";
  private static final Pattern PLAIN_CURRENT_CONTEXT =
      Pattern.compile("^current-context: +\"?[-\\w.:/@]*\"?$", Pattern.MULTILINE);

  /** Returns the invoking user's kubeconfig: see {@link UserKubeconfigLocator#firstFile}. */
  public static Path locate() throws IOException {
    return UserKubeconfigLocator.ofThisProcess().firstFile();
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
   * @return whether another context was current before, or none
   */
  public boolean merge(KubeConfig added, List<String> otherContexts) throws IOException {
    String name = added.currentContext();
    KubeConfig before = prepare(added, otherContexts);
    KubeConfig after = withEntries(before, added).withCurrentContext(name);
    if (!after.yaml().equals(before.yaml())) {
      write(after);
    }
    return !before.currentContext().equals(name) || !before.contexts().contains(name);
  }

  /** Like {@link #merge}, but leaves the current context of an existing file as it is. */
  public void add(KubeConfig added, List<String> otherContexts) throws IOException {
    KubeConfig before = prepare(added, otherContexts);
    write(Files.exists(file) ? withEntries(before, added) : added);
  }

  /** Keeps the current context, and the user's changes to the context, such as its namespace. */
  private static KubeConfig withEntries(KubeConfig before, KubeConfig added) {
    JsonObject entries = document(added);
    if (before.contexts().contains(added.currentContext())) {
      entries.remove("contexts");
    }
    return before
        .merge(KubeConfig.parse(entries.toString(), Path.of("")))
        .withCurrentContext(before.currentContext());
  }

  /** Creates the backup or the directory, and returns the file's content. */
  private KubeConfig prepare(KubeConfig added, List<String> otherContexts) throws IOException {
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
    return before;
  }

  private void write(KubeConfig config) throws IOException {
    write(config.yaml(), DurableFiles.OWNER_ONLY);
  }

  private void write(String text, Set<PosixFilePermission> permissions) throws IOException {
    Path temporary = DurableFiles.temporary(target());
    DurableFiles.write(temporary, text.getBytes(StandardCharsets.UTF_8), DurableFiles.OWNER_ONLY);
    Platform.files().setPermissions(temporary, permissions);
    install(temporary, target());
  }

  /** The owner is set first, or a crash would leave a file that only root can read. */
  private void install(Path temporary, Path target) throws IOException {
    Platform.files().copyOwner(nearestExisting(file.toAbsolutePath()), temporary);
    DurableFiles.sync(temporary);
    Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
    DurableFiles.sync(target.resolveSibling(""));
  }

  static Path nearestExisting(Path path) {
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

  /** Returns whether the file has a context that {@code up} has added. */
  public boolean has(String context) throws IOException {
    if (!Files.isRegularFile(file)) {
      return false;
    }
    KubeConfig config = load(file);
    return config.contexts().contains(context) && !isOtherCluster(config, context);
  }

  /** Replaces the entries of {@code changed}, unless its context has been removed from the file. */
  public void renew(KubeConfig changed) throws IOException {
    if (has(changed.currentContext())) {
      replace(withEntries(load(file), changed));
    }
  }

  /**
   * Replaces the CAs and the credentials if the file has a copy of the administrator's entries,
   * which is recognized by its name and a CA that both have. A shared root is not enough, because
   * other clusters may have it too. The server's address is kept.
   */
  public void renewCopy(KubeConfig admin) throws IOException {
    if (!Files.isRegularFile(file)) {
      return;
    }
    String name = admin.currentContext();
    KubeConfig before = load(file);
    JsonObject copy = document(before);
    if (Collections.disjoint(
        cas(copy, name, bundle -> bundle), cas(document(admin), name, CaChain::withoutIssuers))) {
      return;
    }
    String bundle = field(document(admin), "cluster", name, CA_DATA).findFirst().orElseThrow();
    copy.objects("clusters").stream()
        .filter(entry -> entry.string("name", "").equals(name))
        .forEach(entry -> entry.ensureObject("cluster").put(CA_DATA, bundle));
    JsonObject user = document(admin);
    user.remove("clusters");
    user.remove("contexts");
    replace(
        KubeConfig.parse(copy.toString(), Path.of(""))
            .merge(KubeConfig.parse(user.toString(), Path.of("")))
            .withCurrentContext(before.currentContext()));
  }

  private static List<String> cas(
      JsonObject document, String cluster, UnaryOperator<String> select) {
    return field(document, "cluster", cluster, CA_DATA)
        .map(data -> new String(Base64.getMimeDecoder().decode(data), StandardCharsets.UTF_8))
        .map(select)
        .flatMap(bundle -> Stream.of(bundle.replaceAll("\\s", "").split("-----[A-Z]+-----")))
        .filter(certificate -> !certificate.isEmpty())
        .toList();
  }

  /** A supervisor and a command may call this at the same time. */
  private void replace(KubeConfig config) throws IOException {
    Path temporary = target().resolveSibling("." + UUID.randomUUID() + ".new");
    try {
      config.write(temporary);
      install(temporary, target());
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  /**
   * Removes the context, and never selects another. If it is the current one, its name stays in
   * {@code current-context}, so that kubectl fails until the user chooses. Without that name,
   * kubectl would use the current context of the next file in KUBECONFIG.
   *
   * @return whether the user now has to choose one of the remaining contexts
   */
  public boolean remove(String context) throws IOException {
    return remove(context, UserKubeconfigLocator.ofThisProcess().files());
  }

  boolean remove(String context, List<Path> callerFiles) throws IOException {
    deleteTemporaryFiles();
    if (!has(context)) {
      // An interruption can leave a backup that has nothing that the file lacks.
      if (Files.exists(file) && Files.exists(backup()) && isRestored()) {
        Files.delete(backup());
      }
      return false;
    }
    KubeConfig current = load(file);
    KubeConfig remaining = current.without(context);
    boolean hasOthers =
        !isEmpty(remaining)
            || (callerFiles.contains(file)
                && callerFiles.stream().anyMatch(one -> !one.equals(file) && Files.exists(one)));
    String selected = hasOthers ? current.currentContext() : "";
    remaining = remaining.withCurrentContext(selected);
    Optional<String> original = Files.exists(backup()) ? original(remaining) : Optional.empty();
    if (original.isPresent()) {
      write(original.get(), Platform.files().permissions(backup()));
      Files.delete(backup());
    } else if (!hasOthers && !Files.exists(backup())) {
      Files.delete(file);
    } else {
      write(remaining);
    }
    return selected.equals(context);
  }

  private boolean isRestored() throws IOException {
    return Files.mismatch(file, backup()) < 0
        || original(load(file)).equals(Optional.of(TextFiles.read(file)));
  }

  /**
   * Returns the backup's text, with its comments and with the current context of {@code wanted}, or
   * empty if the two differ in anything else.
   */
  private Optional<String> original(KubeConfig wanted) throws IOException {
    if (!sameEntries(wanted)) {
      return Optional.empty();
    }
    String text = TextFiles.read(backup());
    String selected = wanted.currentContext();
    if (load(backup()).currentContext().equals(selected)) {
      return Optional.of(text);
    }
    Matcher line = PLAIN_CURRENT_CONTEXT.matcher(text);
    return selected.matches("[a-zA-Z][-\\w.:/@]*") && line.find()
        ? Optional.of(line.replaceFirst("current-context: \"" + selected + "\""))
        : Optional.empty();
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
