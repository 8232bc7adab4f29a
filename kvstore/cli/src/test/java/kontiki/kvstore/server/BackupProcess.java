package kontiki.kvstore.server;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import kontiki.kvstore.api.backup.Backup;
import kontiki.kvstore.api.backup.BackupException;
import kontiki.kvstore.cli.KvMain;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.PkiDirectory;

/** Runs {@code kontiki kv backup} as a separate process and captures its output. */
final class BackupProcess implements AutoCloseable {
  private final Process process;
  private final Path log;

  private BackupProcess(Process process, Path log) {
    this.process = process;
    this.log = log;
  }

  /** Starts a backup into {@code directory}/backup. */
  static BackupProcess start(Path directory, PkiDirectory pki, String endpoint, String... more)
      throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx128m",
                "-Djava.io.tmpdir=" + directory,
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-cp",
                System.getProperty(
                    "surefire.test.class.path", System.getProperty("java.class.path")),
                KvMain.class.getName(),
                "backup",
                "--dir=" + directory.resolve("backup"),
                "--endpoints=" + endpoint,
                "--cacert=" + pki.caCertificate(CertificateSet.STORE_CLIENT),
                "--cert=" + pki.certificate(CertificateSet.STORE_CLIENT, "kv"),
                "--key=" + pki.key(CertificateSet.STORE_CLIENT, "kv")));
    command.addAll(List.of(more));
    Path log = directory.resolve("backup.log");
    return new BackupProcess(
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
            .start(),
        log);
  }

  /** Waits until the revision is on disk. */
  void awaitRevision(Backup backup, long revision) throws InterruptedException {
    TestCluster.await(
        "revision " + revision + " in the backup",
        () -> {
          if (!process.isAlive()) {
            throw new AssertionError("the backup process exited: " + output());
          }
          return latestRevision(backup) >= revision;
        });
  }

  /** Returns the latest recorded revision, or 0 if there is none yet. */
  private static long latestRevision(Backup backup) {
    try {
      return backup.newest().revision();
    } catch (BackupException | NoSuchFileException e) {
      return 0;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Kills the process, to simulate a crash. */
  void kill() {
    process.destroyForcibly().onExit().join();
  }

  /** Stops the process with SIGTERM and returns its exit code. */
  int stop() throws InterruptedException {
    process.destroy();
    return awaitExit();
  }

  int awaitExit() throws InterruptedException {
    if (!process.waitFor(TestCluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
      throw new AssertionError("the backup process did not exit: " + output());
    }
    return process.exitValue();
  }

  /** Returns the output of all backup processes that used this directory. */
  String output() {
    try {
      return Files.readString(log);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    kill();
  }
}
