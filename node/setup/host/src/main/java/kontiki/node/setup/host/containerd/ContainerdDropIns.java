package kontiki.node.setup.host.containerd;

import static kontiki.node.setup.host.containerd.ContainerdConfiguration.CRI;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import kontiki.base.text.Units;
import kontiki.node.setup.host.registry.PrivateFiles;
import kontiki.node.setup.host.system.DirectoryTrees;
import kontiki.node.setup.host.system.ErrorText;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.dataformat.toml.TomlMapper;

/**
 * Users' additions to the configuration of a node's containerd. They are merged here, key by key,
 * because {@code imports} in containerd 1.x replaces a plugin's whole table. Changed files are
 * checked once; if they are rejected, the last accepted ones stay in effect.
 */
public final class ContainerdDropIns {
  /** Located in node-settings for all nodes on the host, and in node-settings/NODE for one node. */
  public static final String DIRECTORY = "containerd.conf.d";

  /** The default snapshotter. */
  public static final String OVERLAYFS = "overlayfs";

  private static final int MAX_FILE_BYTES = 256 << 10;

  /** The supervisor, the kubelet and the pod network depend on these. */
  private static final List<List<String>> RESERVED =
      List.of(
          List.of("root"),
          List.of("state"),
          List.of("imports"),
          List.of("grpc", "address"),
          List.of("plugins", CRI, "sandbox_image"),
          List.of("plugins", CRI, "enable_tls_streaming"),
          List.of("plugins", CRI, "x509_key_pair_streaming"),
          List.of("plugins", CRI, "stream_server_address"),
          List.of("plugins", CRI, "netns_mounts_under_state_dir"),
          List.of("plugins", CRI, "cni", "bin_dir"),
          List.of("plugins", CRI, "cni", "conf_dir"),
          List.of("plugins", CRI, "registry", "config_path"));

  private final ClusterDataDirLayout layout;
  private final String node;
  private final Path stateFile;

  public ContainerdDropIns(ClusterDataDirLayout layout, String node) {
    this.layout = layout;
    this.node = node;
    this.stateFile = layout.node(node).resolve("containerd-drop-ins.json");
  }

  /** Returns Kontiki's configuration with the accepted drop-ins merged into it. */
  public JsonObject applyTo(JsonObject base) throws IOException {
    List<Path> files = files();
    StringBuilder versions = new StringBuilder();
    for (Path file : files) {
      versions.append(
          "%s %s %d;".formatted(file, Files.getLastModifiedTime(file), Files.size(file)));
    }
    JsonObject state = state();
    if (!state.string("checked", "").contentEquals(versions)) {
      state.put("checked", versions.toString()).remove("error");
      try {
        state.put("accepted", check(files, base));
      } catch (RejectedException rejected) {
        if (!Files.exists(stateFile)) {
          // A new node would run its pods without the files, which may choose a sandboxed runtime.
          throw new IOException(rejected.getMessage() + ". Correct or delete the file", rejected);
        }
        state.put("error", rejected.getMessage());
      }
      PrivateFiles.write(stateFile, Json.writeIndented(state));
    }
    return merge(base.deepCopy(), state.ensureObject("accepted"));
  }

  /** Returns the snapshotter that is in effect, or that the files choose before the first start. */
  public String snapshotter() throws IOException {
    JsonObject additions = state().ensureObject("accepted");
    try {
      for (Path file : Files.exists(stateFile) ? List.<Path>of() : files()) {
        merge(additions, read(file));
      }
    } catch (RejectedException reportedAtStart) {
      return OVERLAYFS;
    }
    return additions.at("plugins", CRI, "containerd", "snapshotter") instanceof String chosen
        ? chosen
        : OVERLAYFS;
  }

  /** Returns why the current files are not in effect; empty if they are. */
  public Optional<String> error() throws IOException {
    return Optional.ofNullable(state().string("error"))
        .map(error -> error + ". containerd keeps its previous configuration until this is fixed");
  }

  private JsonObject check(List<Path> files, JsonObject base)
      throws IOException, RejectedException {
    JsonObject additions = JsonObject.of();
    for (Path file : files) {
      merge(additions, read(file));
    }
    if (!additions.isEmpty()) {
      Optional<String> failure =
          new ContainerdConfigValidator(layout.node(node).resolve("trial"))
              .validate(merge(base.deepCopy(), additions));
      if (failure.isPresent()) {
        throw new RejectedException(
            files.stream().map(Path::toString).collect(Collectors.joining(", ")), failure.get());
      }
    }
    return additions;
  }

  private static JsonObject read(Path file) throws IOException, RejectedException {
    if (Files.size(file) > MAX_FILE_BYTES) {
      throw new RejectedException(file, "it is larger than " + Units.formatSize(MAX_FILE_BYTES));
    }
    JsonObject table;
    try {
      String text = PrivateFiles.readText(file).replaceFirst("^\\x{FEFF}", "");
      Map<?, ?> parsed = new TomlMapper().readValue(text, Map.class);
      table = Json.parseObject(new JsonMapper().writeValueAsBytes(parsed));
    } catch (JacksonException malformed) {
      int line = malformed.getLocation() == null ? 0 : malformed.getLocation().getLineNr();
      throw new RejectedException(
          file,
          "invalid TOML"
              + (line > 0 ? " in line " + line : "")
              + ": "
              + ErrorText.oneLine(malformed.getOriginalMessage()));
    } catch (TreeSyntaxException unsupported) {
      throw new RejectedException(file, String.valueOf(unsupported.getMessage()));
    }
    if (!Objects.equals(Objects.requireNonNullElse(table.remove("version"), 2L), 2L)) {
      throw new RejectedException(
          file, "use version 2 of the format, with [plugins.\"" + CRI + "\"], on any containerd");
    }
    for (List<String> path : RESERVED) {
      if (table.at(path.toArray(String[]::new)) != null) {
        throw new RejectedException(file, "remove " + path.getLast() + ", which Kontiki sets");
      }
    }
    return table;
  }

  /** Merges tables recursively. Any other value, including an array, replaces the earlier one. */
  private static JsonObject merge(JsonObject into, JsonObject from) {
    from.forEach((key, value) -> {
      if (value instanceof JsonObject table && into.get(key) instanceof JsonObject earlier) {
        merge(earlier, table);
      } else {
        into.put(key, JsonObject.deepCopyOf(value));
      }
    });
    return into;
  }

  /** Returns the files for all nodes on the host, then those for this node, each sorted by name. */
  private List<Path> files() throws IOException {
    List<Path> files = new ArrayList<>();
    for (Path directory : directories()) {
      DirectoryTrees.list(directory).stream()
          .filter(file -> String.valueOf(file.getFileName()).matches("[^.].*\\.toml"))
          .filter(Files::isRegularFile)
          .forEach(files::add);
    }
    return files;
  }

  public List<Path> directories() {
    Path settings = layout.nodeSettings();
    return List.of(settings.resolve(DIRECTORY), settings.resolve(node).resolve(DIRECTORY));
  }

  private JsonObject state() throws IOException {
    byte[] text = PrivateFiles.read(stateFile);
    try {
      return text.length == 0 ? JsonObject.of() : Json.parseObject(text);
    } catch (TreeSyntaxException malformed) {
      throw new IOException(stateFile + " is damaged: delete it", malformed);
    }
  }

  private static final class RejectedException extends Exception {
    private static final long serialVersionUID = 1;

    RejectedException(Object files, String reason) {
      super(files + ": " + reason);
    }
  }
}
