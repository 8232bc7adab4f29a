package kontiki.node.setup.maintenance.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import kontiki.base.files.DurableFiles;
import kontiki.node.setup.host.images.HostImageStore;
import kontiki.node.setup.host.system.Command;
import kontiki.node.setup.host.system.DirectoryTrees;
import kontiki.node.setup.host.system.LocalHost;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ComponentArguments;

/**
 * What a backup has of a host besides its volumes: its spec, its node settings, the files that its
 * component flags name, and on request its loaded images.
 *
 * @param directory where they are staged or extracted
 */
public record HostFiles(Path directory) {
  private static final String SPEC = "cluster.json";
  private static final String SETTINGS = "node-settings";
  private static final String FILES = "files";
  private static final String IMAGES = "images.tar";

  /** A larger file is not configuration. */
  private static final long MAX_FILE_BYTES = 16 << 20;

  /** Flags that name what a component writes. */
  private static final Pattern OUTPUT_FLAG = Pattern.compile(".*log-(path|file|outputs)");

  /** Copies the host's files to an empty directory. */
  static void stage(ClusterSpec spec, Path directory, boolean withImages) throws IOException {
    ClusterDataDirLayout layout = spec.layout();
    Files.copy(layout.spec(), directory.resolve(SPEC));
    copyMissing(layout.nodeSettings(), directory.resolve(SETTINGS));
    for (Path file : namedByFlags(spec)) {
      if (Files.isRegularFile(file) && Files.size(file) <= MAX_FILE_BYTES) {
        copyFile(file.toRealPath(), Path.of(directory.resolve(FILES).toString() + file));
      }
    }
    if (withImages && spec.runsNodes()) {
      exportImages(spec, directory.resolve(IMAGES));
    }
  }

  private static List<Path> namedByFlags(ClusterSpec spec) {
    return spec.arguments().byComponent().values().stream()
        .flatMap(List::stream)
        .filter(flag -> !OUTPUT_FLAG.matcher(ComponentArguments.name(flag)).matches())
        .flatMap(flag -> Arrays.stream(flag.split("[=,]", -1)).skip(1))
        .filter(value -> value.startsWith("/"))
        .map(value -> Path.of(value).normalize())
        .distinct()
        .toList();
  }

  private static void exportImages(ClusterSpec spec, Path archive) throws IOException {
    String node = spec.localNodes().getFirst().name();
    List<String> names;
    try (HostImageStore images = HostImageStore.connect(spec)) {
      names =
          images.list().stream()
              .filter(
                  row -> row.source() == HostImageStore.Source.LOADED && row.nodes().contains(node))
              .map(HostImageStore.ImageRow::name)
              .filter(name -> name.contains("/"))
              .toList();
    }
    if (!names.isEmpty()) {
      List<String> command = new ArrayList<>(List.of("ctr", "--namespace", "k8s.io", "--address"));
      command.addAll(List.of(spec.layout().runtimeSocket(node).toString(), "images", "export"));
      command.add(archive.toString());
      command.addAll(names);
      var _ = Command.of(command).runOn(new LocalHost());
    }
  }

  public ClusterSpec spec() throws IOException {
    return ClusterSpec.read(directory.resolve(SPEC))
        .orElseThrow(() -> new IOException("the backup lacks the host's " + SPEC));
  }

  /** Returns the archive of the loaded images, if the backup has one. */
  public Optional<Path> images() {
    return Optional.of(directory.resolve(IMAGES)).filter(Files::exists);
  }

  /**
   * Puts the settings and files in place. Returns those that exist with other content, and stay.
   */
  public List<Path> restore(ClusterDataDirLayout layout) throws IOException {
    List<Path> kept =
        new ArrayList<>(copyMissing(directory.resolve(SETTINGS), layout.nodeSettings()));
    for (Path file : namedByFlags(spec())) {
      kept.addAll(copyMissing(Path.of(directory.resolve(FILES).toString() + file), file));
    }
    return kept;
  }

  /** Copies a file or a tree. Returns the files that the target has with other content. */
  private static List<Path> copyMissing(Path source, Path target) throws IOException {
    List<Path> kept = new ArrayList<>();
    if (Files.isDirectory(source, LinkOption.NOFOLLOW_LINKS)) {
      for (Path entry : DirectoryTrees.list(source)) {
        kept.addAll(copyMissing(entry, target.resolve(source.relativize(entry))));
      }
    } else if (Files.isRegularFile(source) && !Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
      copyFile(source.toRealPath(), target);
    } else if (Files.isRegularFile(source) && Files.mismatch(source, target) >= 0) {
      kept.add(target);
    }
    return kept;
  }

  private static void copyFile(Path source, Path target) throws IOException {
    Files.createDirectories(Objects.requireNonNull(target.getParent()));
    Path partial = target.resolveSibling("." + target.getFileName() + ".part");
    Files.copy(
        source, partial, StandardCopyOption.COPY_ATTRIBUTES, StandardCopyOption.REPLACE_EXISTING);
    DurableFiles.sync(partial);
    Files.move(partial, target, StandardCopyOption.ATOMIC_MOVE);
  }
}
