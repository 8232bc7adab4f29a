package kontiki.node.host.backup;

import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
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
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import kontiki.kvstore.api.KvClient;
import kontiki.kvstore.api.backup.OwnerOnly;
import kontiki.kvstore.cli.snapshot.SnapshotDownloader;
import kontiki.node.host.cluster.Addresses;
import kontiki.node.host.cluster.Called;
import kontiki.node.host.cluster.ClusterSpec;
import kontiki.node.host.cluster.Layout;
import kontiki.node.host.plane.SealedAuthorities;
import kontiki.node.host.plane.StoreMembers;
import kontiki.node.host.teardown.Trees;
import kontiki.pki.ca.PkiDirectory;

/**
 * Reads and writes a cluster backup: one encrypted file with the cluster spec, the CAs with their
 * keys and all that they have issued and revoked on this host, the service account key, and an etcd
 * snapshot at one revision. Volumes and images are not included.
 */
public final class ClusterBackup {
  private static final String SPEC = "cluster.json";
  private static final String STORE = "store.db";
  private static final String RESOLVER = "resolv.conf";
  private static final String AUTHORITIES = "authorities/";

  /** The size limit for keys, revocation lists and the spec. The snapshot may be larger. */
  private static final int SMALL_BYTES = 16 << 20;

  /** The datastore rejects writes when its disk has less than half of this free. */
  private static final long RESERVE_BYTES = 128L << 20;

  /**
   * The content of a backup.
   *
   * @param spec the spec on the host where the backup was taken
   * @param authorities the CA files, keyed as in {@link SealedAuthorities}
   * @param resolver the nodes' custom resolv.conf; empty if there is none
   * @param store the etcd snapshot file
   */
  public record Content(
      ClusterSpec spec, Map<String, byte[]> authorities, byte[] resolver, Path store) {}

  private ClusterBackup() {}

  /**
   * Writes a backup.
   *
   * @param stores the etcd endpoints
   * @param file must not exist; it appears only when it is complete
   * @param phrase the passphrase to encrypt with
   */
  public static void write(ClusterSpec spec, List<String> stores, Path file, char[] phrase)
      throws IOException, InterruptedException {
    Layout layout = spec.layout();
    PkiDirectory pki = PkiDirectory.open(layout.pki());
    Files.createDirectories(layout.temporary());
    Path folder = Files.createTempDirectory(layout.temporary(), "backup");
    Path snapshot = folder.resolve(STORE);
    Path part = file.resolveSibling("." + file.getFileName() + ".part");
    try {
      Map<String, byte[]> authorities = SealedAuthorities.read(pki);
      copyStore(stores, pki, snapshot);
      if (!isSame(authorities, SealedAuthorities.read(pki))) {
        throw new IOException(
            "the cluster's keys changed during the backup, so the snapshot may not match them: run"
                + " this again");
      }
      authorities.putAll(SealedAuthorities.readLeaves(pki));
      try {
        pack(layout, authorities, snapshot, part, phrase);
        sync(part);
      } catch (IOException failed) {
        throw new IOException(
            "the backup cannot be written to "
                + file
                + ": "
                + reason(failed)
                + "; the partial file was removed",
            failed);
      }
      if (Files.exists(file)) {
        throw new IOException(file + " already exists: choose another name");
      }
      Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
      sync(file.resolveSibling("."));
    } finally {
      Files.deleteIfExists(part);
      Trees.delete(folder);
    }
  }

  private static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  /** Downloads a snapshot. It is staged on the datastore's disk, which it must not fill. */
  private static void copyStore(List<String> stores, PkiDirectory pki, Path snapshot)
      throws IOException, InterruptedException {
    try (KvClient client = StoreMembers.client(stores, pki)) {
      long needed = client.status().getDbSize() + RESERVE_BYTES;
      Path folder = Objects.requireNonNull(snapshot.getParent());
      long room = Files.getFileStore(folder).getUsableSpace();
      if (room < needed) {
        throw new IOException(
            "not enough disk space to stage the etcd snapshot in "
                + folder.getParent()
                + ": "
                + (needed >> 20)
                + " MiB needed, "
                + (room >> 20)
                + " MiB free");
      }
      SnapshotDownloader.download(client.channel(), snapshot, (_, _) -> {});
    } catch (StatusRuntimeException silent) {
      throw new IOException(
          "cannot take an etcd snapshot ("
              + silent.getStatus().getCode()
              + "): '"
              + Called.NAME
              + " status' shows why",
          silent);
    }
  }

  private static boolean isSame(Map<String, byte[]> some, Map<String, byte[]> others) {
    return some.keySet().equals(others.keySet())
        && some.entrySet().stream()
            .allMatch(one -> Arrays.equals(one.getValue(), others.get(one.getKey())));
  }

  /** Returns the operating system's error message, without the file name. */
  private static String reason(IOException failed) {
    return failed instanceof FileSystemException named && named.getReason() != null
        ? named.getReason()
        : String.valueOf(failed.getMessage());
  }

  private static void pack(
      Layout layout, Map<String, byte[]> authorities, Path snapshot, Path part, char[] phrase)
      throws IOException {
    Files.deleteIfExists(part);
    Path empty = Files.createFile(part, OwnerOnly.FILE);
    try (OutputStream out = Files.newOutputStream(empty, StandardOpenOption.WRITE);
        ZipOutputStream zip = new ZipOutputStream(new SealedOutput(out, phrase))) {
      add(zip, SPEC, Files.readAllBytes(layout.spec()));
      for (Map.Entry<String, byte[]> one : authorities.entrySet()) {
        add(zip, AUTHORITIES + one.getKey(), one.getValue());
      }
      if (Files.exists(layout.resolver())) {
        add(zip, RESOLVER, Files.readAllBytes(layout.resolver()));
      }
      zip.putNextEntry(new ZipEntry(STORE));
      Files.copy(snapshot, zip);
      zip.closeEntry();
    }
  }

  private static void add(ZipOutputStream zip, String name, byte[] content) throws IOException {
    zip.putNextEntry(new ZipEntry(name));
    zip.write(content);
    zip.closeEntry();
  }

  /**
   * Reads and verifies a whole backup.
   *
   * @param folder receives the files that are too large for memory
   * @throws IOException if the file is damaged or the passphrase is wrong; the message says which,
   *     where that can be determined
   */
  public static Content read(Path file, char[] phrase, Path folder) throws IOException {
    Map<String, byte[]> authorities = new TreeMap<>();
    byte[] resolver = new byte[0];
    Path spec = folder.resolve(SPEC);
    Path store = folder.resolve(STORE);
    try (InputStream in = Files.newInputStream(file);
        SealedInput sealed = new SealedInput(in, phrase)) {
      ZipInputStream zip = new ZipInputStream(sealed);
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        String name = entry.getName();
        if (name.equals(SPEC)) {
          Files.write(spec, small(zip));
        } else if (name.equals(STORE)) {
          keep(zip, store, folder);
        } else if (name.equals(RESOLVER)) {
          resolver = small(zip);
        } else if (name.startsWith(AUTHORITIES)) {
          authorities.put(name.substring(AUTHORITIES.length()), small(zip));
        }
      }
      // Reading the final chunk verifies that the file is not truncated.
      sealed.transferTo(OutputStream.nullOutputStream());
    } catch (IOException unreadable) {
      throw new IOException(file + ": " + unreadable.getMessage(), unreadable);
    }
    ClusterSpec read =
        ClusterSpec.read(spec)
            .filter(one -> Files.exists(store))
            .orElseThrow(() -> new IOException(file + " does not contain a cluster"));
    return new Content(read, authorities, resolver, store);
  }

  private static void keep(InputStream in, Path store, Path folder) throws IOException {
    byte[] piece = new byte[Passphrase.PIECE_BYTES];
    try (OutputStream out = Files.newOutputStream(Files.createFile(store, OwnerOnly.FILE))) {
      for (int length = in.read(piece); length >= 0; length = in.read(piece)) {
        try {
          out.write(piece, 0, length);
        } catch (IOException full) {
          throw new UncheckedIOException(
              new IOException(
                  "cannot extract the etcd snapshot to " + folder + ": " + reason(full), full));
        }
      }
    }
  }

  /**
   * Runs {@code kontiki kv snapshot restore} with the given arguments and returns its exit code.
   */
  public interface StoreRestore {
    int run(List<String> arguments);
  }

  /**
   * Restores a backup into the data directory, as a new etcd cluster. The caller writes the spec
   * afterwards.
   *
   * @param here the spec of the restored cluster
   */
  public static void unpack(Content content, ClusterSpec here, StoreRestore restore)
      throws IOException {
    Layout layout = here.layout();
    SealedAuthorities.write(content.authorities(), PkiDirectory.empty(layout.pki()));
    if (content.resolver().length > 0) {
      Files.write(layout.resolver(), content.resolver());
    }
    String all =
        here.memberNumbers()
            .map(one -> Addresses.memberName(one) + "=" + peerUrl(here, one))
            .collect(Collectors.joining(","));
    for (int number = 1; number <= here.members(); number++) {
      String name = Addresses.memberName(number);
      int code =
          restore.run(
              List.of(
                  content.store().toString(),
                  "--name=" + name,
                  "--data-dir=" + layout.store(name),
                  "--initial-cluster-token=" + here.id(),
                  "--initial-cluster=" + all,
                  "--initial-advertise-peer-urls=" + peerUrl(here, number)));
      if (code != 0) {
        throw new IOException("cannot restore the etcd snapshot; nothing was started");
      }
    }
  }

  private static String peerUrl(ClusterSpec here, int number) {
    return here.site().isMachine()
        ? StoreMembers.peerUrl(here.site().address())
        : "https://127.0.0.1:" + Addresses.peerPort(number);
  }

  private static byte[] small(ZipInputStream zip) throws IOException {
    byte[] content = zip.readNBytes(SMALL_BYTES + 1);
    if (content.length > SMALL_BYTES) {
      throw new IOException("an entry in the backup is too large");
    }
    return content;
  }
}
