package kontiki.node.setup.bootstrap.controlplane;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import kontiki.node.setup.spec.ClusterDataDirLayout;
import kontiki.node.setup.spec.ClusterSpec;
import kontiki.node.setup.spec.ProcessMode;
import kontiki.node.setup.spec.SavedApiServerAddresses;
import kontiki.node.setup.supervisor.ProcessTopology;
import kontiki.pki.ca.AuthorityFiles;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.ClusterPlan;
import kontiki.pki.ca.PkiCommand;
import kontiki.pki.ca.PkiDirectory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class ControlPlaneCertBundleTest {
  private static final long SEED = Long.getLong("seed", 7);

  @TempDir private Path directory;

  /** The copy is equivalent to the original: both sides trust each other's certificates. */
  @Test
  void secondControlPlaneGetsSameCas() throws IOException {
    ClusterPlan plan = ClusterPlan.of(List.of(), List.of(), List.of("10.0.0.1"));
    PkiDirectory first = PkiDirectory.create(directory.resolve("a"), plan, InstantSource.system());
    String key = ControlPlaneCertBundle.newKey();
    Map<String, String> sealed =
        ControlPlaneCertBundle.encrypt(ControlPlaneCertBundle.read(first), key);
    PkiDirectory second = PkiDirectory.empty(directory.resolve("b"));
    ControlPlaneCertBundle.write(ControlPlaneCertBundle.decrypt(sealed, key), second);
    PkiDirectory.create(second.root(), plan, InstantSource.system());
    for (CertificateSet set : CertificateSet.values()) {
      assertThat(second.caCertificate(set)).hasSameTextualContentAs(first.caCertificate(set));
      assertThat(Files.getPosixFilePermissions(second.caKey(set)))
          .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }
    assertThat(second.serviceAccountKey()).hasSameTextualContentAs(first.serviceAccountKey());
    assertThat(second.serviceAccountPublicKey())
        .hasSameTextualContentAs(first.serviceAccountPublicKey());
  }

  /** Nothing writes these files again, so one that a power failure empties would stay empty. */
  @Test
  void joiningControlPlaneSyncsEveryFileThatItWrites() throws IOException {
    Map<String, byte[]> files = ControlPlaneCertBundle.read(first());
    var layout = new ClusterDataDirLayout(directory.resolve("joining"));
    Path events = directory.resolve("events.jfr");
    try (var recording = new Recording()) {
      recording.enable("jdk.FileWrite");
      recording.enable("jdk.FileForce");
      recording.start();
      ControlPlaneCertBundle.write(files, PkiDirectory.empty(layout.pki()));
      SavedApiServerAddresses.write(layout, List.of("10.0.0.1:6443"));
      recording.dump(events);
    }

    Map<String, List<String>> paths =
        RecordingFile.readAllEvents(events).stream()
            .filter(event -> ("" + event.getString("path")).startsWith(layout.root().toString()))
            .collect(
                groupingBy(
                    event -> event.getEventType().getName(),
                    mapping(event -> event.getString("path"), toList())));
    assertThat(paths.get("jdk.FileWrite"))
        .hasSizeGreaterThan(files.size())
        .isSubsetOf(paths.get("jdk.FileForce"));
  }

  private PkiDirectory first() {
    ClusterPlan plan = ClusterPlan.of(List.of(), List.of(), List.of());
    return PkiDirectory.create(directory.resolve("a"), plan, InstantSource.system());
  }

  private static void pki(String... words) {
    StringWriter output = new StringWriter();
    PrintWriter out = new PrintWriter(output, true);
    assertThat(new CommandLine(new PkiCommand()).setOut(out).setErr(out).execute(words))
        .as("%s", output)
        .isZero();
  }

  @Test
  void includesRevocationsAndNextCa() throws IOException {
    PkiDirectory first = first();
    pki("revoke", "node", "--serial=a1", "--dir=" + first.root());
    pki("rotate", "node", "--step", "--dir=" + first.root());
    PkiDirectory second = PkiDirectory.empty(directory.resolve("b"));
    ControlPlaneCertBundle.write(ControlPlaneCertBundle.read(first), second);
    assertThat(AuthorityFiles.read(second, CertificateSet.NODE))
        .isEqualTo(AuthorityFiles.read(first, CertificateSet.NODE));
  }

  @Test
  void acceptsOldBundleButRejectsIncompleteOne() throws IOException {
    PkiDirectory first = first();
    Map<String, byte[]> files = new TreeMap<>();
    for (CertificateSet set : CertificateSet.values()) {
      files.put(set.directory() + "_ca.crt", Files.readAllBytes(first.caCertificate(set)));
      files.put(set.directory() + "_ca.key", Files.readAllBytes(first.caKey(set)));
    }
    files.put("sa.key", Files.readAllBytes(first.serviceAccountKey()));
    files.put("sa.pub", Files.readAllBytes(first.serviceAccountPublicKey()));
    PkiDirectory second = PkiDirectory.empty(directory.resolve("b"));
    ControlPlaneCertBundle.write(files, second);
    assertThat(ControlPlaneCertBundle.read(second)).containsExactlyEntriesOf(files);

    files.remove("node_ca.key");
    assertThatThrownBy(() -> ControlPlaneCertBundle.write(files, second))
        .hasMessageContaining("has not uploaded node_ca.key");
  }

  @Test
  void externalCaRequiresImportedCertificates() throws IOException {
    PkiDirectory first = first();
    Files.delete(first.caKey(CertificateSet.NODE));
    assertThatThrownBy(() -> ControlPlaneCertBundle.read(first)).hasMessageContaining("is missing");
    pki(
        "import",
        "node",
        "--authority=" + first.caCertificate(CertificateSet.NODE),
        "--dir=" + first.root());
    PkiDirectory second = PkiDirectory.empty(directory.resolve("b"));
    ControlPlaneCertBundle.write(ControlPlaneCertBundle.read(first), second);
    ClusterPlan plan = ClusterPlan.of(List.of(), List.of(), List.of());
    assertThatThrownBy(() -> PkiDirectory.create(second.root(), plan, InstantSource.system()))
        .hasMessageContaining("must issue these certificates: health (missing)");

    ControlPlaneCertBundle.addImported(first, second);
    PkiDirectory.create(second.root(), plan, InstantSource.system());
    ClusterSpec spec =
        new ClusterSpec("i", "m", directory, 1, 1, ProcessMode.SHARED, Optional.empty());
    assertThat(String.join(" ", new ProcessTopology(spec, second).processes().getFirst().command()))
        .contains("--cluster-signing-kubelet-client")
        .doesNotContain("--cluster-signing-node-to-node");
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  @Test
  void filesAreEncryptedAndCannotBeSwapped() throws IOException {
    String key = ControlPlaneCertBundle.newKey();
    Map<String, String> sealed =
        ControlPlaneCertBundle.encrypt(Map.of("a", bytes("secret"), "b", bytes("other")), key);
    assertThat(new String(Base64.getDecoder().decode(sealed.get("a")), StandardCharsets.ISO_8859_1))
        .doesNotContain("secret");
    assertThatThrownBy(
            () -> ControlPlaneCertBundle.decrypt(sealed, ControlPlaneCertBundle.newKey()))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("--certificate-key does not decrypt")
        .hasMessageContaining("init phase upload-certs");
    Map<String, String> exchanged = new TreeMap<>(sealed);
    exchanged.put("a", sealed.get("b"));
    assertThatThrownBy(() -> ControlPlaneCertBundle.decrypt(exchanged, key))
        .isInstanceOf(IOException.class);
  }

  @Test
  void rejectsCorruptData() {
    Random random = new Random(SEED);
    String key = ControlPlaneCertBundle.newKey();
    Map<String, String> sealed = ControlPlaneCertBundle.encrypt(Map.of("a", new byte[100]), key);
    byte[] whole = Base64.getDecoder().decode(sealed.get("a"));
    for (int i = 0; i < 2_000; i++) {
      byte[] damaged = Arrays.copyOf(whole, 1 + random.nextInt(whole.length));
      damaged[random.nextInt(damaged.length)] ^= (byte) (1 + random.nextInt(255));
      String text =
          random.nextInt(10) == 0 ? "no base64!" : Base64.getEncoder().encodeToString(damaged);
      assertThatThrownBy(() -> ControlPlaneCertBundle.decrypt(Map.of("a", text), key))
          .as("seed %d, step %d", SEED, i)
          .isInstanceOf(IOException.class);
    }
  }

  @Test
  void keyHas64HexDigits() {
    assertThat(ControlPlaneCertBundle.isKey(ControlPlaneCertBundle.newKey())).isTrue();
    assertThat(ControlPlaneCertBundle.isKey("0".repeat(63))).isFalse();
    assertThat(ControlPlaneCertBundle.isKey("g".repeat(64))).isFalse();
  }
}
