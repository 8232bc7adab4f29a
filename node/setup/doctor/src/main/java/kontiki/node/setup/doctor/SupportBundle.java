package kontiki.node.setup.doctor;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import kontiki.base.Release;
import kontiki.base.files.DurableFiles;
import kontiki.base.process.CommandRunner;
import kontiki.node.setup.host.registry.RegistrySettings;
import kontiki.node.setup.host.registry.RegistrySettingsStore;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ComponentArguments;
import kontiki.node.setup.supervisor.ClusterLocator;
import kontiki.node.setup.supervisor.ProcessTopology;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonArray;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.client.ApiException;
import kontiki.orchestrator.client.KubeConfig;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.PkiException;

/**
 * Writes a ZIP archive for a bug report. It reads only the sources that this class names, and
 * redacts all of them. A source that cannot be read is listed in {@code missing.txt}. Not
 * thread-safe.
 */
public final class SupportBundle {
  static final int MAX_FILE_BYTES = 1 << 20;
  static final int MAX_TOTAL_BYTES = 32 << 20;

  private static final Map<String, String> HOST_COMMANDS =
      new TreeMap<>(
          Map.of(
              "kernel",
              "uname -srvm",
              "system",
              "cat /etc/os-release /proc/loadavg /proc/meminfo",
              "containerd",
              "containerd --version",
              "addresses",
              "ip address",
              "routes",
              "ip route",
              "routes-ipv6",
              "ip -6 route",
              "nftables",
              "nft list tables"));

  private interface Source {
    String read() throws IOException;
  }

  private final ClusterDataDirLayout layout;
  private final SecretRedactor redactor;
  private final ByteArrayOutputStream archive = new ByteArrayOutputStream();
  private final ZipOutputStream zip = new ZipOutputStream(archive);
  private final List<String> missing = new ArrayList<>();
  private int totalBytes;

  /** Fails if the registry settings are unreadable, because their passwords cannot be redacted. */
  public SupportBundle(Path dataDirectory) throws IOException {
    layout = new ClusterDataDirLayout(dataDirectory);
    RegistrySettingsStore registries = new RegistrySettingsStore(layout);
    List<RegistrySettings> settings =
        List.of(registries.clusterSettings(), registries.hostSettings());
    redactor = new SecretRedactor(settings);
  }

  /**
   * Runs once. Only the owner can read the file.
   *
   * @param checks the output of the doctor's checks
   * @param kubeconfig credentials to use instead of this host's
   */
  public void write(Path file, String checks, Optional<KubeConfig> kubeconfig) throws IOException {
    try (zip) {
      add("version.txt", () -> Release.current() + ", Java " + Runtime.version() + "\n");
      add("doctor.txt", () -> checks);
      for (Map.Entry<String, String> command : HOST_COMMANDS.entrySet()) {
        add(
            "host/" + command.getKey() + ".txt",
            () -> CommandRunner.run(command.getValue().split(" ")));
      }
      Optional<ClusterSpec> spec = ClusterLocator.find(layout.root());
      if (spec.isPresent()) {
        add("cluster.json", this::settingsWithoutFlagValues);
        add("state.json", () -> tail(layout.state()));
        addObjects(spec.get(), kubeconfig);
        addLogs(spec.get());
      }
      String notes = redactor.redact(String.join("\n", missing) + "\n");
      put("missing.txt", notes.getBytes(StandardCharsets.UTF_8));
    }
    DurableFiles.write(file, archive.toByteArray(), DurableFiles.OWNER_ONLY);
  }

  /** The values of component flags and JVM options can be passwords. */
  private String settingsWithoutFlagValues() throws IOException {
    JsonObject json = Json.parseObject(Files.readAllBytes(layout.spec()));
    JsonObject arguments = json.ensureObject("arguments");
    for (String component : List.copyOf(arguments.keys())) {
      List<String> names =
          arguments.strings(component).stream().map(ComponentArguments::name).toList();
      arguments.put(component, JsonArray.copyOf(names));
    }
    return new String(Json.writeIndented(json), StandardCharsets.UTF_8);
  }

  private void addObjects(ClusterSpec spec, Optional<KubeConfig> kubeconfig) throws IOException {
    try (DoctorApiClient api = new DoctorApiClient(spec, kubeconfig)) {
      try {
        api.connect();
        var _ = api.get("/version");
      } catch (IOException | ApiException | PkiException unavailable) {
        missing.add("objects: " + unavailable.getMessage());
        return;
      }
      for (String collection : ObjectTables.COLLECTIONS) {
        String name = "objects" + collection.substring(collection.lastIndexOf('/')) + ".tsv";
        addRedacted(
            name,
            () -> {
              ObjectTables.Table table =
                  ObjectTables.list(api, collection, redactor, MAX_FILE_BYTES);
              if (!table.omitted().isEmpty()) {
                missing.add(name + ": rows that did not fit, by namespace: " + table.omitted());
              }
              return table.text();
            });
      }
    }
  }

  /** Other files in the log directory are left out: an audit log can have the data of Secrets. */
  private void addLogs(ClusterSpec spec) throws IOException {
    List<Path> logs =
        new ArrayList<>(List.of(layout.log(ProcessTopology.SUPERVISOR), layout.log("upgrade")));
    try {
      new ProcessTopology(spec, PkiDirectory.open(layout.pki()))
          .processes()
          .forEach(process -> logs.add(process.log()));
    } catch (PkiException incomplete) {
      missing.add("component logs: " + incomplete.getMessage());
    }
    for (Path log : logs) {
      String name = String.valueOf(log.getFileName());
      if (Files.isRegularFile(log, LinkOption.NOFOLLOW_LINKS) && !name.startsWith("backup")) {
        add("log/" + name, () -> tail(log));
      }
    }
  }

  /** Returns the last whole lines of a file that fit into an entry. */
  private static String tail(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
      long skipped = in.skip(Math.max(0, Files.size(file) - MAX_FILE_BYTES));
      String text = new String(in.readNBytes(MAX_FILE_BYTES), StandardCharsets.UTF_8);
      return skipped == 0 ? text : text.replaceFirst("^[^\n]*+\n?", "");
    }
  }

  private void add(String name, Source source) throws IOException {
    addRedacted(name, () -> redactor.redact(source.read()));
  }

  /** Adds text that is already redacted. */
  private void addRedacted(String name, Source source) throws IOException {
    if (totalBytes + 2 * MAX_FILE_BYTES > MAX_TOTAL_BYTES) {
      missing.add(name + ": the archive is full");
      return;
    }
    String text;
    try {
      text = source.read();
    } catch (IOException | ApiException failed) {
      missing.add(name + ": " + failed);
      return;
    }
    byte[] content = text.getBytes(StandardCharsets.UTF_8);
    if (content.length > MAX_FILE_BYTES) {
      missing.add(name + ": only the last " + MAX_FILE_BYTES + " bytes that were read");
    }
    put(name, content);
  }

  private void put(String name, byte[] content) throws IOException {
    int length = Math.min(content.length, MAX_FILE_BYTES);
    zip.putNextEntry(new ZipEntry("kontiki-bundle/" + name));
    zip.write(content, content.length - length, length);
    totalBytes += length;
  }
}
