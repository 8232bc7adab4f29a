package kontiki.pki.ca.internal.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.Callable;
import kontiki.pki.ca.CertificateKeyPair;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.Renewal;
import kontiki.pki.ca.internal.files.CertificateNames;
import kontiki.pki.ca.internal.files.CertificateSetImporter;
import kontiki.pki.ca.internal.files.KeyPairLoader;
import kontiki.pki.ca.internal.files.PkiFiles;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code kontiki pki import}. */
@Command(
    name = "import",
    mixinStandardHelpOptions = true,
    description = {
      "Use your own CA for a set. Run this before 'kontiki pki init' creates one.",
      "Without its key, the CA is external: import each certificate that the set needs. Commands"
          + " that need to sign will fail."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  # import the CA with its key, and sign on this host",
      "  kontiki pki import apiserver --authority corp.crt --key corp.key",
      "  # external CA: import only certificates, without the CA key",
      "  kontiki pki import store-peer --authority corp.crt",
      "  kontiki pki import store-peer/m1 --certificate m1.crt --key m1.key"
    })
public final class PkiImportCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private PkiDirOption dirOption = new PkiDirOption();

  @Parameters(paramLabel = "SET[/NAME]", description = "A certificate set, or a certificate in it.")
  private String target = "";

  @Option(names = "--authority", paramLabel = "FILE", description = "The CA certificate, for SET.")
  private @Nullable Path caFile;

  @Option(
      names = "--certificate",
      paramLabel = "FILE",
      description = "The certificate for SET/NAME, followed by any intermediate CAs.")
  private @Nullable Path certificate;

  @Option(names = "--key", paramLabel = "FILE", description = "The private key.")
  private @Nullable Path key;

  @Override
  public Integer call() throws IOException {
    Instant now = InstantSource.system().instant();
    PrintWriter out = spec.commandLine().getOut();
    Optional<CertificateSet> set = CertificateNames.parseSet(target);
    Optional<Renewal.Leaf> leaf = CertificateNames.parseLeaf(target);
    if (set.isPresent() && caFile != null && certificate == null) {
      X509Certificate ca = PkiFiles.certificate(caFile);
      PrivateKey caKey = key == null ? null : Pem.privateKey(key);
      new CertificateSetImporter(PkiDirectory.empty(dirOption.path()), set.get())
          .importCa(ca, caKey, now);
      out.println(
          target
              + ": imported CA "
              + ca.getSubjectX500Principal().getName()
              + (key == null ? "; it is external, so this host cannot sign certificates" : ""));
    } else if (leaf.isPresent() && certificate != null && key != null && caFile == null) {
      CertificateKeyPair certAndKey = KeyPairLoader.read(certificate, key);
      new CertificateSetImporter(PkiDirectory.open(dirOption.path()), leaf.get().set())
          .importCertificate(leaf.get().name(), certAndKey.chain(), certAndKey.key(), now);
      Instant notAfter = certAndKey.chain().getFirst().getNotAfter().toInstant();
      out.println(target + ": imported, valid until " + PkiCliFormats.formatTime(notAfter));
    } else {
      throw new ParameterException(
          spec.commandLine(),
          "specify either SET with --authority, or SET/NAME with --certificate and --key");
    }
    return 0;
  }
}
