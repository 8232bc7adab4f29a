package kontiki.node.host.backup;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.base.process.CommandRunner;
import kontiki.node.host.machine.DirectoryTrees;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;

/**
 * Runs restic on one repository. Reads take no lock, so they work with read-only credentials. Call
 * it from a platform thread: restic is interrupted when that thread exits.
 */
final class Restic {
  private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(45);
  private static final Pattern VERSION = Pattern.compile("restic (\\d{1,4})\\.(\\d{1,4})");
  private static final int OLDEST_VERSION = 14;
  private static final int FIRST_VERSION_WITH_SPARSE = 15;

  /** restic saved a snapshot, but could not read every file. */
  private static final int EXIT_INCOMPLETE = 3;

  /**
   * A tenant can replace a directory with a link while it is read. On this mount, which only restic
   * sees, the kernel follows no link.
   */
  private static final String WITHOUT_LINKS =
      """
      mount --rbind -o ro,nosymfollow "$0" "$0" && cd "$0" || exit 1
      case $(findmnt -no VFS-OPTIONS "$0") in *nosymfollow*) exec "$@" ;; esac
      echo 'backups need the mount option nosymfollow: Linux 5.10 and util-linux 2.38 or later' >&2
      exit 1
      """;

  /** A snapshot in the repository, with the absolute paths that it was made from. */
  record Snapshot(String id, List<String> tags, List<String> paths) {
    /** Returns whether this is the snapshot with that ID prefix, and has the top-level entry. */
    boolean has(String shortId, String entry) {
      return id.startsWith(shortId) && paths.stream().anyMatch(one -> one.endsWith("/" + entry));
    }

    /** Returns the value of the tag NAME=VALUE, or an empty string. */
    String tag(String name) {
      return tags.stream()
          .filter(tag -> tag.startsWith(name + "="))
          .map(tag -> tag.substring(name.length() + 1))
          .findFirst()
          .orElse("");
    }

    long number(String name) {
      return tag(name).matches("\\d{1,18}") ? Long.parseLong(tag(name)) : 0;
    }
  }

  /**
   * A new snapshot.
   *
   * @param addedBytes the size of its new data, before compression
   * @param readError why a file is missing from it; empty if it is complete
   */
  record Saved(String id, long bytes, long addedBytes, String readError) {}

  private final Destination destination;
  private final String repository;
  private final String password;
  private final Path cache;
  private final Consumer<String> progress;

  Restic(
      Destination destination,
      String repository,
      String password,
      Path cache,
      Consumer<String> progress) {
    this.destination = destination;
    this.repository = repository;
    this.password = password;
    this.cache = cache;
    this.progress = progress;
  }

  /** Returns the minor version of restic 0.x, or throws if restic is missing or too old. */
  static int version() throws IOException {
    Matcher version =
        VERSION.matcher(CommandRunner.tryRun("", List.of("env", "restic", "version")).output());
    int number =
        version.find()
            ? 1000 * Integer.parseInt(version.group(1)) + Integer.parseInt(version.group(2))
            : 0;
    if (number < OLDEST_VERSION) {
      throw new IOException(
          "restic 0.14 or later is not installed: run 'apt install --no-remove restic'");
    }
    return number;
  }

  /** Opens the repository and returns its encryption key. */
  String open() throws IOException {
    var _ = version();
    return parse(run(OPEN_TIMEOUT, "opening", "--no-lock", "cat", "masterkey").output())
        .string("encrypt", "");
  }

  /** Like {@link #open}, but creates a missing repository. restic never replaces one. */
  String openOrCreate() throws IOException {
    try {
      return open();
    } catch (MonitoredProcess.FailedException notOpened) {
      try {
        var _ = run(OPEN_TIMEOUT, "creating", "init");
      } catch (IOException notCreated) {
        throw new IOException(notOpened.getMessage() + "; " + notCreated.getMessage(), notCreated);
      }
      return open();
    }
  }

  /** Removes the locks of processes that no longer run, and their temporary files. */
  void unlock() throws IOException {
    DirectoryTrees.delete(cache.resolve("tmp"));
    var _ = run(OPEN_TIMEOUT, "unlocking", "unlock");
  }

  /** Saves entries of a directory, which become the top level of the snapshot. */
  Saved backup(Path directory, List<String> entries, List<String> tags, Duration timeout)
      throws IOException {
    List<String> arguments =
        new ArrayList<>(List.of("backup", "--json", "--one-file-system", "--host", "kontiki"));
    tags.forEach(tag -> arguments.add("--tag=" + tag));
    arguments.addAll(entries);
    List<String> command = new ArrayList<>(List.of("unshare", "--mount", "--propagation=slave"));
    command.addAll(List.of("sh", "-c", WITHOUT_LINKS, directory.toRealPath().toString()));
    command.addAll(command(arguments));
    MonitoredProcess.Result result = start(command, "writing to").await(timeout, EXIT_INCOMPLETE);
    JsonObject summary = parse(result.output().lines().reduce("", (_, last) -> last));
    String id = summary.string("snapshot_id", "");
    if (id.isEmpty()) {
      throw new IOException("restic saved no snapshot in " + repository + ": " + result.error());
    }
    return new Saved(
        id,
        summary.integer("total_bytes_processed", 0),
        summary.integer("data_added", 0),
        result.exitCode() == 0 ? "" : result.error());
  }

  List<Snapshot> snapshots() throws IOException {
    String list = run("listing", "--no-lock", "snapshots", "--json").output();
    return parse("{\"items\":" + list + "}").objects("items").stream()
        .map(one -> new Snapshot(one.string("id", ""), one.strings("tags"), one.strings("paths")))
        .toList();
  }

  /** Reads a small text file at the top level of a snapshot. */
  String read(String snapshot, String name) throws IOException {
    return run("reading", "--no-lock", "dump", "--", snapshot, "/" + name).output();
  }

  /**
   * Extracts a snapshot and syncs it to disk.
   *
   * @param entries the top-level entries to extract; empty for all
   */
  void restore(String snapshot, List<String> entries, Path target) throws IOException {
    List<String> arguments = new ArrayList<>(List.of("--no-lock", "restore", "--target=" + target));
    entries.forEach(entry -> arguments.add("--include=/" + entry));
    if (version() >= FIRST_VERSION_WITH_SPARSE) {
      arguments.add("--sparse");
    }
    arguments.addAll(List.of("--", snapshot));
    var _ = run("restoring from", arguments.toArray(String[]::new));
    MonitoredProcess.run(List.of("sync", "--file-system", target.toString()));
  }

  /** Deletes snapshots, and the data that only they use. */
  void forget(List<String> snapshots) throws IOException {
    if (!snapshots.isEmpty()) {
      List<String> arguments = new ArrayList<>(List.of("forget", "--prune"));
      arguments.addAll(snapshots);
      var _ = run("deleting old backups in", arguments.toArray(String[]::new));
    }
  }

  /** Reads all data of the repository, and throws if any is damaged. */
  void check() throws IOException {
    var _ = run("verifying", "--no-lock", "check", "--read-data");
  }

  private MonitoredProcess.Result run(String activity, String... arguments) throws IOException {
    return run(MonitoredProcess.NO_TIMEOUT, activity, arguments);
  }

  private MonitoredProcess.Result run(Duration timeout, String activity, String... arguments)
      throws IOException {
    return start(command(List.of(arguments)), activity).await(timeout, 0);
  }

  private List<String> command(List<String> arguments) throws IOException {
    List<String> command =
        new ArrayList<>(List.of("restic", "--quiet", "--password-file=/dev/stdin"));
    command.addAll(List.of("--repo=" + repository, "--cache-dir=" + cache));
    if (!destination.caPem().isEmpty()) {
      Path ca = Files.createDirectories(cache).resolve("ca.crt");
      command.add("--cacert=" + Files.writeString(ca, destination.caPem()));
    }
    command.addAll(arguments);
    return command;
  }

  private MonitoredProcess start(List<String> command, String activity) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command);
    Map<String, String> environment = builder.environment();
    environment.keySet().removeIf(name -> name.matches("(?i)(RESTIC|AWS)_.*|.*_PROXY"));
    environment.putAll(destination.environment());
    environment.put("TMPDIR", Files.createDirectories(cache.resolve("tmp")).toString());
    // restic's memory grows with the number of CPUs that it uses.
    environment.put("GOMAXPROCS", "" + Math.min(4, Runtime.getRuntime().availableProcessors()));
    MonitoredProcess process = new MonitoredProcess(builder, activity + " " + repository, progress);
    try (OutputStream input = process.input()) {
      input.write(password.getBytes(StandardCharsets.UTF_8));
    } catch (IOException exitedEarly) {
      var _ = process.await(OPEN_TIMEOUT, 0);
      throw exitedEarly;
    }
    return process;
  }

  private JsonObject parse(String text) throws IOException {
    try {
      return Json.parseObject(text);
    } catch (TreeSyntaxException malformed) {
      throw new IOException("restic's output for " + repository + " is not JSON", malformed);
    }
  }
}
