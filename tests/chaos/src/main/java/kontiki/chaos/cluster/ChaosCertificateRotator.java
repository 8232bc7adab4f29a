package kontiki.chaos.cluster;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.InstantSource;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import kontiki.base.files.DurableFiles;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.ClusterPlan;
import kontiki.pki.ca.PkiDirectory;

/**
 * Rotates the peer and client certificates of a running store as an operator would: file by file,
 * each replaced atomically. Not thread-safe.
 */
public final class ChaosCertificateRotator {
  private static final List<CertificateSet> SETS =
      List.of(CertificateSet.STORE_PEER, CertificateSet.STORE_CLIENT);

  private static final String CA_CERTIFICATE = "ca.crt";
  private static final String CA_KEY = "ca.key";

  private final Path directory;
  private final ClusterPlan plan;
  private final Map<CertificateSet, String> newestCas = new EnumMap<>(CertificateSet.class);

  /** The directory has the layout of {@link PkiDirectory}. */
  ChaosCertificateRotator(Path directory, ClusterPlan plan) {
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
        Files.copy(used.resolve(CA_CERTIFICATE), staged.resolve(CA_CERTIFICATE));
        Files.copy(used.resolve(CA_KEY), staged.resolve(CA_KEY));
      }
      PkiDirectory.create(stage, plan, InstantSource.system());
      for (var set : SETS) {
        Path used = directory.resolve(set.directory());
        for (Path file : files(stage.resolve(set.directory()))) {
          if (!file.endsWith(CA_CERTIFICATE) && !file.endsWith(CA_KEY)) {
            Files.move(file, used.resolve(file.getFileName()), StandardCopyOption.ATOMIC_MOVE);
          }
        }
      }
    } finally {
      DurableFiles.deleteTree(stage);
    }
  }

  /** Generates new CAs and adds them to the trust bundles alongside the old ones. */
  public void addCas() throws IOException {
    Path stage = Files.createTempDirectory(directory.getParent(), "pki-new");
    try {
      PkiDirectory generated = PkiDirectory.create(stage, plan, InstantSource.system());
      for (var set : SETS) {
        Path used = directory.resolve(set.directory());
        String caCertificate = Files.readString(generated.caCertificate(set));
        newestCas.put(set, caCertificate);
        writeAtomically(
            used.resolve(CA_CERTIFICATE),
            caCertificate + Files.readString(used.resolve(CA_CERTIFICATE)));
        Files.move(generated.caKey(set), used.resolve(CA_KEY), StandardCopyOption.ATOMIC_MOVE);
      }
    } finally {
      DurableFiles.deleteTree(stage);
    }
  }

  /** Keeps only the newest CAs in the trust bundles, invalidating what older ones signed. */
  public void dropOldCas() throws IOException {
    for (var set : SETS) {
      writeAtomically(
          directory.resolve(set.directory()).resolve(CA_CERTIFICATE),
          Objects.requireNonNull(newestCas.get(set), "no CA was added"));
    }
  }

  private static void writeAtomically(Path file, String text) throws IOException {
    DurableFiles.writeUnsynced(file, text.getBytes(StandardCharsets.UTF_8));
  }

  private static List<Path> files(Path dir) throws IOException {
    try (Stream<Path> files = Files.list(dir)) {
      // Sorting puts each certificate just before its key; the two briefly do not match.
      return files.sorted().toList();
    }
  }
}
