package kontiki.node.setup.host.images;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import kontiki.base.files.LockFiles;
import kontiki.base.text.Units;
import kontiki.node.cri.CriException;
import kontiki.node.cri.pb.Image;
import kontiki.node.kubelet.image.Architecture;
import kontiki.node.kubelet.image.ImageArchive;
import kontiki.node.setup.host.system.ProgressBar;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ProgramName;

/**
 * Loads, lists and removes the images of all nodes on this host. A load changes no name on any node
 * until every node has unpacked every image in the archive. Not thread-safe.
 */
public final class HostImageStore implements AutoCloseable {
  private static final int SHORT_ID_LENGTH = 12;

  /** How an image came to a node. */
  public enum Source {
    BUILT_IN,
    LOADED,
    PULLED;

    /** Returns the name that users see. */
    public String label() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /** One name of an image. */
  public record ImageRow(String name, String id, long bytes, Source source, List<String> nodes) {}

  private final ClusterDataDirLayout layout;
  private final List<NodeImageStore> nodes;

  private HostImageStore(ClusterSpec spec) {
    layout = spec.layout();
    nodes =
        spec.localNodes().stream()
            .map(localNode -> new NodeImageStore(layout, localNode.name()))
            .toList();
  }

  /** Connects to every node's containerd, and throws if one does not respond. */
  public static HostImageStore connect(ClusterSpec spec) throws IOException {
    if (!spec.runsNodes()) {
      throw new IOException(
          "this host still runs kubeadm's kubelet: use its container runtime to manage images");
    }
    HostImageStore images = new HostImageStore(spec);
    for (NodeImageStore node : images.nodes) {
      try {
        var _ = node.find(ImageArchive.SANDBOX);
      } catch (CriException down) {
        images.close();
        throw new IOException(
            "cannot reach containerd on %s (%s): run this as root, and if the cluster is stopped, start it with '%s up'"
                .formatted(node.node(), down.getMessage(), ProgramName.NAME),
            down);
      }
    }
    return images;
  }

  /**
   * Loads the images of one archive.
   *
   * @param source a file, {@code -} for standard input, or an image of Docker or Podman
   * @param names full names that replace those in the archive; empty to keep them
   * @return the names that were loaded
   */
  public List<String> load(
      String source,
      List<String> names,
      InputStream in,
      ProgressBar progress,
      Consumer<String> warn)
      throws IOException {
    try (FileChannel file = new ImageArchiveOpener(layout.temporary(), in, progress).open(source)) {
      TarFile archive = new TarFile(file);
      progress.begin("Checking", file.size());
      ImageArchiveReader reader =
          new ImageArchiveReader(archive, Architecture.host().oci(), progress);
      List<ArchivedImage> images = assignNames(reader.images(), source, names);
      if (!reader.otherPlatforms().isEmpty()) {
        warn.accept("skipped images for " + String.join(", ", reader.otherPlatforms()));
      }
      try (FileChannel lock = lockFile(layout)) {
        if (lock.tryLock() == null) {
          progress.begin("Waiting for another load", 0);
          lock.lock();
        }
        checkSpace(images);
        importAll(images, archive, progress);
      }
      return images.stream().flatMap(image -> image.names().stream()).toList();
    } catch (IOException | CriException failed) {
      String what = source.equals("-") ? "standard input" : TaggedImageName.printable(source);
      throw new IOException("cannot load " + what + ": " + failed.getMessage(), failed);
    }
  }

  /** Opens the file that a load locks. If it is not locked, staged images are leftovers. */
  static FileChannel lockFile(ClusterDataDirLayout layout) throws IOException {
    return LockFiles.open(Files.createDirectories(layout.run()).resolve("images.lock"));
  }

  static List<ArchivedImage> assignNames(
      List<ArchivedImage> images, String source, List<String> names) throws IOException {
    if (images.size() > 1) {
      if (!names.isEmpty() || images.stream().anyMatch(image -> image.names().isEmpty())) {
        throw new IOException(
            "it has %d images, so each needs its name in the archive and --tag cannot be used:"
                    .formatted(images.size())
                + " tag them before saving, or save each one separately");
      }
      return checkNames(images);
    }
    ArchivedImage image = images.getFirst();
    List<String> chosen = names.isEmpty() ? image.names() : names;
    if (names.isEmpty()
        && ImageArchiveOpener.isImageName(source)
        && !source.matches("[0-9a-f]{12,}")) {
      // Podman saves "app" as "localhost/app", but pods will ask for "app".
      chosen =
          Stream.concat(chosen.stream(), Stream.of(TaggedImageName.normalize(source))).toList();
    }
    if (chosen.isEmpty()) {
      throw new IOException("the image has no name: give it one with --tag, such as --tag app:1");
    }
    return checkNames(List.of(image.withNames(chosen.stream().distinct().toList())));
  }

  private static List<ArchivedImage> checkNames(List<ArchivedImage> images) throws IOException {
    Map<String, String> ids = new HashMap<>();
    for (ArchivedImage image : images) {
      for (String name : image.names()) {
        if (ImageArchive.isBuiltIn(name) || name.startsWith(NodeImageStore.STAGING_PREFIX)) {
          throw new IOException(
              "the name %s is reserved for a built-in or temporary image: %s"
                  .formatted(
                      name,
                      images.size() == 1
                          ? "choose another one with --tag"
                          : "save the other images without it"));
        }
        if (!ids.computeIfAbsent(name, _ -> image.id()).equals(image.id())) {
          throw new IOException("it has two images named " + name + ": save each one separately");
        }
      }
    }
    return images;
  }

  private void checkSpace(List<ArchivedImage> images) throws IOException {
    long needed =
        nodes.stream()
            .mapToLong(node -> images.stream().mapToLong(node::bytesNeeded).max().orElse(0))
            .sum();
    long free = nodes.getFirst().root().toFile().getUsableSpace();
    if (needed + ImageArchiveOpener.RESERVE_BYTES > free) {
      throw new IOException(
          "not enough disk space in %s: it needs at least %s, and %s is free. Free some space, for"
                  .formatted(
                      layout.root(),
                      Units.formatSize(needed + ImageArchiveOpener.RESERVE_BYTES),
                      Units.formatSize(free))
              + " example with '"
              + ProgramName.NAME
              + " image rm'");
    }
  }

  private void importAll(List<ArchivedImage> images, TarFile archive, ProgressBar progress)
      throws IOException {
    // Cleanup is a resource, so that its failure does not hide a failure of the import.
    try (Closeable _ = this::discardStaged) {
      for (NodeImageStore node : nodes) {
        for (ArchivedImage image : images) {
          node.stage(image, archive, progress);
        }
      }
      progress.begin("Tagging", 0);
      for (NodeImageStore node : nodes) {
        for (ArchivedImage image : images) {
          node.commit(image);
        }
      }
    }
  }

  private void discardStaged() throws IOException {
    for (NodeImageStore node : nodes) {
      node.discardStaged();
    }
  }

  /** Lists the images by name. A name appears twice if nodes have different images under it. */
  public List<ImageRow> list() {
    SortedMap<String, ImageRow> rows = new TreeMap<>();
    for (NodeImageStore node : nodes) {
      for (Image image : node.list()) {
        String id = image.getId().replaceFirst("^sha256:", "").substring(0, SHORT_ID_LENGTH);
        for (String name : namesOf(image)) {
          ImageRow row =
              new ImageRow(name, id, image.getSize(), source(image, name), new ArrayList<>());
          rows.computeIfAbsent(name + " " + id, _ -> row).nodes().add(node.node());
        }
      }
    }
    return rows.values().stream()
        .filter(row -> !row.name().startsWith(NodeImageStore.STAGING_PREFIX))
        .toList();
  }

  private static List<String> namesOf(Image image) {
    if (image.getRepoTagsCount() > 0) {
      return image.getRepoTagsList();
    }
    return image.getRepoDigestsCount() > 0 ? image.getRepoDigestsList() : List.of("<none>");
  }

  private static Source source(Image image, String name) {
    if (ImageArchive.isBuiltIn(name)) {
      return Source.BUILT_IN;
    }
    boolean isPulled =
        image.getRepoDigestsList().stream()
            .anyMatch(
                one -> one.equals(name) || one.startsWith(TaggedImageName.repository(name) + "@"));
    return isPulled ? Source.PULLED : Source.LOADED;
  }

  /** Expands a name and keeps an ID. Throws IllegalArgumentException if it is neither. */
  public static String normalize(String nameOrId) {
    return isId(nameOrId) ? nameOrId : TaggedImageName.normalize(nameOrId);
  }

  private static boolean isId(String text) {
    return text.matches("(sha256:)?[0-9a-f]{12,64}|[!-~]+@sha256:[0-9a-f]{64}");
  }

  /**
   * Removes a name, or all names of an ID, from every node that has it.
   *
   * @param force remove it even if containers use it; they keep running
   * @return the nodes that had it
   */
  public List<String> remove(String nameOrId, boolean force) throws IOException {
    boolean isId = isId(nameOrId);
    String name = normalize(nameOrId);
    Map<NodeImageStore, Image> found = new LinkedHashMap<>();
    nodes.forEach(node -> node.find(name).ifPresent(image -> found.put(node, image)));
    if (found.isEmpty()) {
      throw new IOException(
          "no node has " + name + ": '" + ProgramName.NAME + " image ls' lists them");
    }
    for (Map.Entry<NodeImageStore, Image> one : found.entrySet()) {
      Image image = one.getValue();
      if ((isId ? image.getRepoTagsList() : List.of(name))
          .stream().anyMatch(ImageArchive::isBuiltIn)) {
        throw new IOException(name + " is built in, and would be imported again right away");
      }
      List<String> pods = one.getKey().podsUsing(image);
      if (!force && NodeImageStore.isLastName(image, name) && !pods.isEmpty()) {
        throw new IOException(
            "%s is in use by pod %s: delete the pod first, or add --force"
                .formatted(name, pods.getFirst()));
      }
    }
    for (Map.Entry<NodeImageStore, Image> one : found.entrySet()) {
      one.getKey().remove(one.getValue(), name);
    }
    return found.keySet().stream().map(NodeImageStore::node).toList();
  }

  @Override
  public void close() {
    nodes.forEach(NodeImageStore::close);
  }
}
