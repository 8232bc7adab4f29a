package kontiki.pki.ca;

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
      "Reads certificates, chains, CSRs, CRLs and keys in PEM, DER, PKCS #7 or PKCS #12 format, and"
          + " kubeconfigs."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  kontiki pki inspect alice.crt",
      "  kontiki pki inspect ~/.kube/config",
      "  kontiki pki inspect --passphrase-file secret alice.p12"
    })
final class InspectCommand implements Callable<Integer> {
  private static final long MOST_BYTES = 16L << 20;

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private PkiCommand.Place place = new PkiCommand.Place();
  @Mixin private Passphrase passphrase = new Passphrase();

  @Parameters(paramLabel = "FILE", arity = "1..*", description = "Files to inspect.")
  private List<Path> files = List.of();

  @Override
  public Integer call() throws IOException {
    Instant now = InstantSource.system().instant();
    KnownSets sets =
        Files.isReadable(place.path())
            ? KnownSets.of(PkiDirectory.open(place.path()))
            : KnownSets.NONE;
    PrintWriter out = spec.commandLine().getOut();
    for (Path file : files) {
      inspect(file, sets, now, out);
    }
    return 0;
  }

  private void inspect(Path file, KnownSets sets, Instant now, PrintWriter out) throws IOException {
    if (Files.size(file) > MOST_BYTES) {
      throw new PkiException(file + ": is too large to be a certificate");
    }
    byte[] bytes = Files.readAllBytes(file);
    String text = TextFiles.decodeLeniently(bytes);
    Optional<Kubeconfig> kubeconfig =
        text.startsWith("-----BEGIN ") || !text.contains("clusters")
            ? Optional.empty()
            : Kubeconfig.parse(text, file.toAbsolutePath().resolveSibling("."));
    if (kubeconfig.isPresent()) {
      out.println(file + ": a kubeconfig");
      for (Kubeconfig.Part part : kubeconfig.get().parts()) {
        out.println(part.title());
        if (!part.pem().isBlank()) {
          print(part.pem().getBytes(StandardCharsets.ISO_8859_1), file, sets, now, out);
        }
      }
    } else {
      out.println(file + ":");
      print(bytes, file, sets, now, out);
    }
    Set<PosixFilePermission> mode = Files.getPosixFilePermissions(file);
    if (mode.contains(PosixFilePermission.OTHERS_READ) && text.contains("PRIVATE KEY-----")) {
      out.println("warning: the private key is world-readable: chmod 600 " + file);
    }
  }

  private void print(byte[] bytes, Path file, KnownSets sets, Instant now, PrintWriter out) {
    Contents contents =
        Contents.read(bytes, () -> passphrase.present(file.toString()), file.toString());
    Inspection.of(contents, sets, now).forEach(out::println);
  }
}
