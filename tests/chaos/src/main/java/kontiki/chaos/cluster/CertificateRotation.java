package kontiki.chaos.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.ClusterPlan;
import kontiki.pki.ca.PkiDirectory;

/**
 * Rotates the peer and client certificates of a running store as an operator would: file by file,
 * each replaced atomically. Not thread-safe.
 */
public final class CertificateRotation {
  private static final List<CertificateSet> SETS =
      List.of(CertificateSet.STORE_PEER, CertificateSet.STORE_CLIENT);

  private static final String AUTHORITY = "ca.crt";
  private static final String AUTHORITY_KEY = "ca.key";

  private final Path directory;
  private final ClusterPlan plan;
  private final Map<CertificateSet, String> newest = new EnumMap<>(CertificateSet.class);

  /**
   * @param directory a directory with the layout of {@link PkiDirectory}
   */
  CertificateRotation(Path directory, ClusterPlan plan) {
    this.directory = directory;
    this.plan = plan;
  }

  /** Replaces every leaf key and certificate with a new one signed by the newest CA. */
  public void renewLeaves() throws IOException {
    Path stage = Files.createTempDirectory(directory.getParent(), "pki-new");
    try {
      for (var set : SETS) {
        Path staged = Files.createDirectory(stage.resolve(set.directory()));
        Path used = directory.resolve(set.directory());
        Files.copy(used.resolve(AUTHORITY), staged.resolve(AUTHORITY));
        Files.copy(used.resolve(AUTHORITY_KEY), staged.resolve(AUTHORITY_KEY));
      }
      PkiDirectory.create(stage, plan, InstantSource.system());
      for (var set : SETS) {
        Path used = directory.resolve(set.directory());
        for (Path file : files(stage.resolve(set.directory()))) {
          if (!file.endsWith(AUTHORITY) && !file.endsWith(AUTHORITY_KEY)) {
            Files.move(file, used.resolve(file.getFileName()), StandardCopyOption.ATOMIC_MOVE);
          }
        }
      }
    } finally {
      delete(stage);
    }
  }

  /** Generates new CAs and adds them to the trust bundles alongside the old ones. */
  public void addAuthorities() throws IOException {
    Path stage = Files.createTempDirectory(directory.getParent(), "pki-new");
    try {
      PkiDirectory made = PkiDirectory.create(stage, plan, InstantSource.system());
      for (var set : SETS) {
        Path used = directory.resolve(set.directory());
        String authority = Files.readString(made.authority(set));
        newest.put(set, authority);
        put(used.resolve(AUTHORITY), authority + Files.readString(used.resolve(AUTHORITY)));
        Files.move(
            made.authorityKey(set), used.resolve(AUTHORITY_KEY), StandardCopyOption.ATOMIC_MOVE);
      }
    } finally {
      delete(stage);
    }
  }

  /**
   * Removes all but the newest CAs from the trust bundles, which invalidates certificates signed by
   * older ones.
   */
  public void dropOldAuthorities() throws IOException {
    for (var set : SETS) {
      put(
          directory.resolve(set.directory()).resolve(AUTHORITY),
          Objects.requireNonNull(newest.get(set), "no CA was added"));
    }
  }

  private static void put(Path file, String text) throws IOException {
    Path beside = file.resolveSibling(file.getFileName() + ".new");
    Files.writeString(beside, text);
    Files.move(beside, file, StandardCopyOption.ATOMIC_MOVE);
  }

  private static List<Path> files(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      // Sorting puts each certificate just before its key; the two briefly do not match.
      return files.sorted().toList();
    }
  }

  private static void delete(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
