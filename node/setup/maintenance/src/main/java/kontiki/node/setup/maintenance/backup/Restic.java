package kontiki.node.setup.maintenance.backup;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.base.process.Distribution;
import kontiki.base.time.Deadline;
import kontiki.base.time.TimedOutException;
import kontiki.node.setup.host.system.Command;
import kontiki.node.setup.host.system.ErrorText;
import kontiki.node.setup.host.system.Host;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.tree.JsonLimits;
import kontiki.orchestrator.api.tree.JsonObject;
import kontiki.orchestrator.api.tree.TreeSyntaxException;
import org.jspecify.annotations.Nullable;

/**
 * Runs restic on one repository. Reads take no lock, so they work with read-only credentials. Call
 * it from a platform thread: restic is interrupted when that thread exits.
 */
public final class Restic {
  /** The share of {@link #check} that reads everything. */
  public static final int ALL_DATA = 0;

  /** Into how many shares {@link #check} divides the data. */
  static final int SHARES = 30;

  private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(45);
  private static final Pattern VERSION = Pattern.compile("restic (\\d{1,4})\\.(\\d{1,4})\\S*");
  private static final Pattern NUMBER = Pattern.compile("\\d{1,18}");
  private static final int OLDEST_VERSION = 14;
  private static final int FIRST_VERSION_WITH_SPARSE = 15;
  private static final int FIRST_VERSION_WITH_XATTR_FILTER = 18;
  private static final String SELINUX_LABEL = "security.selinux";

  /** From this version on, restic retries for 15 minutes if the bucket or the key is wrong. */
  private static final int FIRST_VERSION_WITH_OPEN_RETRIES = 18;

  private static final Duration FIRST_OPEN_TIMEOUT = Duration.ofSeconds(4);

  /** The responses of S3 that no retry changes. While it retries, restic gives only their text. */
  private static final Pattern S3_REFUSAL =
      Pattern.compile(
          "The specified bucket does not exist|Access Denied"
              + "|The request signature we calculated does not match the signature you provided"
              + "|The (AWS )?Access Key Id you provided does not exist in our records");

  /** restic saved a snapshot, but could not read every file. */
  private static final int EXIT_INCOMPLETE = 3;

  private static final int ENOENT = 2;

  /**
   * restic opens the files that it restores by their absolute paths, which this keeps short. From
   * 0.17 on, the target must not be that link itself.
   */
  private static final String WORKING_DIRECTORY = "/proc/self/cwd/";

  /**
   * Mounts paths under new names in an empty directory, and runs a program there. Only that program
   * sees the mounts, and the kernel follows no link in them.
   */
  private static final String MOUNT_ENTRIES =
      """
      mount -t tmpfs -o mode=700 tmpfs "$0"
      cd "$0"
      while [ "$1" != -- ]; do
        if [ -d "$1" ]; then mkdir "$2"; else touch "$2"; fi
        mount --bind -o ro,nosymfollow "$1" "$2"
        shift 2
      done
      shift
      exec "$@"
      """;

  /**
   * How a host reaches the repositories of a destination.
   *
   * @param cache a directory for restic's files
   */
  public record Access(Host host, Destination destination, Path cache, Consumer<String> progress) {}

  /** A snapshot in the repository, with the absolute paths that it was made from. */
  public record Snapshot(String id, List<String> tags, List<String> paths) {
    /** Returns whether this is the snapshot with that ID prefix, and has the top-level entry. */
    boolean has(String shortId, String entry) {
      return id.startsWith(shortId) && paths.stream().anyMatch(path -> path.endsWith("/" + entry));
    }

    /** Returns the value of the tag NAME=VALUE, or an empty string. */
    String tag(String name) {
      for (String tag : tags) {
        if (tag.startsWith(name) && tag.startsWith("=", name.length())) {
          return tag.substring(name.length() + 1);
        }
      }
      return "";
    }

    long number(String name) {
      return NUMBER.matcher(tag(name)).matches() ? Long.parseLong(tag(name)) : 0;
    }
  }

  /**
   * What to save.
   *
   * @param entries those of the directory that become the top level of the snapshot
   * @param parent the snapshot whose content is reused for each file with the same inode and times;
   *     empty to read all files
   * @param subject what the files are, for messages
   */
  record Source(Path directory, List<String> entries, String parent, String subject) {}

  /**
   * A new snapshot.
   *
   * @param addedBytes the size of its new data, before compression
   * @param readErrors why files are missing from it
   */
  record Saved(String id, long bytes, long addedBytes, List<ReadError> readErrors) {}

  /**
   * A file that restic could not read.
   *
   * @param entry the top-level entry that has it; empty if that is unknown
   * @param hasVanished whether it was merely deleted
   */
  record ReadError(String entry, boolean hasVanished, String text) {}

  private final Access access;
  private final Host host;
  private final String repository;
  private final String password;

  Restic(Access access, String repository, String password) {
    this.access = access;
    this.host = access.host();
    this.repository = repository;
    this.password = password;
  }

  /** Returns the minor version of restic 0.x, or throws if restic is missing or too old. */
  private int version() throws IOException {
    Matcher version = VERSION.matcher(host.run(Command.of(List.of("restic", "version"))).output());
    if (!version.find()) {
      throw new IOException(
          "restic is not installed: " + Distribution.local().installAdvice("restic"));
    }
    int number = 1000 * Integer.parseInt(version.group(1)) + Integer.parseInt(version.group(2));
    if (number < OLDEST_VERSION) {
      throw new IOException(
          version.group() + " is too old: install 0.14 or later, such as from https://restic.net");
    }
    return number;
  }

  /** Opens the repository and returns its encryption key. */
  String open() throws IOException {
    if (version() >= FIRST_VERSION_WITH_OPEN_RETRIES && repository.startsWith("s3:")) {
      try {
        return readKey(FIRST_OPEN_TIMEOUT);
      } catch (TimedOutException retrying) {
        Matcher refusal = S3_REFUSAL.matcher(String.valueOf(retrying.getMessage()));
        if (refusal.find()) {
          throw new Command.FailedException(
              "opening " + repository + " failed: " + refusal.group());
        }
      }
    }
    return readKey(OPEN_TIMEOUT);
  }

  private String readKey(Duration timeout) throws IOException {
    return parse(run(timeout, "opening", "--no-lock", "cat", "masterkey")).string("encrypt", "");
  }

  /** Returns whether it has created the repository. restic never replaces one. */
  boolean createIfMissing() throws IOException {
    try {
      var _ = open();
      return false;
    } catch (Command.FailedException | TimedOutException notOpened) {
      try {
        var _ = run(OPEN_TIMEOUT, "creating", "init");
      } catch (IOException notCreated) {
        throw new IOException(notOpened.getMessage() + "; " + notCreated.getMessage(), notCreated);
      }
      return true;
    }
  }

  /** Returns the directory in which a killed restic leaves files. */
  static Path temporaryFiles(Access access) {
    return access.cache().resolve("tmp");
  }

  /** Removes the locks of processes that no longer run. */
  void unlock() throws IOException {
    var _ = run(OPEN_TIMEOUT, "unlocking", "unlock");
  }

  /** Saves all entries of a directory that nothing else changes. */
  Saved backupAll(Path directory, List<String> tags, String subject) throws IOException {
    List<String> entries =
        host.list(directory).stream().map(entry -> String.valueOf(entry.getFileName())).toList();
    return backup(new Source(directory, entries, "", subject), tags, Deadline.NONE);
  }

  Saved backup(Source source, List<String> tags, Deadline deadline) throws IOException {
    return backup(source, List.of(), tags, deadline);
  }

  /**
   * Saves files and directories under other names.
   *
   * @param paths what to save as each of the source's entries; empty for the entries themselves
   */
  Saved backup(Source source, List<Path> paths, List<String> tags, Deadline deadline)
      throws IOException {
    List<String> arguments =
        new ArrayList<>(List.of("backup", "--json", "--one-file-system", "--host=kontiki"));
    arguments.add(source.parent().isEmpty() ? "--force" : "--parent=" + source.parent());
    tags.forEach(tag -> arguments.add("--tag=" + tag));
    arguments.addAll(source.entries());
    String activity = "saving " + source.subject();
    Command command = command(arguments, source.directory(), true, deadline.remaining(), activity);
    Command.Result result =
        host.run(paths.isEmpty() ? command : withMounts(command, source, paths));
    if (result.exitCode() != EXIT_INCOMPLETE) {
      var _ = result.require(activity + " in " + repository);
    }
    JsonObject summary = parse(result.output().lines().reduce("", (_, last) -> last));
    String id = summary.string("snapshot_id", "");
    if (id.isEmpty()) {
      throw new IOException(
          "restic saved no snapshot in " + repository + ": " + ErrorText.oneLine(result.errors()));
    }
    return new Saved(
        id,
        summary.integer("total_bytes_processed", 0),
        summary.integer("data_added", 0),
        result.exitCode() == 0 ? List.of() : readErrors(source, result.errors()));
  }

  private Command withMounts(Command command, Source source, List<Path> paths) throws IOException {
    // restic saves nothing that is inside its cache.
    Path view = access.cache().resolveSibling("mounts");
    host.createDirectory(view);
    List<String> words = new ArrayList<>(List.of("sh", "-ec", MOUNT_ENTRIES, view.toString()));
    for (int i = 0; i < paths.size(); i++) {
      words.addAll(List.of(paths.get(i).toString(), source.entries().get(i)));
    }
    words.add("--");
    words.addAll(command.words());
    return new Command(
        words, command.context(), command.timeout(), command.activity(), access.progress());
  }

  /** Returns whether the repository is a directory in a tree. */
  boolean isBelow(Path tree) {
    return repository.startsWith(tree + "/");
  }

  private List<ReadError> readErrors(Source source, String errors) throws IOException {
    List<ReadError> found = new ArrayList<>();
    for (String line : errors.lines().filter(each -> each.startsWith("{")).toList()) {
      try {
        JsonObject error = Json.parseObject(line);
        if (error.stringOrEmpty("message_type").equals("error")) {
          found.add(readError(source, error));
        }
      } catch (TreeSyntaxException truncated) {
        found.add(new ReadError("", false, "there are too many errors"));
      }
    }
    return found.isEmpty() ? List.of(new ReadError("", false, ErrorText.oneLine(errors))) : found;
  }

  /** restic 0.14 gives the error's number or nothing, and later versions its text. */
  private ReadError readError(Source source, JsonObject error) throws IOException {
    String item = error.stringOrEmpty("item");
    String entry =
        Arrays.stream(item.split("/", -1))
            .filter(source.entries()::contains)
            .findFirst()
            .orElse("");
    String message = error.stringOrEmpty("error", "message");
    Long number = error.integerAt("error", "Err");
    boolean hasVanished;
    if (number != null || !message.isEmpty()) {
      hasVanished =
          Objects.equals(number, (long) ENOENT) || message.endsWith("no such file or directory");
    } else {
      hasVanished =
          item.chars().allMatch(each -> each < 128)
              && !host.exists(source.directory().resolve(item));
    }
    String text = number == null ? message : "errno " + number;
    return new ReadError(entry, hasVanished, ErrorText.oneLine(item + " " + text));
  }

  List<Snapshot> snapshots() throws IOException {
    String list = run(Command.NO_TIMEOUT, "listing", "--no-lock", "snapshots", "--json");
    return parse("{\"items\":" + list + "}").objects("items").stream()
        .map(item ->
            new Snapshot(item.string("id", ""), item.strings("tags"), item.strings("paths")))
        .toList();
  }

  /** Reads a small text file at the top level of a snapshot. */
  String read(String snapshot, String name) throws IOException {
    return run(Command.NO_TIMEOUT, "reading", "--no-lock", "dump", "--", snapshot, "/" + name);
  }

  /**
   * Extracts a snapshot and syncs it to disk.
   *
   * @param entries the top-level entries to extract; empty for all
   * @param subject what the files are, for messages
   */
  void restore(String snapshot, List<String> entries, Path target, String subject)
      throws IOException {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "--no-lock", "restore", "--target=" + WORKING_DIRECTORY + target.getFileName()));
    entries.forEach(entry -> arguments.add("--include=/" + entry));
    int version = version();
    if (version >= FIRST_VERSION_WITH_SPARSE) {
      arguments.add("--sparse");
    }
    if (version >= FIRST_VERSION_WITH_XATTR_FILTER) {
      // restic would remove a label that the snapshot lacks, which SELinux refuses. The container
      // runtime labels a volume when it starts a container.
      arguments.add("--exclude-xattr=" + SELINUX_LABEL);
    }
    arguments.addAll(List.of("--", snapshot));
    host.createDirectory(target);
    Command restore =
        command(arguments, target.getParent(), false, Command.NO_TIMEOUT, "restoring " + subject);
    Command.Result result = host.run(restore);
    if (!hasOnlyKeptLabels(result.errors())) {
      var _ = result.require(restore.activity());
    }
    host.trees().sync(target, Deadline.NONE);
  }

  /**
   * restic 0.17 also tries to remove SELinux's labels, and has no option against that. It restores
   * everything else, and counts each refusal as an error.
   */
  private static boolean hasOnlyKeptLabels(String errors) {
    List<String> lines = errors.lines().filter(line -> !line.isBlank()).toList();
    return lines.size() > 1
        && lines.getLast().equals("Fatal: There were " + (lines.size() - 1) + " errors")
        && lines.subList(0, lines.size() - 1).stream()
            .allMatch(line ->
                line.contains(": xattr.LRemove ")
                    && line.endsWith(" " + SELINUX_LABEL + ": permission denied"));
  }

  /** Replaces a snapshot with one that lacks a tag, and has another ID. */
  void removeTag(String snapshot, String tag) throws IOException {
    var _ = run(Command.NO_TIMEOUT, "confirming the backup in", "tag", "--remove=" + tag, snapshot);
  }

  /** Deletes snapshots, and the data that only they use. */
  void forget(List<String> snapshots) throws IOException {
    if (!snapshots.isEmpty()) {
      List<String> arguments = new ArrayList<>(List.of("forget", "--prune"));
      arguments.addAll(snapshots);
      var _ = run(Command.NO_TIMEOUT, "deleting old backups in", arguments.toArray(String[]::new));
    }
  }

  /**
   * Checks the repository's structure and some of its data, and throws if any is damaged.
   *
   * @param share from 1 to {@link #SHARES}, or {@link #ALL_DATA}
   */
  void check(int share) throws IOException {
    String data = share == ALL_DATA ? "--read-data" : "--read-data-subset=" + share + "/" + SHARES;
    var _ = run(Command.NO_TIMEOUT, "verifying", "--no-lock", "check", data);
  }

  private String run(Duration timeout, String activity, String... arguments) throws IOException {
    return command(List.of(arguments), null, false, timeout, activity + " " + repository)
        .runOn(host);
  }

  private Command command(
      List<String> arguments,
      @Nullable Path directory,
      boolean isConfined,
      Duration timeout,
      String activity)
      throws IOException {
    Destination destination = access.destination();
    List<String> words =
        new ArrayList<>(List.of("restic", "--quiet", "--password-file=/dev/stdin"));
    words.addAll(List.of("--repo=" + repository, "--cache-dir=" + access.cache()));
    host.createDirectory(temporaryFiles(access));
    if (!destination.caPem().isEmpty()) {
      Path ca = access.cache().resolve("ca.crt");
      host.write(ca, destination.caPem().getBytes(StandardCharsets.UTF_8));
      words.add("--cacert=" + ca);
    }
    words.addAll(arguments);
    Map<String, String> variables = new HashMap<>(destination.environment());
    variables.put("TMPDIR", temporaryFiles(access).toString());
    // restic's memory grows with the number of CPUs that it uses.
    variables.put("GOMAXPROCS", "" + Math.min(4, Runtime.getRuntime().availableProcessors()));
    var context =
        new Command.Context(
            password, variables, "(?i)(RESTIC|AWS)_.*|.*_PROXY", directory, isConfined);
    return new Command(words, context, timeout, activity, access.progress());
  }

  private JsonObject parse(String text) throws IOException {
    try {
      return Json.parseObject(text.getBytes(StandardCharsets.UTF_8), JsonLimits.TRUSTED);
    } catch (TreeSyntaxException malformed) {
      throw new IOException("restic's output for " + repository + " is not JSON", malformed);
    }
  }
}
