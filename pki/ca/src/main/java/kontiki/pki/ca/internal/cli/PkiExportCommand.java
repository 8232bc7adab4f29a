package kontiki.pki.ca.internal.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.Objects;
import java.util.concurrent.Callable;
import kontiki.pki.ca.CertificateKeyPair;
import kontiki.pki.ca.CertificateSet;
import kontiki.pki.ca.Pem;
import kontiki.pki.ca.PkiDirectory;
import kontiki.pki.ca.PkiException;
import kontiki.pki.ca.internal.files.KeyPairLoader;
import kontiki.pki.ca.internal.files.Pkcs12Codec;
import kontiki.pki.ca.internal.files.Pkcs12PassphraseOption;
import kontiki.pki.ca.internal.files.PkiFiles;
import kontiki.pki.ca.internal.inspect.TrustedCaSets;
import kontiki.pki.ca.internal.x509.SubjectIdentity;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code kontiki pki export}. */
@Command(
    name = "export",
    mixinStandardHelpOptions = true,
    description = {
      "Export a certificate, its key and the CA as one file: a PKCS #12 file for browsers and Java,"
          + " or a kubeconfig.",
      "Only the file's owner can read it."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  kontiki pki export alice.crt --pkcs12 alice.p12",
      "  kontiki pki export alice.crt --kubeconfig alice.kubeconfig --namespace shop",
      "  kontiki pki export store-client/kv --pkcs12 kv.p12 --passphrase-file secret"
    })
public final class PkiExportCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private PkiDirOption dirOption = new PkiDirOption();
  @Mixin private Pkcs12PassphraseOption passphrase = new Pkcs12PassphraseOption();

  @Parameters(
      paramLabel = "SET/NAME|FILE",
      description = "A name from 'kontiki pki list', or a .crt file with its .key next to it.")
  private String source = "";

  @ArgGroup(multiplicity = "1")
  private OutputFormat format = new OutputFormat();

  @Mixin private KubeconfigOptions kubeconfigOptions = new KubeconfigOptions();

  /** The mutually exclusive output options. */
  static final class OutputFormat {
    @Option(names = "--pkcs12", paramLabel = "FILE", description = "Write a PKCS #12 file.")
    private @Nullable Path pkcs12;

    @Option(names = "--kubeconfig", paramLabel = "FILE", description = "Write a kubeconfig.")
    private @Nullable Path kubeconfig;
  }

  @Override
  public Integer call() throws IOException {
    if (format.kubeconfig == null && !kubeconfigOptions.namespace().isEmpty()) {
      throw new ParameterException(spec.commandLine(), "--namespace requires --kubeconfig");
    }
    PkiDirectory directory = PkiDirectory.open(dirOption.path());
    CertificateKeyPair certAndKey = KeyPairLoader.load(source, directory);
    TrustedCaSets sets = TrustedCaSets.of(directory);
    X509Certificate leaf = certAndKey.chain().getFirst();
    CertificateSet set =
        sets.signerOf(leaf)
            .orElseThrow(() ->
                new PkiException(
                    source + ": not signed by any CA in " + dirOption.path() + ": check --dir"));
    String cas = directory.bundleForClients(set);
    Path file =
        Objects.requireNonNull(
            format.pkcs12 == null ? format.kubeconfig : format.pkcs12, "output file");
    PkiFiles.requireAbsent(file);
    PkiFiles.writePrivate(
        file,
        format.pkcs12 == null
            ? kubeconfig(directory, certAndKey, set, cas).getBytes(StandardCharsets.UTF_8)
            : Pkcs12Codec.write(
                certAndKey, Pem.certificates(cas, "the CA bundle"), passphrase.readNew(source)));
    PrintWriter out = spec.commandLine().getOut();
    out.println(file + ": " + SubjectIdentity.of(leaf) + ", with the CA of " + set.directory());
    return 0;
  }

  private String kubeconfig(
      PkiDirectory directory, CertificateKeyPair certAndKey, CertificateSet set, String cas)
      throws IOException {
    String server = kubeconfigOptions.server(directory);
    if (set != CertificateSet.API_SERVER) {
      throw new PkiException(
          "%s: belongs to the set %s: a kubeconfig needs a certificate of the set apiserver"
              .formatted(source, set.directory()));
    }
    return kubeconfigOptions.kubeconfig(server, certAndKey, cas);
  }
}
