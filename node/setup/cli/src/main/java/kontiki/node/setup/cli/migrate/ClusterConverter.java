package kontiki.node.setup.cli.migrate;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import kontiki.node.setup.bootstrap.start.StepPrinter;
import kontiki.node.setup.maintenance.backup.EtcdSnapshot;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ComponentArguments;
import kontiki.node.setup.spec.ExternalTrafficSettings;
import kontiki.node.setup.spec.NetworkSpec;
import kontiki.node.setup.spec.ProcessMode;
import kontiki.orchestrator.apiserver.encryption.OfflineEncryption;

/** Converts a kubeadm cluster into an etcd database and a cluster spec. Only reads the source. */
record ClusterConverter(
    KubeadmControlPlane source,
    KubeadmCredentials credentials,
    MigrationFlags flags,
    StepPrinter printer,
    MigrationReport report) {
  /** The name of a downloaded snapshot, next to the converted database. */
  static final String SNAPSHOT = "source.db";

  private static final int KEYS_PER_PROGRESS_LINE = 10_000;

  /**
   * Writes the database, and returns the spec unless the report has errors.
   *
   * @param database a new file in a private directory, which is also used for temporary files
   * @param isCheck whether API servers may still be running
   */
  Optional<ClusterSpec> convert(Path database, Path dataDirectory, boolean isCheck)
      throws IOException, InterruptedException {
    ComponentArguments arguments =
        new FlagTranslator(flags.skippedFlags, flags.kubeletInsecureTls, report)
            .translate(source, Instant.now());
    if (credentials.keepsEncryptionFile()) {
      report.warn(
          "--encryption-provider-config",
          "it uses KMS or covers more than Secrets, so it is kept, and 'secrets rotate' will not"
              + " manage it");
    }
    Path file = flags.snapshot;
    if (file == null) {
      file = database.resolveSibling(SNAPSHOT);
      source.downloadSnapshot(file);
    }
    NetworkDetector detector = new NetworkDetector();
    try (FileChannel in = FileChannel.open(file, StandardOpenOption.READ)) {
      EtcdSnapshot snapshot = new EtcdSnapshot(in, file);
      printer.step(
          "read %d keys at revision %d".formatted(snapshot.keyCount(), snapshot.revision()));
      if (snapshot.namesBelow("/registry/namespaces/").isEmpty()) {
        throw new IOException(
            "this is not the etcd of a kube-apiserver: it has no keys below /registry/namespaces");
      }
      checkApiServers(snapshot.namesBelow(KeyValueConverter.API_SERVER_LEASES), isCheck);
      convertKeys(snapshot, database, detector);
    }
    Optional<NetworkSpec> network =
        detector.detect(source, credentials.apiServerSans(), flags, report);
    if (network.isEmpty() || !report.errors().isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        ClusterSpec.create(
                dataDirectory,
                1,
                0,
                ProcessMode.SHARED,
                network.get(),
                ExternalTrafficSettings.NONE)
            .withArguments(arguments));
  }

  private void checkApiServers(List<String> running, boolean isCheck) throws IOException {
    if (running.isEmpty()) {
      return;
    }
    if (flags.snapshot != null) {
      report.warn(
          flags.snapshot.toString(),
          "kube-apiserver was running when it was taken, so it may lack later writes");
    } else if (!isCheck) {
      throw new IOException(
          "kube-apiserver is still running at "
              + String.join(", ", running)
              + ": stop it, wait 15 seconds for its lease to expire, and run this again");
    }
  }

  private void convertKeys(EtcdSnapshot snapshot, Path database, NetworkDetector detector)
      throws IOException {
    CompatibilityChecker checker = new CompatibilityChecker(flags.skippedFlags, report);
    try (OfflineEncryption from = new OfflineEncryption(credentials.sourceEncryption());
        OfflineEncryption to = new OfflineEncryption(credentials.targetEncryption());
        FileChannel out =
            FileChannel.open(database, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      KeyValueConverter converter =
          new KeyValueConverter(
              from,
              to,
              flags.skippedKeys,
              (key, object) -> {
                checker.check(key, object);
                detector.observe(key, object);
                credentials.checkSameCluster(key, object, report);
              },
              report);
      AtomicInteger done = new AtomicInteger();
      snapshot.copyTo(
          out,
          stored -> {
            if (done.incrementAndGet() % KEYS_PER_PROGRESS_LINE == 0) {
              printer.step("converted " + done.get() + " of " + snapshot.keyCount() + " keys");
            }
            return converter.convert(stored);
          });
    }
  }
}
