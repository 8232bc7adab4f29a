package kontiki.node.setup.maintenance.backup;

import io.grpc.StatusRuntimeException;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import kontiki.base.files.DurableFiles;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.backup.OwnerOnly;
import kontiki.kvstore.cli.snapshot.SnapshotDownloader;
import kontiki.node.setup.bootstrap.controlplane.ControlPlaneCertBundle;
import kontiki.node.setup.bootstrap.controlplane.EtcdMembership;
import kontiki.node.setup.host.registry.PrivateFiles;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterNetworkDefaults;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ProgramName;
import kontiki.pki.ca.PkiDirectory;

/**
 * Reads and writes a backup of the control plane: the cluster spec, the CAs with their keys and all
 * that they have issued and revoked on this host, the service account key, and an etcd snapshot at
 * one revision. Volumes and images are not included.
 */
public final class ClusterBackup {
  private static final String SPEC = "cluster.json";
  private static final String STORE = "store.db";
  private static final String RESOLVER = "resolv.conf";
  private static final String CA_PREFIX = "authorities/";
  private static final byte[] ZIP_MAGIC = {'P', 'K', 3, 4};

  /** The size limit for keys, revocation lists and the spec. The snapshot may be larger. */
  private static final int MAX_ENTRY_BYTES = 16 << 20;

  /** The datastore rejects writes when its disk has less than half of this free. */
  private static final long RESERVE_BYTES = 128L << 20;

  /**
   * The content of a backup.
   *
   * @param spec the spec on the host where the backup was taken
   * @param caFiles the CA files, keyed as in {@link ControlPlaneCertBundle}
   * @param resolvConf the nodes' custom resolv.conf; empty if there is none
   * @param store the etcd snapshot file
   */
  public record Content(
      ClusterSpec spec, Map<String, byte[]> caFiles, byte[] resolvConf, Path store) {}

  /** Writes the etcd snapshot of a backup. */
  public interface SnapshotSource {
    /** The file does not exist yet. */
    void writeTo(Path file) throws IOException, InterruptedException;
  }

  private ClusterBackup() {}

  /** Returns the source that downloads a snapshot from a running member. */
  public static SnapshotSource runningMember(ClusterSpec spec, List<String> etcdEndpoints) {
    return file -> downloadSnapshot(etcdEndpoints, PkiDirectory.open(spec.layout().pki()), file);
  }

  /**
   * Writes a backup file.
   *
   * @param etcdEndpoints the etcd endpoints
   * @param file must not exist; it appears only when it is complete
   * @param passphrase the passphrase to encrypt with; empty for a local snapshot, which is plain
   */
  public static void write(
      ClusterSpec spec, List<String> etcdEndpoints, Path file, char[] passphrase)
      throws IOException, InterruptedException {
    write(spec, runningMember(spec, etcdEndpoints), file, passphrase);
  }

  static void write(ClusterSpec spec, SnapshotSource snapshot, Path file, char[] passphrase)
      throws IOException, InterruptedException {
    Path partialFile = file.resolveSibling("." + file.getFileName() + ".part");
    try (WorkDirectory work = WorkDirectory.lock(spec.layout(), "file")) {
      try {
        export(spec, snapshot, work.path());
        pack(work.path(), partialFile, passphrase, file);
        if (Files.exists(file)) {
          throw new IOException(file + " already exists: choose another name");
        }
        Files.move(partialFile, file, StandardCopyOption.ATOMIC_MOVE);
        DurableFiles.sync(file.resolveSibling("."));
      } finally {
        Files.deleteIfExists(partialFile);
      }
    }
  }

  /** Writes the entries of a backup as files in a directory, which only root may read. */
  public static void export(ClusterSpec spec, List<String> etcdEndpoints, Path directory)
      throws IOException, InterruptedException {
    export(spec, runningMember(spec, etcdEndpoints), directory);
  }

  private static void export(ClusterSpec spec, SnapshotSource snapshot, Path directory)
      throws IOException, InterruptedException {
    ClusterDataDirLayout layout = spec.layout();
    PkiDirectory pki = PkiDirectory.open(layout.pki());
    Map<String, byte[]> caFiles = ControlPlaneCertBundle.read(pki);
    snapshot.writeTo(directory.resolve(STORE));
    if (!hasSameContent(caFiles, ControlPlaneCertBundle.read(pki))) {
      throw new IOException(
          "the cluster's keys changed during the backup, so the snapshot may not match them: run"
              + " this again");
    }
    caFiles.putAll(ControlPlaneCertBundle.readLeaves(pki));
    for (Map.Entry<String, byte[]> one : caFiles.entrySet()) {
      Path file = directory.resolve(CA_PREFIX + one.getKey());
      Files.createDirectories(Objects.requireNonNull(file.getParent()));
      Files.write(file, one.getValue());
    }
    Files.write(directory.resolve(SPEC), Files.readAllBytes(layout.spec()));
    if (Files.exists(layout.userResolvConf())) {
      Files.write(directory.resolve(RESOLVER), Files.readAllBytes(layout.userResolvConf()));
    }
  }

  /** Reads a directory that {@link #export} wrote. */
  public static Content readExported(Path directory) throws IOException {
    Map<String, byte[]> caFiles = new TreeMap<>();
    Path root = directory.resolve(CA_PREFIX);
    try (Stream<Path> entries = Files.walk(root)) {
      for (Path file : entries.filter(Files::isRegularFile).toList()) {
        caFiles.put(root.relativize(file).toString(), Files.readAllBytes(file));
      }
    }
    return content(
        directory, caFiles, PrivateFiles.read(directory.resolve(RESOLVER)), "the backup");
  }

  private static Content content(
      Path directory, Map<String, byte[]> caFiles, byte[] resolvConf, String origin)
      throws IOException {
    Path store = directory.resolve(STORE);
    ClusterSpec spec =
        ClusterSpec.read(directory.resolve(SPEC))
            .filter(_ -> Files.exists(store))
            .orElseThrow(() -> new IOException(origin + " does not contain a cluster"));
    return new Content(spec, caFiles, resolvConf, store);
  }

  /** Downloads a snapshot. It is staged on the datastore's disk, which it must not fill. */
  private static void downloadSnapshot(List<String> etcdEndpoints, PkiDirectory pki, Path snapshot)
      throws IOException, InterruptedException {
    try (KvClient client = EtcdMembership.client(etcdEndpoints, pki)) {
      long needed = client.status().getDbSize() + RESERVE_BYTES;
      Path directory = Objects.requireNonNull(snapshot.getParent());
      long freeBytes = Files.getFileStore(directory).getUsableSpace();
      if (freeBytes < needed) {
        throw new IOException(
            "not enough disk space to stage the etcd snapshot in %s: %s MiB needed, %s MiB free"
                .formatted(directory.getParent(), needed >> 20, freeBytes >> 20));
      }
      SnapshotDownloader.download(client.channel(), snapshot, (_, _) -> {});
    } catch (StatusRuntimeException failure) {
      throw new IOException(
          "cannot take an etcd snapshot (%s): '%s status' shows why"
              .formatted(failure.getStatus().getCode(), ProgramName.NAME),
          failure);
    }
  }

  private static boolean hasSameContent(Map<String, byte[]> first, Map<String, byte[]> second) {
    return first.keySet().equals(second.keySet())
        && first.entrySet().stream()
            .allMatch(one -> Arrays.equals(one.getValue(), second.get(one.getKey())));
  }

  /** Returns the operating system's error message, without the file name. */
  private static String reason(IOException failed) {
    return failed instanceof FileSystemException named && named.getReason() != null
        ? named.getReason()
        : String.valueOf(failed.getMessage());
  }

  private static void pack(Path directory, Path partialFile, char[] passphrase, Path file)
      throws IOException {
    try (Stream<Path> entries = Files.walk(directory)) {
      Files.deleteIfExists(partialFile);
      Path empty = Files.createFile(partialFile, OwnerOnly.FILE);
      try (OutputStream out =
              new BufferedOutputStream(Files.newOutputStream(empty, StandardOpenOption.WRITE));
          ZipOutputStream zip =
              new ZipOutputStream(
                  passphrase.length == 0 ? out : new EncryptingOutputStream(out, passphrase))) {
        for (Path entry : entries.filter(Files::isRegularFile).sorted().toList()) {
          zip.putNextEntry(new ZipEntry(directory.relativize(entry).toString()));
          Files.copy(entry, zip);
          zip.closeEntry();
        }
      }
      DurableFiles.sync(partialFile);
    } catch (IOException failed) {
      throw new IOException(
          "the backup cannot be written to %s: %s; the partial file was removed"
              .formatted(file, reason(failed)),
          failed);
    }
  }

  /** Returns whether a file is a local snapshot, which has no passphrase. */
  public static boolean isPlain(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return Arrays.equals(in.readNBytes(ZIP_MAGIC.length), ZIP_MAGIC);
    }
  }

  /**
   * Reads and verifies a full backup.
   *
   * @param passphrase empty for a local snapshot
   * @param directory receives the files that are too large for memory
   * @throws IOException if the file is damaged or the passphrase is wrong; the message says which,
   *     where that can be determined
   */
  public static Content read(Path file, char[] passphrase, Path directory) throws IOException {
    Map<String, byte[]> caFiles = new TreeMap<>();
    byte[] resolvConf = new byte[0];
    Path spec = directory.resolve(SPEC);
    Path store = directory.resolve(STORE);
    try (InputStream in = new BufferedInputStream(Files.newInputStream(file));
        InputStream decrypted =
            passphrase.length == 0 ? in : new DecryptingInputStream(in, passphrase)) {
      ZipInputStream zip = new ZipInputStream(decrypted);
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        String name = entry.getName();
        if (name.equals(SPEC)) {
          Files.write(spec, readSmallEntry(zip));
        } else if (name.equals(STORE)) {
          extractSnapshot(zip, store, directory);
        } else if (name.equals(RESOLVER)) {
          resolvConf = readSmallEntry(zip);
        } else if (name.startsWith(CA_PREFIX)) {
          caFiles.put(name.substring(CA_PREFIX.length()), readSmallEntry(zip));
        }
      }
      // Reading the final chunk verifies that the file is not truncated.
      decrypted.transferTo(OutputStream.nullOutputStream());
    } catch (IOException unreadable) {
      throw new IOException(file + ": " + unreadable.getMessage(), unreadable);
    }
    return content(directory, caFiles, resolvConf, file.toString());
  }

  private static void extractSnapshot(InputStream in, Path store, Path directory)
      throws IOException {
    byte[] buffer = new byte[ClusterBackupCipher.CHUNK_BYTES];
    try (OutputStream out = Files.newOutputStream(Files.createFile(store, OwnerOnly.FILE))) {
      for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
        try {
          out.write(buffer, 0, length);
        } catch (IOException full) {
          throw new UncheckedIOException(
              new IOException(
                  "cannot extract the etcd snapshot to " + directory + ": " + reason(full), full));
        }
      }
    }
  }

  /** Runs {@code kontiki kv snapshot restore} with these arguments and returns its exit code. */
  public interface SnapshotRestorer {
    int run(List<String> arguments);
  }

  /**
   * Restores a backup into the data directory, as a new etcd cluster. The caller writes the spec
   * afterwards.
   *
   * @param target the spec of the restored cluster
   */
  public static void unpack(Content content, ClusterSpec target, SnapshotRestorer restore)
      throws IOException {
    ClusterDataDirLayout layout = target.layout();
    ControlPlaneCertBundle.write(content.caFiles(), PkiDirectory.empty(layout.pki()));
    if (content.resolvConf().length > 0) {
      DurableFiles.write(layout.userResolvConf(), content.resolvConf());
    }
    restoreDatastore(content.store(), target, restore);
  }

  /** Creates the data directories of a cluster's members from a snapshot. */
  public static void restoreDatastore(Path snapshot, ClusterSpec target, SnapshotRestorer restore)
      throws IOException {
    ClusterDataDirLayout layout = target.layout();
    String initialCluster =
        target
            .memberNumbers()
            .map(one -> ClusterNetworkDefaults.memberName(one) + "=" + peerUrl(target, one))
            .collect(Collectors.joining(","));
    for (int number = 1; number <= target.members(); number++) {
      String name = ClusterNetworkDefaults.memberName(number);
      int code =
          restore.run(
              List.of(
                  snapshot.toString(),
                  "--name=" + name,
                  "--data-dir=" + layout.store(name),
                  "--initial-cluster-token=" + target.id(),
                  "--initial-cluster=" + initialCluster,
                  "--initial-advertise-peer-urls=" + peerUrl(target, number)));
      if (code != 0) {
        throw new IOException("cannot restore the etcd snapshot; nothing was started");
      }
    }
  }

  private static String peerUrl(ClusterSpec target, int number) {
    return target.network().isHostNode()
        ? EtcdMembership.peerUrl(target.network().address())
        : target.slot().peerUrl("127.0.0.1", number);
  }

  private static byte[] readSmallEntry(ZipInputStream zip) throws IOException {
    byte[] content = zip.readNBytes(MAX_ENTRY_BYTES + 1);
    if (content.length > MAX_ENTRY_BYTES) {
      throw new IOException("an entry in the backup is too large");
    }
    return content;
  }
}
