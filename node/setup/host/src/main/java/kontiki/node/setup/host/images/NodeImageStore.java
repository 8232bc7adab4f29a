package kontiki.node.setup.host.images;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.base.time.Poller;
import kontiki.node.cri.CriClient;
import kontiki.node.cri.pb.Container;
import kontiki.node.cri.pb.ContainerFilter;
import kontiki.node.cri.pb.ContainerState;
import kontiki.node.cri.pb.Image;
import kontiki.node.cri.pb.ImageSpec;
import kontiki.node.setup.host.containerd.ContainerdDropIns;
import kontiki.node.setup.host.system.ProgressBar;
import kontiki.node.setup.host.system.StreamingSubprocess;
import kontiki.node.setup.spec.ClusterDataDirLayout;

/**
 * Manages the images in one node's containerd. It reads through the CRI, as the kubelet does, and
 * writes through {@code ctr}; each change returns once the CRI shows it.
 */
final class NodeImageStore implements AutoCloseable {
  /** Prefixes an image's temporary name until it is complete on every node. No pod uses it. */
  static final String STAGING_PREFIX = "kontiki.invalid/loading:";

  private static final Duration CRI_TIMEOUT = Duration.ofSeconds(60);

  /** A row of {@code ctr leases list}: the ID, the creation time and the labels. */
  private static final Pattern EXPIRING_LEASE =
      Pattern.compile("(?m)^(\\w\\S*) +(\\d{4}-\\S+) +containerd\\.io/gc\\.expire=");

  private final ClusterDataDirLayout layout;
  private final String node;
  private final CriClient cri;

  NodeImageStore(ClusterDataDirLayout layout, String node) {
    this.layout = layout;
    this.node = node;
    this.cri = CriClient.open(layout.runtimeSocket(node));
  }

  String node() {
    return node;
  }

  Path root() {
    return layout.runtimeDirectory(node).resolve("root");
  }

  List<Image> list() {
    return cri.listImages();
  }

  Optional<Image> find(String nameOrId) {
    return cri.imageStatus(ImageSpec.newBuilder().setImage(nameOrId).build());
  }

  /** Returns whether all names of an image already refer to it. */
  boolean has(ArchivedImage image) {
    return find(image.id())
        .filter(found -> found.getRepoTagsList().containsAll(image.names()))
        .isPresent();
  }

  /** Returns the pods with a running container of an image, as NAMESPACE/NAME. */
  List<String> podsUsing(Image image) {
    return cri.listContainers(ContainerFilter.getDefaultInstance()).stream()
        .filter(container -> container.getState() == ContainerState.CONTAINER_RUNNING)
        .filter(container ->
            List.of(container.getImageRef(), container.getImage().getImage())
                .contains(image.getId()))
        .map(NodeImageStore::pod)
        .distinct()
        .toList();
  }

  private static String pod(Container container) {
    return container.getLabelsOrDefault("io.kubernetes.pod.namespace", "")
        + "/"
        + container.getLabelsOrDefault("io.kubernetes.pod.name", "");
  }

  /** Returns the minimum disk space for an image here: each new layer is stored and unpacked. */
  long bytesNeeded(ArchivedImage image) {
    Path content = root().resolve("io.containerd.content.v1.content");
    return image.blobs().stream()
        .filter(blob -> !Files.exists(content.resolve(blob.path())))
        .mapToLong(blob -> 2 * blob.entry().size())
        .sum();
  }

  /** Imports and unpacks an image under its staging name. */
  void stage(ArchivedImage image, TarFile archive, ProgressBar progress) throws IOException {
    progress.begin("Importing into " + node, image.bytes());
    String snapshotter = "--snapshotter=" + new ContainerdDropIns(layout, node).snapshotter();
    try (var ctr = new StreamingSubprocess(command("images", "import", snapshotter, "-"))) {
      Optional<String> writeFailure = Optional.empty();
      try (OutputStream in = ctr.input()) {
        image.write(stagingName(image), archive, in, progress);
        progress.begin("Unpacking on " + node, 0);
      } catch (IOException failed) {
        writeFailure = Optional.of(String.valueOf(failed.getMessage()));
      }
      check(ctr.awaitFailure().isPresent() ? ctr.awaitFailure() : writeFailure);
    }
    await(() -> find(stagingName(image)).isPresent());
  }

  /** Gives a staged image its real names, and removes images that are left without a name. */
  void commit(ArchivedImage image) throws IOException {
    // containerd does not sync unpacked files: a power cut would leave them empty.
    run(List.of("sync", "--file-system", root().toString()));
    for (String name : image.names()) {
      Optional<Image> before = find(name);
      run(command("images", "tag", "--force", stagingName(image), name));
      run(command("images", "label", name, "io.cri-containerd.pinned=pinned"));
      await(() -> find(name).filter(now -> now.getId().equals(image.id())).isPresent());
      // The kubelet treats an image with a repository digest as pulled, and would pull it again and
      // garbage-collect it.
      for (String digest :
          find(name).map(Image::getRepoDigestsList).stream().flatMap(List::stream).toList()) {
        if (digest.startsWith(TaggedImageName.repository(name) + "@")) {
          untag(digest);
        }
      }
      before
          .flatMap(old -> find(old.getId()))
          .filter(old -> old.getRepoTagsCount() + old.getRepoDigestsCount() == 0)
          .ifPresent(this::delete);
    }
  }

  /** Removes a name, and the image if that was its last one. */
  void remove(Image image, String name) throws IOException {
    if (isLastName(image, name)) {
      delete(image);
    } else {
      untag(name);
    }
  }

  /** An ID or a digest stands for all names of the image. */
  static boolean isLastName(Image image, String name) {
    return image.getRepoTagsCount() < 2 || !image.getRepoTagsList().contains(name);
  }

  boolean hasStaged() {
    return list().stream()
        .flatMap(image -> image.getRepoTagsList().stream())
        .anyMatch(name -> name.startsWith(STAGING_PREFIX));
  }

  /** Removes the staging names and the leftovers of a failed or interrupted import. */
  void discardStaged() throws IOException {
    for (String name : run(command("images", "ls", "--quiet")).lines().toList()) {
      if (name.startsWith(STAGING_PREFIX)) {
        Optional<Image> image = find(name);
        if (image.isPresent()
            && image.get().getRepoTagsCount() + image.get().getRepoDigestsCount() == 1) {
          delete(image.get());
        } else {
          untag(name);
        }
      }
    }
    deleteLeasesFromBeforeBoot();
    // Deleting a lease this way makes containerd collect garbage now.
    String lease = "kontiki-" + UUID.randomUUID();
    run(command("leases", "create", "--id", lease, "--expires", "1m"));
    run(command("leases", "delete", "--sync", lease));
  }

  /**
   * The lease of an import keeps its layers for a day. After a power cut their files can be empty,
   * and the next import would reuse them.
   */
  private void deleteLeasesFromBeforeBoot() throws IOException {
    Instant boot =
        ProcessHandle.of(1).flatMap(init -> init.info().startInstant()).orElse(Instant.MIN);
    Matcher lease = EXPIRING_LEASE.matcher(run(command("leases", "list")));
    while (lease.find()) {
      if (OffsetDateTime.parse(lease.group(2)).toInstant().isBefore(boot)) {
        run(command("leases", "delete", lease.group(1)));
      }
    }
  }

  private void untag(String name) throws IOException {
    run(command("images", "rm", name));
    await(() -> find(name).isEmpty());
  }

  private void delete(Image image) {
    cri.removeImage(ImageSpec.newBuilder().setImage(image.getId()).build());
  }

  private static String stagingName(ArchivedImage image) {
    return STAGING_PREFIX + image.id().substring("sha256:".length());
  }

  private void await(BooleanSupplier condition) throws IOException {
    if (!Poller.until(CRI_TIMEOUT, condition::getAsBoolean)) {
      check(Optional.of("the change does not show in its list of images"));
    }
  }

  /**
   * Builds a ctr command that runs in its own session, so that after Ctrl-C it sees EOF and
   * releases its resources.
   */
  private List<String> command(String... arguments) {
    List<String> command = new ArrayList<>(List.of("setsid", "--wait", "ctr", "--address"));
    command.addAll(List.of(layout.runtimeSocket(node).toString(), "--namespace", "k8s.io"));
    command.addAll(List.of(arguments));
    return command;
  }

  private String run(List<String> command) throws IOException {
    try (StreamingSubprocess program = new StreamingSubprocess(command)) {
      String output = new String(program.output().readAllBytes(), StandardCharsets.UTF_8);
      check(program.awaitFailure());
      return output;
    }
  }

  private void check(Optional<String> failure) throws IOException {
    if (failure.isPresent()) {
      throw new IOException("containerd on " + node + ": " + failure.get());
    }
  }

  @Override
  public void close() {
    cri.close();
  }
}
