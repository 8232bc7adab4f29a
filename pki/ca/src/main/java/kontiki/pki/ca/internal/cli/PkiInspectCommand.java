package kontiki.pki.ca.internal.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import kontiki.base.platform.Platform;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.TextFiles;
import kontiki.pki.ca.internal.files.KubeconfigCertificates;
import kontiki.pki.ca.internal.files.Pkcs12PassphraseOption;
import kontiki.pki.ca.internal.inspect.InspectionReport;
import kontiki.pki.ca.internal.inspect.PkiFileContents;
import kontiki.pki.ca.internal.inspect.TrustedCaSets;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code kontiki pki inspect}. */
@Command(
    name = "inspect",
    mixinStandardHelpOptions = true,
    description = {
      "Describe a certificate file: subject, issuer, validity, usage, the set in --dir that it"
          + " belongs to, and any problems.",
      "Reads certificates, chains, CSRs, CRLs and keys in PEM, DER, PKCS #7, PKCS #12 or JKS"
          + " format, and kubeconfigs."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  kontiki pki inspect alice.crt",
      "  kontiki pki inspect ~/.kube/config",
      "  kontiki pki inspect --passphrase-file secret alice.p12"
    })
public final class PkiInspectCommand implements Callable<Integer> {

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private PkiDirOption dirOption = new PkiDirOption();
  @Mixin private Pkcs12PassphraseOption passphrase = new Pkcs12PassphraseOption();

  @Parameters(paramLabel = "FILE", arity = "1..*", description = "Files to inspect.")
  private List<Path> files = List.of();

  @Override
  public Integer call() throws IOException {
    Instant now = InstantSource.system().instant();
    TrustedCaSets sets =
        Files.isReadable(dirOption.path())
            ? TrustedCaSets.of(PkiDirectory.open(dirOption.path()))
            : TrustedCaSets.NONE;
    PrintWriter out = spec.commandLine().getOut();
    for (Path file : files) {
      inspect(file, sets, now, out);
    }
    return 0;
  }

  private void inspect(Path file, TrustedCaSets sets, Instant now, PrintWriter out)
      throws IOException {
    byte[] bytes = PkiFileContents.bytesOf(file);
    String text = TextFiles.decodeLeniently(bytes);
    Optional<KubeconfigCertificates> kubeconfig =
        text.startsWith("-----BEGIN ") || !text.contains("clusters")
            ? Optional.empty()
            : KubeconfigCertificates.parse(text, file.toAbsolutePath().resolveSibling("."));
    if (kubeconfig.isPresent()) {
      out.println(file + ": a kubeconfig");
      for (KubeconfigCertificates.Section part : kubeconfig.get().sections()) {
        out.println(part.title());
        if (!part.pem().isBlank()) {
          print(part.pem().getBytes(StandardCharsets.ISO_8859_1), file, sets, now, out);
        }
      }
    } else {
      out.println(file + ":");
      print(bytes, file, sets, now, out);
    }
    Set<PosixFilePermission> mode = Platform.files().permissions(file);
    if (mode.contains(PosixFilePermission.OTHERS_READ) && text.contains("PRIVATE KEY-----")) {
      out.println(
          "warning: the private key is world-readable: "
              + Platform.files().restrictAdvice(file.toString()));
    }
  }

  private void print(byte[] bytes, Path file, TrustedCaSets sets, Instant now, PrintWriter out) {
    PkiFileContents contents =
        PkiFileContents.read(
            bytes, () -> passphrase.readExisting(file.toString()), file.toString());
    InspectionReport.of(contents, sets, now).forEach(out::println);
  }
}
