package kontiki.node.proxy.network;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import kontiki.base.files.DurableFiles;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a node's CNI configuration twice: for the container runtime, and in the standard
 * directory, where the agents of chained plugins add their entries. Not thread-safe.
 */
public final class CniConfigFiles {
  /**
   * The name in the standard directory. After a rollback, an earlier release would take a file that
   * starts with 10- for another plugin's, and remove its routes.
   */
  public static final String STANDARD_NAME = "11-kontiki.conflist";

  static final String NAME = "10-kontiki.conflist";

  private static final Logger LOG = LoggerFactory.getLogger(CniConfigFiles.class);

  private final Path runtimeFile;
  private final Path standardFile;
  private String loggedProblem = "";

  /** The directories may be the same. */
  public CniConfigFiles(Path runtimeDir, Path standardDir) {
    runtimeFile = runtimeDir.resolve(NAME);
    standardFile =
        standardDir.equals(runtimeDir) ? runtimeFile : standardDir.resolve(STANDARD_NAME);
  }

  /**
   * Updates the files. A problem with the standard directory is logged, since pods can run without
   * it.
   *
   * @param builtIn the configuration of the built-in pod network
   * @param other the plugin that the runtime should call instead
   */
  void write(String builtIn, Optional<ExternalCniPlugin> other) throws IOException {
    Optional<JsonObject> standard = Optional.empty();
    try {
      standard = Optional.of(read(standardFile));
      if (!standardFile.equals(runtimeFile)) {
        updateStandardFile(builtIn, standard.get(), other);
      }
      loggedProblem = "";
    } catch (IOException | TreeSyntaxException problem) {
      if (!problem.toString().equals(loggedProblem)) {
        loggedProblem = problem.toString();
        LOG.warn(
            "cannot update CNI configuration: file={} reason=\"{}\"", standardFile, loggedProblem);
      }
    }
    // While an agent is writing the standard file, its plugin stays in the chain.
    String chain = withChainedPlugins(builtIn, standard.orElseGet(this::lastWritten));
    write(runtimeFile, other.map(ExternalCniPlugin::configuration).orElse(chain));
  }

  /** Deletes both files, so that the runtime reports that its network is not ready. */
  void delete() throws IOException {
    Files.deleteIfExists(runtimeFile);
    Files.deleteIfExists(standardFile);
  }

  private void updateStandardFile(
      String builtIn, JsonObject current, Optional<ExternalCniPlugin> other) throws IOException {
    String wanted = withChainedPlugins(builtIn, current);
    if (other.filter(ExternalCniPlugin::replacesPodNetwork).isPresent()) {
      // No agent should edit a file that is not in use.
      Files.deleteIfExists(standardFile);
    } else if (!Json.parseObject(wanted).equals(current)) {
      write(standardFile, wanted);
    } else {
      restrict(standardFile);
    }
  }

  private JsonObject lastWritten() {
    try {
      return read(runtimeFile);
    } catch (IOException | TreeSyntaxException damaged) {
      LOG.warn(
          "replacing CNI configuration: file={} reason=\"{}\"", runtimeFile, damaged.toString());
      return JsonObject.of();
    }
  }

  private static JsonObject read(Path file) throws IOException {
    return Files.exists(file) ? Json.parseObject(Files.readAllBytes(file)) : JsonObject.of();
  }

  private static String withChainedPlugins(String builtIn, JsonObject current) {
    JsonObject merged = Json.parseObject(builtIn);
    List<String> own = merged.objects("plugins").stream().map(CniConfigFiles::type).toList();
    List<JsonObject> chained =
        current.objects("plugins").stream().filter(one -> !own.contains(type(one))).toList();
    if (chained.isEmpty() || !CniConfiguration.NETWORK_NAME.equals(current.string("name"))) {
      return builtIn;
    }
    merged.ensureList("plugins").addAll(chained);
    return new String(Json.writeIndented(merged), StandardCharsets.UTF_8);
  }

  private static String type(JsonObject plugin) {
    return plugin.string("type", "");
  }

  private static void write(Path file, String text) throws IOException {
    byte[] content = text.getBytes(StandardCharsets.UTF_8);
    if (!Files.exists(file) || !Arrays.equals(Files.readAllBytes(file), content)) {
      Files.createDirectories(file.toAbsolutePath().resolveSibling(""));
      DurableFiles.write(file, content, DurableFiles.OWNER_ONLY);
      LOG.info("CNI configuration written: file={}", file);
    }
    restrict(file);
  }

  /** An earlier release, or the agent of a chained plugin, may have let all users read the file. */
  private static void restrict(Path file) throws IOException {
    if (!DurableFiles.OWNER_ONLY.containsAll(Files.getPosixFilePermissions(file))) {
      Files.setPosixFilePermissions(file, DurableFiles.OWNER_ONLY);
    }
  }
}
