package kontiki.node.proxy.network;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks for a CNI plugin where people install one. Its file counts if it was written since the
 * machine is a node, its name begins with 00 to 10, and its programs are there: machines keep files
 * of earlier clusters, and of engines for other containers. For one thread.
 */
public final class OtherPlugins {
  /** In the engine's folder of programs; files that are older than this one do not count. */
  private static final String SINCE = ".since";

  private static final Pattern NAME = Pattern.compile("(0[0-9]|10)-.*\\.(conf|conflist|json)");
  private static final Logger LOG = LoggerFactory.getLogger(OtherPlugins.class);

  private final Path configurations;
  private final Path programs;
  private final Path enginePrograms;
  private final Map<Path, String> told = new HashMap<>();
  private Optional<OtherPlugin> found = Optional.empty();

  /**
   * Finds none until {@link #prepare} was called.
   *
   * @param configurations such as {@code /etc/cni/net.d}
   * @param programs such as {@code /opt/cni/bin}
   * @param enginePrograms the one folder in which the engine looks for programs
   */
  public OtherPlugins(Path configurations, Path programs, Path enginePrograms) {
    this.configurations = configurations;
    this.programs = programs;
    this.enginePrograms = enginePrograms;
  }

  /** Makes the engine's folder, with links to the standard programs; before any pod runs. */
  public static void prepare(Path enginePrograms, Path standard) throws IOException {
    Files.createDirectories(enginePrograms);
    link(enginePrograms, standard);
    if (!Files.exists(enginePrograms.resolve(SINCE))) {
      Files.createFile(enginePrograms.resolve(SINCE));
    }
  }

  private static void link(Path enginePrograms, Path from) throws IOException {
    for (Path program : files(from)) {
      Path link = enginePrograms.resolve(program.getFileName());
      if (!Files.exists(link)) {
        // One whose program is gone.
        Files.deleteIfExists(link);
        Files.createSymbolicLink(link, program.toAbsolutePath());
      }
    }
  }

  private static List<Path> files(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (Stream<Path> all = Files.list(folder)) {
      return all.filter(Files::isRegularFile).sorted().toList();
    }
  }

  /**
   * The one that counts now, with its programs where the engine finds them. A file that cannot be
   * used, as while it is written, changes nothing. None takes encryption away.
   */
  public Optional<OtherPlugin> find(PodNetworkSetting setting) throws IOException {
    Optional<Path> file = first();
    if (file.isEmpty()) {
      found = Optional.empty();
    } else if (setting.mode() == PodNetworkMode.ENCRYPTED) {
      tell(file.get(), "the pod network is 'encrypted'; choose another one with --pod-network");
      found = Optional.empty();
    } else {
      read(file.get());
    }
    return found;
  }

  private Optional<Path> first() throws IOException {
    Path since = enginePrograms.resolve(SINCE);
    for (Path file : Files.exists(since) ? files(configurations) : List.<Path>of()) {
      if (NAME.matcher(file.getFileName().toString()).matches()) {
        if (Files.getLastModifiedTime(file).compareTo(Files.getLastModifiedTime(since)) >= 0) {
          return Optional.of(file);
        }
        tell(file, "it is older than this node; touch it if it is meant");
      }
    }
    return Optional.empty();
  }

  private void read(Path file) throws IOException {
    OtherPlugin plugin;
    try {
      plugin = OtherPlugin.of(Files.readAllBytes(file));
    } catch (IllegalArgumentException | TreeSyntaxException malformed) {
      tell(file, String.valueOf(malformed.getMessage()));
      return;
    }
    link(enginePrograms, programs);
    List<String> missing = new ArrayList<>(plugin.programs());
    files(enginePrograms).forEach(one -> missing.removeIf(one.getFileName().toString()::equals));
    if (missing.isEmpty()) {
      told.remove(file);
      found = Optional.of(plugin);
    } else {
      tell(file, "install " + String.join(", ", missing) + " in " + programs);
    }
  }

  private void tell(Path file, String reason) {
    if (!reason.equals(told.put(file, reason))) {
      LOG.warn("a CNI configuration does not count: file={} reason=\"{}\"", file, reason);
    }
  }
}
