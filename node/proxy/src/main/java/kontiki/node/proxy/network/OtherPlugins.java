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
 * Detects a third-party CNI plugin in the standard directories. A configuration file is used only
 * if it was written after the host became a node, its name starts with 00 to 10, and its binaries
 * are installed, because hosts keep files from earlier clusters and other container runtimes. Not
 * thread-safe.
 */
public final class OtherPlugins {
  /** A marker in the runtime's CNI binary directory. Older configuration files are ignored. */
  private static final String SINCE = ".since";

  private static final Pattern NAME = Pattern.compile("(0[0-9]|10)-.*\\.(conf|conflist|json)");
  private static final Logger LOG = LoggerFactory.getLogger(OtherPlugins.class);

  private final Path configurations;
  private final Path programs;
  private final Path enginePrograms;
  private final Map<Path, String> told = new HashMap<>();
  private Optional<OtherPlugin> found = Optional.empty();

  /**
   * Creates a detector, which finds nothing until {@link #prepare} has been called.
   *
   * @param configurations such as {@code /etc/cni/net.d}
   * @param programs such as {@code /opt/cni/bin}
   * @param enginePrograms the only directory in which the container runtime looks for CNI binaries
   */
  public OtherPlugins(Path configurations, Path programs, Path enginePrograms) {
    this.configurations = configurations;
    this.programs = programs;
    this.enginePrograms = enginePrograms;
  }

  /**
   * Creates the runtime's CNI binary directory, with links to the standard plugins. Call it before
   * any pod runs.
   */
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
        // Replaces a dangling link.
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
   * Returns the active plugin, after linking its binaries for the runtime. An unusable file, such
   * as a partly written one, leaves the result unchanged. No plugin may replace an encrypted pod
   * network.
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
        tell(file, "it is older than this node; touch the file to use it");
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
      LOG.warn("ignoring CNI configuration: file={} reason=\"{}\"", file, reason);
    }
  }
}
