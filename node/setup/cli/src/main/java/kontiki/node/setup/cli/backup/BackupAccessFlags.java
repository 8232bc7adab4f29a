package kontiki.node.setup.cli.backup;

import java.io.Console;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import kontiki.node.setup.cli.options.DataDirFlag;
import kontiki.node.setup.host.system.LocalHost;
import kontiki.node.setup.maintenance.backup.BackupRepository;
import kontiki.node.setup.maintenance.backup.BackupRepository.Entry;
import kontiki.node.setup.maintenance.backup.BackupScope;
import kontiki.node.setup.maintenance.backup.BackupSettings;
import kontiki.node.setup.maintenance.backup.ClusterBackup;
import kontiki.node.setup.maintenance.backup.Destination;
import kontiki.node.setup.maintenance.backup.Restic;
import kontiki.node.setup.maintenance.backup.restore.BackupSource;
import kontiki.pki.ca.TextFiles;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** A picocli mixin with the passphrase of a backup, and the credentials for its destination. */
final class BackupAccessFlags {
  static final String DESTINATION_HELP =
      "a directory, s3:https://HOST/BUCKET[/PREFIX] or sftp:USER@HOST:/PATH";
  static final String SOURCE_HELP =
      "A backup file, a local snapshot, or a destination: "
          + DESTINATION_HELP
          + " (default: the running cluster's destination).";

  private static final int MIN_PASSPHRASE_LENGTH = 8;

  @Option(
      names = "--passphrase-file",
      paramLabel = "FILE",
      description =
          "Read the passphrase from the first line of this file (default: prompt for it).")
  private @Nullable Path passphraseFile;

  @Option(
      names = "--env-file",
      paramLabel = "FILE",
      description =
          "For S3: a file with AWS_ACCESS_KEY_ID=... and AWS_SECRET_ACCESS_KEY=... lines.")
  private @Nullable Path environmentFile;

  @Option(
      names = "--cacert",
      paramLabel = "FILE",
      description = "For S3: the CA of the server (default: the host's CAs).")
  private @Nullable Path caFile;

  boolean isAnyGiven() {
    return passphraseFile != null || environmentFile != null || caFile != null;
  }

  /**
   * @param workerFile the credentials for other hosts, if they get their own
   */
  Destination destination(String argument, @Nullable Path workerFile) throws IOException {
    // A relative path with a colon is more likely a mistyped URL.
    boolean isPath = argument.startsWith("/") || !argument.isBlank() && !argument.contains(":");
    try {
      return new Destination(
          isPath ? Path.of(argument).toAbsolutePath().normalize().toString() : argument,
          environmentFile == null ? Map.of() : Destination.readEnvironment(environmentFile),
          caFile == null ? "" : TextFiles.readPem(caFile),
          workerFile == null ? Map.of() : Destination.readEnvironment(workerFile));
    } catch (IllegalArgumentException invalid) {
      throw new IOException(invalid.getMessage(), invalid);
    }
  }

  /** Opens a destination, or for null that of the running cluster. */
  BackupRepository repository(
      @Nullable String argument, DataDirFlag cluster, Path cache, Consumer<String> progress)
      throws IOException {
    if (argument != null) {
      var access = new Restic.Access(new LocalHost(), destination(argument, null), cache, progress);
      return new BackupRepository(access, passphrase(passphraseFile, false), false);
    }
    if (isAnyGiven()) {
      throw new IOException("name the destination that the passphrase or credentials are for");
    }
    BackupSettings settings = BackupCommand.settings(cluster.controlPlane());
    var access = new Restic.Access(new LocalHost(), settings.requireDestination(), cache, progress);
    return new BackupRepository(access, settings.passphrase(), false);
  }

  /**
   * Opens one backup.
   *
   * @param id null for the newest that has copied the needed volumes
   */
  BackupSource open(
      @Nullable String argument,
      @Nullable String id,
      BackupScope needed,
      DataDirFlag cluster,
      Path cache,
      Consumer<String> progress)
      throws IOException {
    if (argument != null && isFile(argument)) {
      Path file = Path.of(argument);
      return new BackupSource.FromFile(
          file, ClusterBackup.isPlain(file) ? "" : passphrase(passphraseFile, false));
    }
    BackupRepository repository = repository(argument, cluster, cache, progress);
    Entry entry = repository.find(id, needed);
    return new BackupSource.Whole(repository, entry, repository.manifest(entry));
  }

  static boolean isFile(String argument) {
    return !Destination.isRemote(argument) && !Files.isDirectory(Path.of(argument));
  }

  String newPassphrase() throws IOException {
    return passphrase(passphraseFile, true);
  }

  /** Prompts or reads a file, so that the passphrase never appears in the process list. */
  static String passphrase(@Nullable Path file, boolean isNew) throws IOException {
    if (file != null) {
      return validate(TextFiles.readPassphrase(file), isNew);
    }
    Console console = System.console();
    if (console == null || !console.isTerminal()) {
      throw new IOException(
          "cannot prompt for the passphrase without a terminal: use --passphrase-file");
    }
    char[] typed = console.readPassword("Passphrase: ");
    if (isNew && !Arrays.equals(typed, console.readPassword("Confirm passphrase: "))) {
      throw new IOException("the passphrases do not match; nothing was written");
    }
    return validate(typed == null ? "" : new String(typed), isNew);
  }

  private static String validate(String phrase, boolean isNew) throws IOException {
    if (phrase.isEmpty() || (isNew && phrase.length() < MIN_PASSPHRASE_LENGTH)) {
      throw new IOException(
          "the passphrase is too short to protect the cluster's keys: use %s characters or more"
              .formatted(MIN_PASSPHRASE_LENGTH));
    }
    Optional<String> problem =
        isNew ? TextFiles.passphraseProblem(phrase.toCharArray()) : Optional.empty();
    if (problem.isPresent()) {
      throw new IOException(problem.get());
    }
    return phrase;
  }
}
